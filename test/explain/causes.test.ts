// @module-tag extended
/** Waits whose cause follows from the scenario's construction, in the report and in the replay. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { causeText } from "../../sim/explain/causes/words.ts";
import { mechanismSvg } from "../../sim/explain/figure/mechanism/draw.ts";
import { FoldedAxis } from "../../sim/explain/figure/mechanism/folds.ts";
import { mechanismText, outcomeText, roundsOf } from "../../sim/explain/figure/mechanism/words.ts";
import { ELECTED } from "../../sim/record/leaders.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { queryOfOperation } from "../../viz/model/navigation/mechanisms.ts";
import { withAllLanes } from "../../viz/panels/plot/outline.ts";
import { runSummary } from "../../viz/worker/summary.ts";
import { slow } from "../cases.ts";
import { printed, resultOf } from "../record/reports.ts";
import { journeyTrace } from "../viz/journeys/runs.ts";
import { openTrace } from "../viz/open.ts";

const base = { version: 2, seed: 501, duration: "5s", workload: { rate: "10/s" } };
const unserved = ({ disruptions = [] }: RunResult) =>
  disruptions.flatMap((one) => (one.type === "unserved" ? one : []));

function replayOf(fields: object) {
  const trace = readTrace(journeyTrace("waits", JSON.stringify({ ...base, ...fields })));
  const opened = openTrace(trace);
  const grantOf = (send: number) => Object(opened.events[send]!.data).voteGranted;
  const mechanismAt = (event: number) =>
    opened.desk.mechanism(queryOfOperation(opened.run, event) ?? { event, operations: [] }, grantOf)!;
  const result = trace.footer.result as RunResult;
  return { ...opened, mechanismAt, result, steps: () => runSummary(trace, result, true)!.steps };
}

test.each(["multi-paxos", "raft"])(
  "in %s, a round trip of 160 ms is late for a timer of at most 130 ms",
  slow,
  (protocol) => {
    const fields = {
      protocol,
      nodes: 5,
      options: { electionTimeout: "120ms..130ms", heartbeat: "30ms" },
      network: { latency: "5ms" },
      faults: [
        { at: "2s", crash: "leader" },
        { at: "2s", for: "1500ms", slow: { nodes: "all", by: "75ms" } },
      ],
    };
    const { result, mechanismAt } = replayOf(fields);
    const { cause } = unserved(result)[0]!;
    if (cause?.type !== "lateElection") return expect.unreachable(`the cause is ${cause?.type}`);
    const { waitedNs, missing } = cause.timeout;
    expect(missing).toMatchObject({ name: expect.stringContaining("Reply"), to: [cause.timeout.node] });
    // Each side may also sync its disk.
    expect((waitedNs + missing!.lateNs!) / 1e6).toBeGreaterThanOrEqual(160);
    expect((waitedNs + missing!.lateNs!) / 1e6).toBeLessThan(170);
    expect({ ...mechanismAt(cause.event).cause, failed: cause.failed }).toEqual(cause);
    expect(unserved(resultOf({ ...base, ...fields }))[0]!.cause, "without a trace").toEqual(cause);
  },
);

test("a suspicion shows the direct probe and each helper's, which end at the crashed member", () => {
  const fields = { protocol: "gossip-swim", nodes: 8, options: { helpers: 2 }, workload: { clients: 0 } };
  const { events, mechanismAt } = replayOf({ ...fields, faults: [{ at: "1s", crash: "n4" }] });
  const { cause, messages, timers } = mechanismAt(events.find(({ name }) => name === "member.suspected")!.id);
  expect(cause).toMatchObject({ timer: "period", missing: { name: "Ping", fate: "down", count: 3, to: ["n4"] } });
  expect(messages.filter(({ name }) => name === "PingRequest")).toHaveLength(2);
  expect(timers.map(({ name }) => name)).toEqual(["period", "timeout"]);
});

test("a deaf leader's operations time out while the replies to it are blocked", () => {
  const faults = [{ at: "2s", for: "2s", block: { from: "followers", to: "leader" } }];
  const { result, mechanismAt, run } = replayOf({ protocol: "raft", faults });
  const { cause, reason } = unserved(result)[0]!;
  expect(JSON.stringify(reason ?? "")).not.toContain("reaches only");
  expect(cause).toMatchObject({ type: "missing", missing: { name: "AppendEntriesReply", fate: "blocked" } });
  expect(causeText(cause!)).toBe("");
  const mechanism = mechanismAt(cause!.event);
  expect(mechanism.cause).toEqual(cause);
  expect(mechanismText(mechanism)).toContain("timed out after 1s");
  const losses = roundsOf(mechanism).flatMap(({ text, isMissing }) => (isMissing ? text : []));
  expect(losses, "the drawing has too few of them to count").toEqual(["AppendEntriesReply dropped"]);
  expect(mechanismSvg(withAllLanes(run), mechanism, "", { hasProse: false })).toMatch(
    /<text[^>]*>[^<]* timed out after/,
  );
});

test("a slow link's hop is named with its delay, and another node's timer is no wait", () => {
  const faults = [{ at: "2s", for: "1s", slow: { nodes: "server-2", by: "200ms" } }];
  const { cause } = unserved(resultOf({ ...base, protocol: "chain", roles: { controller: 3, server: 3 }, faults }))[0]!;
  expect(causeText(cause!)).toMatch(/took 20\dms from \S+ to server-2|took 20\dms from server-2/);

  const { events, mechanismAt } = replayOf({ protocol: "raft", faults: [{ at: "1s", for: "1s", pause: "leader" }] });
  const won = events.filter(({ name }) => name === "election.won");
  expect(mechanismAt(won[1]!.id).cause).toMatchObject({ timer: "election", heard: { stop: "pause" } });
  const heartbeat = events.findLast(({ kind, name }) => kind === "deliver" && name === "AppendEntries")!;
  expect(mechanismAt(heartbeat.id)).toMatchObject({ cause: undefined, handler: heartbeat.id });
});

test("two candidates with one timeout split the vote, and candidates in a partition do not", () => {
  const fields = { ...base, protocol: "raft", nodes: 3, options: { electionTimeout: "300ms..301ms" } };
  const causesWith = (fault: object) =>
    unserved(resultOf({ ...fields, network: { latency: "5ms" }, faults: [{ at: "1ms", ...fault }] })).map(
      ({ cause }) => cause?.type,
    );
  expect(causesWith({ crash: "n1" })).toEqual(["splitVote"]);
  expect(causesWith({ isolate: "all" })).not.toContain("splitVote");
});

test("a split vote shows the heartbeats that its first candidate missed", () => {
  const options = { electionTimeout: "300ms..301ms" };
  // n1 times out first after the others' late start, and they then hear its heartbeats at the same instant.
  const faults = [
    { at: "1ms", for: "100ms", crash: ["n2", "n3"] },
    { at: "3s", isolate: "n1" },
  ];
  const { events, mechanismAt } = replayOf({ protocol: "raft", options, network: { latency: "5ms" }, faults });
  const mechanism = mechanismAt(events.find(({ name, time }) => name === "election.started" && time > 3e9)!.id);
  expect(mechanismText(mechanism)).toMatch(/election timer fired .* AppendEntries .* blocked\. .* split the vote\.$/);
  const missing = mechanism.messages.filter(({ role }) => role === "missing");
  expect(new Set(missing.map(({ name }) => name))).toEqual(new Set(["AppendEntries"]));
});

test("a lost election shows the vote that a longer log denies, and the request that a crashed node misses", () => {
  const faults = [
    { at: "700ms", transfer: "n2" },
    { at: "2s", for: "1s", crash: "n1" },
    { at: "3s", crash: "n2" },
    { at: "3010ms", fireTimer: { nodes: "n1", timer: "election" } },
  ];
  const { events, mechanismAt, steps } = replayOf({ protocol: "raft", options: { preVote: false }, faults });
  const start = events.find(({ name, time }) => name === "election.started" && time > 3e9)!;
  const mechanism = mechanismAt(start.id);
  expect(mechanismText(mechanism)).toContain("n1's RequestVote was denied by n3, and did not reach n2.");
  expect(events[mechanism.handler!]).toMatchObject({ kind: "deliver", name: "RequestVote", node: 2 });
  expect(
    steps()
      .find(({ event }) => event === start.id)!
      .details!.join(),
  ).toContain("log was stale");
});

test("a write waits for the faster of two slow disks, and one that times out for a stalled disk", () => {
  const awaitedBy = (fields: object) => {
    const workload = { script: [{ at: "2s", client: "c1", to: "n1", write: "x", value: 1 }] };
    const { events, mechanismAt } = replayOf({ workload, ...fields });
    const { syncs } = mechanismAt(events.find(({ kind, name }) => kind === "invoke" && name === "write")!.id);
    return syncs
      .filter(({ isAwaited, fromNs, untilNs }) => isAwaited && untilNs - fromNs > 5e7)
      .map(({ node }) => node);
  };
  const slowDisks = [
    { at: "700ms", transfer: "n1" },
    { at: "1s", diskSlow: { nodes: "n2", by: "90ms" } },
    { at: "1s", diskSlow: { nodes: "n3", by: "150ms" } },
  ];
  expect(awaitedBy({ protocol: "raft", faults: slowDisks })).toEqual(["n2"]);
  const stall = [{ at: "1s", for: "3s", diskStall: "n3" }];
  expect(awaitedBy({ protocol: "quorum-store", nodes: 3, options: { W: 3 }, faults: stall })).toContain("n3");
});

test("a member that is not heard refutes its suspicion in vain", () => {
  const faults = [{ at: "1s", for: "3s", block: { from: "n2", to: ["n1", "n3", "n4", "n5"] } }];
  const { steps, mechanismAt } = replayOf({ protocol: "gossip-swim", nodes: 5, workload: { clients: 0 }, faults });
  const step = steps().find(({ text }) => text.startsWith("n2 refutes a suspicion"))!;
  expect(mechanismText(mechanismAt(step.event))).toMatch(/n2's \w+ did not reach n\d\./);
});

test("a longer time is never narrower than a briefer one, and an idle node has no lane", () => {
  const faults = [{ at: "2s", for: "1s", slow: { nodes: "server-2", by: "200ms" } }];
  const { run, mechanismAt, events } = replayOf({ protocol: "chain", roles: { controller: 3, server: 3 }, faults });
  const writes = events.filter(({ kind, name, time }) => kind === "invoke" && name === "write" && time > 2e9);
  const drawn = writes.map(({ id }) => mechanismAt(id));
  const axes = drawn.map((one) => new FoldedAxis(one).segments.filter(({ kind }) => kind !== "margin"));
  expect(axes.flat().some(({ kind }) => kind === "fold")).toBe(true);
  for (const segments of axes) {
    const widths = segments
      .toSorted((a, b) => a.untilNs - a.fromNs - (b.untilNs - b.fromNs))
      .map((one) => one.end - one.start);
    for (const [at, width] of widths.slice(1).entries()) expect(width).toBeGreaterThan(widths[at]! - 1e-9);
  }
  const svg = mechanismSvg(withAllLanes(run), drawn.at(-1)!, "", {});
  expect([svg.includes("server-3"), svg.includes("controller")]).toEqual([true, false]);
});

test("an aborted transaction with two equal waits shows its coordinator's timer, and reads as refused", () => {
  // The client waits 200 ms for the paused node, and then the coordinator waits 200 ms for its vote.
  const { events, mechanismAt } = replayOf({
    protocol: "two-phase-commit",
    network: { latency: "20ms" },
    workload: { script: [{ at: "2s", client: "c1", to: "n3", write: "stock", value: 4 }] },
    faults: [{ at: "1s", for: "3s", pause: "n3" }],
  });
  const { cause, operations } = mechanismAt(events.find(({ kind }) => kind === "invoke")!.id);
  expect(cause).toMatchObject({ node: "n1", timer: "votes", missing: { name: "Prepare", fate: "paused", to: ["n3"] } });
  expect(outcomeText({ ...operations[0]!, fate: "served", error: "aborted" })).toMatch(/^was refused .* \(aborted\)$/);
});

test("an outage that goes on after recovery.time qualifies its pass", async () => {
  const fields = { protocol: "quorum-store", nodes: 5, duration: "12s", workload: { rate: "20/s", keys: 20 } };
  const reportWith = async (transport: string) => {
    const faults = [{ at: "3s", for: "3500ms", partition: [["n1", "n2"], "rest"] }];
    const limits = { "recovery.time": "< 1500ms", "unavailable.total": "< 10s" };
    return (await printed({ ...fields, network: { transport }, faults, expect: limits }, "run", "--no-trace")).text;
  };
  // TCP backs off during the partition, so some connections stay stalled after it.
  expect(await reportWith("tcp")).toMatch(/PASS, but recovery\.time ended at/);
  expect(await reportWith("datagram")).toContain("PASS: ");
});

test("lanes show a suspect and a dead member, and a hint", () => {
  const swim = { protocol: "gossip-swim", nodes: 4, workload: { clients: 0 }, faults: [{ at: "1s", crash: "n4" }] };
  const spans = replayOf(swim).desk.values("n4");
  expect(spans.filter(({ node }) => node === 0).map(({ type }) => type)).toEqual(["suspect", "dead"]);

  const hints = replayOf({
    protocol: "quorum-store",
    nodes: 5,
    options: { quorum: "sloppy", N: 3, W: 3, R: 1, antiEntropy: "0s" },
    workload: { script: [{ at: "2s", client: "c1", to: "n1", write: "cart", value: "pear" }] },
    faults: [{ at: "1s", for: "2s", crash: "n2" }],
  });
  const [hint, ...others] = hints.desk.values("cart").filter(({ type }) => type === "hint");
  expect([hint!.label, others]).toEqual([expect.stringMatching(/^hint for n2: cart = .*pear/), []]);
  expect(hints.run.timeOf(hint!.until)).toBeGreaterThan(3e9);
});

test.each(Object.keys(protocols))("the replay of %s finds each cause of its report again", slow, (protocol) => {
  const faults = [
    { at: "2s", for: "1s", crash: "random(1)" },
    { at: "3s", for: "1s", slow: { nodes: "all", by: "150ms" } },
  ];
  const workload = protocol === "gossip-swim" ? { clients: 0 } : { rate: "5/s" };
  const { result, mechanismAt, run, events } = replayOf({ protocol, faults, workload });
  const causes = unserved(result).flatMap(({ cause }) => cause ?? []);
  for (const cause of causes) expect(cause).toMatchObject(mechanismAt(cause.event).cause!);
  const others = events.filter(({ kind, time }) => time > 2e9 && (kind === "invoke" || kind === "emit")).slice(0, 20);
  const drawn = [...causes.map(({ event }) => event), ...others.map(({ id }) => id)].flatMap(
    (id) => mechanismAt(id) ?? [],
  );
  expect(drawn.length).toBeGreaterThan(0);
  for (const one of drawn) expect(mechanismSvg(withAllLanes(run), one, "", {})).not.toMatch(/NaN|Infinity|undefined/);
});

test("operations that never end are explained by the protocol's reason", async () => {
  const faults = [{ at: "5s", for: "20s", crash: "primary" }];
  const fields = { ...base, protocol: "mongodb", options: { w: "majority" }, duration: "35s", faults };
  const result = resultOf(fields);
  expect(unserved(result)[0]!.reason).toMatchObject({
    type: "declared",
    text: expect.stringMatching(/primary.* down/),
  });
  const { text } = await printed(fields, "run", "--no-trace");
  expect(text).toMatch(/pending at the end.*primary\D*n\d, is down/);
});

function firstLostElection(fields: object) {
  const { events, mechanismAt, steps } = replayOf({ duration: "6s", ...fields });
  const step = steps().find(({ text }) => text.includes("that no node wins"))!;
  return { events, step, mechanism: mechanismAt(step.event) };
}

test("a lost election does not count the reply that a paused node sends after it", () => {
  const faults = [
    { at: "2s", for: "1500ms", crash: "follower" },
    { at: "2600ms", for: "2500ms", pause: "leader" },
  ];
  const { mechanism } = firstLostElection({ protocol: "multi-paxos", nodes: 3, faults });
  expect(mechanism.messages.filter(({ untilNs }) => untilNs >= 5.1e9)).toEqual([]);
  expect(mechanismText(mechanism)).toMatch(/'s Prepare did not reach n\d\.$/);
});

test("a lost election counts every candidacy, and no reply that was dropped", () => {
  const faults = [
    { at: "700ms", transfer: "n1" },
    { at: "1900ms", for: "2s", block: { from: ["n1", "n2", "n3"], to: ["n3", "n4", "n5"] } },
    { at: "2s", crash: "n1" },
    { at: "2001ms", fireTimer: { nodes: "n5", timer: "election" } },
  ];
  const { events, step, mechanism } = firstLostElection({ protocol: "raft", nodes: 5, faults });
  expect(mechanismText(mechanism)).toContain("The replies from n2 and n3 did not reach n5.");
  expect(mechanismText(mechanism)).not.toMatch(/(denied|granted) by n[23]/);

  const termOf = ({ data }: (typeof events)[number]): number => Object(data).term;
  const wonTerm = termOf(events.find(({ name, time }) => name === ELECTED && time > 2e9)!);
  const starts = events.filter((event) => event.name === "election.started" && event.time > 2e9);
  const lostTerms = starts.map(termOf).filter((term) => term < wonTerm);
  expect(step.text).toContain(`start ${lostTerms.length} elections in ${new Set(lostTerms).size} terms`);
});

test("an outage that began before its step's fault says when", () => {
  const faults = [
    { at: "700ms", transfer: "n1" },
    { at: "1500ms", for: "2s", block: { from: "n1", to: ["n2", "n3"] } },
    { at: "1600ms", for: "2s", crash: "n2" },
  ];
  const { steps } = replayOf({ protocol: "raft", faults, workload: { rate: "100/s" } });
  const outage = steps().find(({ text }) => text.startsWith("no operation succeeds"))!;
  expect(outage.timeNs).toBeGreaterThanOrEqual(1.6e9);
  expect(outage.details!.join()).toMatch(/The outage began earlier, at 1\.5\d\ds/);
});

test("a pause that begins during a disk sync is no wait for the disk", () => {
  const fields = {
    protocol: "raft",
    nodes: 1,
    workload: { script: [{ at: "1s", client: "c1", write: "x", value: 1 }] },
  };
  const writeWith = (faults: object[]) => {
    const { events, mechanismAt } = replayOf({ ...fields, disk: { sync: "50ms" }, faults });
    return mechanismAt(events.find(({ kind }) => kind === "invoke")!.id);
  };
  expect(writeWith([]).syncs).toMatchObject([{ node: "n1" }]);

  const paused = writeWith([{ at: "1020ms", for: "120ms", pause: "n1" }]);
  expect(paused.syncs).toEqual([]);
  expect(mechanismText(paused)).not.toContain("sync");
});

test("an outage that outlasts its step says which operations the step counts", () => {
  const faults = [
    { at: "2s", for: "2s", isolate: ["n1", "n2"] },
    { at: "3900ms", for: "3s", crash: "leader" },
    { at: "3950ms", for: "1800ms", pause: ["n1", "n2"] },
  ];
  const { steps } = replayOf({ protocol: "raft", nodes: 5, seed: 19, duration: "8s", workload: undefined, faults });
  const { text } = steps().find((step) => step.text.startsWith("no operation succeeds"))!;
  expect(text).toMatch(/; \d+ operations time out, counting those sent until 4/);
});
