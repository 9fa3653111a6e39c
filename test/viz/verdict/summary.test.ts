// @module-tag extended
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { mentionsIn, mutantMentionedIn } from "../../../sim/explain/free-text.ts";
import { describeEmitted } from "../../../sim/explain/meaning.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import { evidenceAt, keysNamed, rowsNamed } from "../../../viz/model/narrative/evidence.ts";
import { isNeutral } from "../../../viz/model/narrative/outcome.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import { Run } from "../../../viz/model/run.ts";
import { outcomeOfTrace } from "../../../viz/worker/outcome.ts";
import { wordsOf } from "../../../viz/workerRun.ts";
import { sequenceOf } from "../../../viz/worker/sequence/of-trace.ts";
import { runSummary } from "../../../viz/worker/summary.ts";
import { slow } from "../../cases.ts";
import { openTrace } from "../open.ts";
import { ordinaryScenario, sharedTrace, testedProtocols } from "../../registry.ts";

const bundled = (name: string): string =>
  readFileSync(new URL(`../../../scenarios/${name}.yaml`, import.meta.url), "utf8");

/** Runs a scenario, and opens it as the worker and the page do. */
async function open(source: string) {
  const trace = await sharedTrace(source);
  const result = trace.footer.result as RunResult;
  const { data, desk, events } = openTrace(trace);
  const summary = runSummary(trace, result, true);
  const outcome = outcomeOfTrace(trace.header, result);
  const session = new Session(new Run({ ...data, story: { ...data.story, summary, outcome } }));
  const texts = summary.steps.map(({ text }) => text);
  return { trace, result, summary, session, desk, events, texts, opening: events[session.event]! };
}

test("each bundled scenario that advises a mutant declares it, and its protocol has it", () => {
  const about = Object.entries(bundledScenarios).filter(([, text]) => /--mutant|^catches:/m.test(text));
  expect(about.length).toBeGreaterThanOrEqual(12);
  for (const [name, text] of about) {
    const { protocol, catches } = parse(text);
    expect(Object.keys(protocols[protocol]!.mutants!), name).toContain(catches);
    expect(mutantMentionedIn(text) ?? catches, name).toBe(catches);
  }
});

test("the headline names the bug that a scenario catches, unless it is injected or unknown", async () => {
  const source = bundled("epaxos/single-ballot").replace("--mutant", "the mutant");
  const { summary } = await open(source);
  expect(summary.headline).toMatch(/^Without the bug single-ballot, every expectation holds/);
  expect(summary.absentBug?.summary).toBe(protocols["epaxos"]!.mutants!["single-ballot"]!.summary);
  const injected = await open(source.replace("options: {", "options: { mutant: single-ballot,"));
  expect(injected.summary.headline).toMatch(/^The invariant .* is violated$/);
  const other = await open(source.replace("catches: single-ballot", "catches: local-reads"));
  expect(other.summary.absentBug).toBeUndefined();
  const beforeTheKey = await open(bundled("epaxos/single-ballot").replace(/^catches:.*\n/m, ""));
  expect(beforeTheKey.summary.headline).toBe(summary.headline);
});

/** A bracket that is not closed, or closed without being opened. */
function isCut(text: string): boolean {
  const rest = text.replace(/\[[^[\]{}]*\]|\{[^[\]{}]*\}/g, "");
  return rest === text ? /[[\]{}]/.test(text) : isCut(rest);
}

test.each([
  ...testedProtocols.map((protocol) => [protocol, ordinaryScenario(protocol)]),
  ...["kafka/open-transaction", "workflow/cancelled-activity"].map((name) => [name, bundled(name)]),
])("the story of %s has no cut list or record", slow, async (_, source) => {
  const { summary, session, texts, events, trace } = await open(source);
  const { troubles } = session.run.story;
  const { events: meanings = {} } = protocols[trace.header.protocol]!;
  // Any event that a protocol emits can become a step of another run.
  const emitted = events.filter(({ kind }) => kind === "emit");
  const all = [
    ...texts,
    ...summary.notes.map(({ text }) => text),
    ...troubles.map(({ caption }) => caption),
    ...emitted.map((event) => describeEmitted(event, trace.header, { meanings })),
  ];
  expect(all.filter(isCut)).toEqual([]);
});

test("a pass says so if its fault affected no node", async () => {
  const faults = "faults: [{ at: 1ms, crash: leader }]";
  const { summary } = await open(`version: 1\nprotocol: raft\nduration: 1s\nworkload: { rate: 20/s }\n${faults}`);
  expect(summary.headline).toBe("Every expectation holds, but no fault affected any node");
});

test("a pass names the harm that no expectation covers, and accounts for the work", async () => {
  const { summary } = await open(`version: 1
protocol: outbox-saga
options: { refusals: 100% }
duration: 2s
workload: { clients: 1, script: [{ at: 1s, client: c1, order: k1 }] }
expect: {}`);
  expect(summary.headline).toBe("Every expectation holds, but 1 of 1 order was compensated");
  expect(summary.verdict).toBe("harm");
  expect(summary.notes).toContainEqual({ term: "Work", text: "0 of 1 order completed; 1 was compensated." });
});

const TWO_LEADERS = `
version: 1
protocol: raft
options: { mutant: vote-not-persisted }
duration: 11ms
workload: { clients: 2 }
schedule:
  - { timer: election, node: n1 }
  - { sync: n1 }
  - { deliver: RequestVote, from: n1, to: n2 }
  - { sync: n2 }
  - { deliver: RequestVoteReply, from: n2, to: n1 }
  - { crash: n1 }
  - { timer: election, node: n3 }
  - { sync: n3 }
  - { deliver: RequestVote, from: n3, to: n1 }
  - { deliver: RequestVoteReply, from: n1, to: n3 }
expect: { invariants: true }`;

test("a violated invariant's steps show the first leader, its crash, and the vote that it forgot", async () => {
  const { texts, result, session, summary } = await open(TWO_LEADERS);
  const changes = summary.steps.flatMap(({ node, details = [] }) => (node === "n1" ? details : []));
  expect(changes.join("\n")).toMatch(/role: candidate → leader[^]*votedFor: n1 → null \(lost/);
  expect(texts.at(-1)).toBe(result.violations[0]!.message);
  expect(session.event).toBe(summary.steps[summary.suspect!.step]!.event);
  expect(session.window[0]).toBe(0);
});

test("a small counterexample has an arrow for each delivery of its schedule", async () => {
  const { trace, summary } = await open(TWO_LEADERS);
  const arrows = sequenceOf(trace, summary, wordsOf("raft"))!.sequence.filter(({ type }) => type === "message");
  const scheduled = [...TWO_LEADERS.matchAll(/deliver: (\w+), from: n(\d), to: n(\d)/g)].map((match) => match.slice(1));
  expect(arrows.map(({ label, from, to }) => [label.split(" ")[0], `${from + 1}`, `${to + 1}`])).toEqual(scheduled);
});

test("a lost write's steps are its acknowledgement, the crash and the read", async () => {
  const { texts } = await open(`
version: 1
protocol: lww-register
nodes: 1
duration: 1s
workload:
  clients: 1
  script: [{ at: 100ms, client: c1, write: k1 }, { at: 600ms, client: c1, read: k1 }]
faults: [{ at: 300ms, for: 100ms, crash: n1, lose: disk }]
expect: { invariants: off, linearizable: true }`);
  expect(texts[0]).toBe("n1 receives c1's write k1 = 1");
  expect(texts[1]).toBe("n1 acknowledges c1's write k1 = 1");
  expect(texts[2]).toBe("n1 crashes (all data on disk is lost); down for 100ms");
  expect(texts[3]).toBe("n1 restarts");
  expect(texts.at(-1)).toMatch(/^c1's read k1 returns null from n1, after c1's write of 1 had completed/);
});

const isolated = (limit: string): string => `
version: 1
protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, rate: 20/s, from: 500ms }
faults: [{ at: 1s, for: 1s, isolate: leader }]
expect: { ${limit} }`;

test("a failed limit opens on its metric over the whole run, and the caption names it", async () => {
  const { summary, session, result, trace } = await open(isolated('latency.max: "< 100ms"'));
  const { values, limit, isBeyond, everyNs } = summary.course!;
  expect(Math.max(...values.map((value) => value ?? 0))).toBe(result.metrics["latency.maxNs"]);
  expect(limit).toEqual({ comparison: "<", text: "< 100ms", value: 100_000_000 });
  expect(isBeyond.indexOf(true) * everyNs).toBeGreaterThan(1_000_000_000);
  expect(session.window).toEqual([0, 3_000_000_000]);
  expect(session.event).toBe(result.expectations.find(({ name }) => name === "latency.max")!.event);
  expect(session.caption).toMatch(/^latency\.max is \d+ms/);
  expect(summary.steps[1]).toMatchObject({ kind: "fault", timeNs: 1_000_000_000 });
  expect(sequenceOf(trace, summary, {})).toBeUndefined();
});

test("a metric without a recorded course is measured again from the events", async () => {
  const { summary, result, events } = await open(isolated('elections.started: "== 0"'));
  const { values, everyNs } = summary.course!;
  const startedBy = (timeNs: number): number =>
    events.filter(({ name, time }) => name === "election.started" && time < timeNs).length;
  expect(values).toEqual(values.map((_, at) => startedBy((at + 1) * everyNs)));
  expect(values.at(-1)).toBe(result.metrics["elections.started"]);
});

test("a run that passes shows its fault, the outage and the recovery", async () => {
  const { summary } = await open(isolated("linearizable: true"));
  const kinds = summary.steps.map(({ kind }) => kind).filter((kind) => kind !== "event");
  expect(kinds.slice(0, 3)).toEqual(["fault", "harm", "recovery"]);
  expect(summary.verdict).toBe("pass");
});

test("a run that passes opens framed on its first harm, or else on its last event", async () => {
  const source = bundled("raft/snapshots");
  // All nodes crash at 5s.
  const { window } = (await open(source)).session;
  expect([window[0] > 4.5e9, window[0] < 5e9, window[1] > 5.2e9, window[1] < 6.5e9]).not.toContain(false);
  const harmless = parse(source);
  harmless.faults.pop();
  expect((await open(JSON.stringify(harmless))).opening.name).toBe("snapshot.installed");
});

test("a count opens on the first event that it counts, even if only an observer derives it", async () => {
  const { summary, opening } = await open(bundled("workflow/activity-runs-twice"));
  const first = summary.course!.values.findIndex((value) => (value ?? 0) > 0);
  expect(Math.floor(opening.time / summary.course!.everyNs)).toBe(first);
  expect(summary.steps[summary.focus]!.text).toMatch(/attempt 1 takes effect.*duplicated \(the first of 5\)$/);
});

test("a trace that stays on its server has the story that it stores, or else its failure as its only step", async () => {
  const { trace, result, summary } = await open(TWO_LEADERS);
  expect(runSummary(trace, result, false).steps).toEqual(summary.steps);
  Reflect.deleteProperty(trace.footer, "story");
  const { event, atNs: timeNs, message: text } = result.violations[0]!;
  expect(runSummary(trace, result, false).steps).toEqual([{ event, timeNs, text, kind: "harm" }]);
});

test("a weak store's steps show a read across its partition, and not a violation before it", async () => {
  const { summary, texts, result } = await open(bundled("lww-register/partition-heals"));
  expect(summary.steps[summary.focus]!.timeNs).toBeGreaterThan(result.faults[0]!.fromNs);
  expect(texts[summary.focus]).toMatch(/on the other side of the partition$/);
});

test("a sentence names keys, a log index, or the writes of a key", () => {
  expect(keysNamed(mentionsIn("n3 applied version 1 of k19 after k2"), ["1", "k1", "k2", "k19"])).toEqual([
    "k19",
    "k2",
  ]);
  const log = [5, 6, 7].flatMap((value) => ["a", "b"].map((key) => ({ term: 1, command: { f: "write", key, value } })));
  expect(rowsNamed(mentionsIn("n1 accepted a write for slot 4 in ballot 6"), [log])).toEqual([3]);
  expect(rowsNamed(mentionsIn("read of b by c2 returned 5, after c1's write of 7"), [log.slice(0, 2), log])).toEqual([
    1, 5,
  ]);
  expect(rowsNamed(mentionsIn("n1 lacks entry 70"), [log])).toEqual([]);
});

test("a rollback shows the logs as they were before it", async () => {
  const { session, desk } = await open(bundled("replica-set/rollback"));
  const want = { event: session.event, field: session.tab, top: "parting", rows: 10, node: undefined } as const;
  expect(desk.shown(want).open?.parting).toBeUndefined();
  const shown = desk.shown({ ...want, evidence: evidenceAt(session.run, session.event) });
  expect(shown).toMatchObject({
    event: session.event,
    isBefore: true,
    open: { parting: expect.any(Number) as number },
  });
});

test("the navigator counts each event with a violation, and each violated level", async () => {
  const { session, result } = await open(bundled("quorum-store/deleted-comes-back"));
  const events = new Set(result.violations.map(({ event }) => event));
  expect(session.run.outcome.checks.map((check) => session.run.violationsOf(check).length)).toEqual([events.size, 1]);
  expect(session.run.jumpsTo("violation")).toHaveLength(events.size + 1);
});

test("a metric that is neither good nor bad is not shown as good news", async () => {
  const { session, summary } = await open(
    isolated('leader.changes: ">= 1", latency.p50: "< 1s"').replace(/faults.*/, ""),
  );
  const { outcome } = session.run;
  expect(outcome.checks.filter((one) => isNeutral(outcome, one)).map(({ name }) => name)).toEqual(["leader.changes"]);
  expect(summary.headline).toMatch(/^leader\.changes is \d+, as the scenario expects/);
});

test("a crowded diagram has a row for each step, and accounts for the pings that it folds", async () => {
  const { trace, summary, events } = await open(bundled("causal-store/reply-before-question"));
  const { sequence } = sequenceOf(trace, summary, wordsOf("causal-store"))!;
  expect(sequence.flatMap(({ step }) => step ?? []).sort()).toEqual(
    [...summary.steps.keys()].slice(0, summary.focus + 1),
  );
  const folds = sequence.filter(({ type }) => type === "fold").map(({ label }) => label.replace(/ \(.*|,(?=\d)/g, ""));
  const folded = folds.flatMap((label) => [...label.matchAll(/(\d+) \w/g)].map(([, count]) => Number(count)));
  const arrows = sequence.filter(({ from, to }) => from !== to);
  const last = summary.steps[summary.focus]!.event;
  const arrivals = events.filter(({ id, kind }) => id <= last && (kind === "deliver" || kind === "drop"));
  // Fewer than ten messages between two rows get no fold.
  const omitted = arrivals.length - folded.reduce((sum, count) => sum + count, arrows.length);
  const gaps = sequence.filter(({ type }, at) => type !== "fold" && sequence[at - 1]?.type !== "fold").length;
  expect(omitted).toBeGreaterThanOrEqual(0);
  expect(omitted).toBeLessThanOrEqual(9 * gaps);
  expect(folds).not.toEqual([]);
  expect(arrows.filter(({ label }) => label.startsWith("Ping"))).toEqual([]);
});

test("a trace whose steps cannot be derived opens, and says why", async () => {
  const { trace, result } = await open(TWO_LEADERS);
  Reflect.deleteProperty(trace.footer, "story");
  trace.forEach = () => {
    throw new Error("block 0 is damaged");
  };
  expect(runSummary(trace, result, true)).toMatchObject({ steps: [], notes: [{ text: "block 0 is damaged" }] });
});

test("a counter's steps show a lost response and its retry, and count as many repeats as the total is too high", async () => {
  const { texts, events } = await open(bundled("crdt/retry-counts-twice"));
  const increments = events.filter(({ kind, name }) => kind === "invoke" && name === "increment").length;
  const total = events.findLast(({ kind, name }) => kind === "ok" && name === "read")!.data as number;
  expect(texts[0]).toMatch(/increment of k1 by 1, but the response is lost$/);
  expect(texts.join("\n")).toContain(`(${total - increments} repeated acknowledgements in all)`);
});

test("lost writes are a sentence, and their steps show the partitioned node that acknowledged them", async () => {
  const { texts, summary, result } = await open(bundled("replica-set/rollback"));
  const lost = result.metrics["writes.lost"];
  expect(summary.headline).toMatch(`${lost} acknowledged writes are gone`);
  expect(texts.join("\n")).toContain(`n1 acknowledges ${lost} writes that are later lost`);
});

test("a resurrected key's steps include the purge of its tombstone", async () => {
  expect((await open(bundled("quorum-store/deleted-comes-back"))).texts.join("\n")).toMatch(/purges tombstones/);
});

test("Figure 8 has the paper's steps (a) to (d) in order, and the winner of each term", async () => {
  const { texts } = await open(bundled("raft/figure-8"));
  expect([...new Set(texts.flatMap((text) => /^\((\w)\)/.exec(text)?.[1] ?? []))]).toEqual(["a", "b", "c", "d"]);
  expect(texts.flatMap((text) => /^(n\d) is elected/.exec(text)?.[1] ?? [])).toEqual(["n1", "n5", "n1", "n5"]);
  expect(texts[0]).toContain("messages among n2, n3, n4 and n5 are blocked");
});

test("disjoint quorums are shown with their sizes, and with ballots in place of terms", async () => {
  const { texts, summary, session, desk, events } = await open(bundled("multi-paxos/disjoint-quorums"));
  expect(texts).toContain("n1 is elected leader in ballot 6 by 3 of 5 nodes (n1, n4 and n5)");
  expect(summary.notes[0]).toEqual({ term: "Options", text: "phase1Quorum: 3, phase2Quorum: 2" });
  const emitted = events.filter(({ kind }) => kind === "emit").map(({ id }) => desk.sentence(id));
  const roles = session.run.story.spans.flat().map(({ termName = "term" }) => termName);
  expect([...texts, ...emitted, ...roles].filter((text) => /\bterm\b/.test(text))).toEqual([]);
});

test("a lost addition's steps show the replica that overwrote it", async () => {
  const { texts, summary } = await open(bundled("crdt/cart-lost"));
  expect(texts.slice(0, summary.focus)).toContain(
    "eu overwrites cart = [1, 2] with [3] from us, which discards c1's add of 2",
  );
});

test("a write that loses to a fast clock is shown being overwritten", async () => {
  const { texts } = await open(`
version: 1
protocol: lww-register
nodes: 2
duration: 3s
workload:
  clients: 1
  script:
    - { at: 200ms, client: c1, write: k1, to: n1 }
    - { at: 300ms, client: c1, write: k1, to: n2 }
    - { at: 2s, client: c1, read: k1, to: n2 }
faults: [{ at: 0s, skew: { nodes: n1, by: 10s } }, { at: 100ms, for: 500ms, partition: [n1, n2] }]
expect: { linearizable: true }`);
  expect(texts).toContain("n2 overwrites k1 = 2 with 1 from n1, which discards c1's write of 2");
});

test("an acknowledged send shows its value and its offset apart", async () => {
  const { desk, events } = await open(
    "version: 1\nprotocol: kafka\noptions: { partitions: 1 }\nduration: 2s\nworkload: { clients: { producer: 1 }, rate: 5/s, keys: { count: 1 } }",
  );
  const first = events.find(({ kind, name }) => kind === "ok" && name === "send")!;
  expect(desk.sentence(first.id)).toBe("producer-1 send k1 = 1 ok, at offset 0");
});

test("faults that share a name and a start are each a step", async () => {
  const { texts } = await open(
    isolated("linearizable: true").replace(
      /faults: .*/,
      "faults: [{ name: power, at: 1s, for: 1s, crash: n1 }, { name: power, at: 1s, for: 500ms, crash: n2 }]",
    ),
  );
  expect(texts.flatMap((text) => /^power: (n\d) crashes/.exec(text)?.[1] ?? [])).toEqual(["n1", "n2"]);
});

test("a limit that is crossed before the first fault is reported as such", async () => {
  const { summary } = await open(isolated('latency.max: "< 1us"'));
  expect(summary.steps.find(({ text }) => text.includes("before any fault"))!.timeNs).toBeLessThan(1_000_000_000);
});
