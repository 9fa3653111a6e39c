/** Reads each step's heading, types its time and plays the story as a user does, and checks them against the trace. */
import { expect, test } from "vitest";
import { mechanismText } from "../../../sim/explain/figure/mechanism/words.ts";
import { followedText } from "../../../sim/explain/spread/words.ts";
import { formatInstant, formatStepTimes, momentText } from "../../../sim/text/times.ts";
import type { ValueSpan } from "../../../viz/drawing/laneValues.ts";
import { Finder } from "../../../viz/find/finder.ts";
import { matcherOf } from "../../../viz/find/matcher.ts";
import { queryOfOperation } from "../../../viz/model/navigation/mechanisms.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import { headingOf } from "../../../viz/panes/heading.ts";
import { sampled, slow } from "../../cases.ts";
import { read } from "../../house/source.ts";
import { testedProtocols } from "../../registry.ts";
import { replayOf, type Replay } from "../replay.ts";

/** Selects each step. */
async function headingsOf({ run, summary, events, findMechanism }: Replay) {
  const session = new Session(run, undefined, findMechanism);
  const headings = [];
  for (const [at, { timeNs, text }] of summary.steps.entries()) {
    session.showStep(at);
    await new Promise(setImmediate);
    const heading = headingOf({ session, run }, text, () => "").join(". ");
    headings.push({ timeNs, heading, shown: events[session.event]! });
  }
  return headings;
}

/** Every time that a pane prints, typed into the search, selects an event that prints that time. */
function checkTypedTimes({ run, summary: { steps }, events }: Replay): void {
  const session = new Session(run);
  const finder = new Finder(run, session, { find: () => new Promise(() => {}) });
  const labels = formatStepTimes(steps.map(({ timeNs }) => timeNs));
  const printedAfter = (typed: string): string[] => {
    expect(finder.goToTarget(typed), typed).toBeUndefined();
    const { id, time } = events[session.event]!;
    const { summary, sequence = [] } = run.story;
    const lists = [steps, summary?.rows ?? [], sequence.filter(({ type }) => type !== "fold")];
    const listed = lists.flatMap((list) =>
      formatStepTimes(list.map(({ timeNs }) => timeNs)).filter((_, at) => list[at]!.event === id),
    );
    return [momentText(time), formatInstant(time), ...listed];
  };

  const sample = events.filter(({ id }) => id % Math.ceil(events.length / 60) === 0);
  const typed = sample.flatMap(({ time }) => [momentText(time), formatInstant(time)]);
  for (const text of [...labels, ...typed]) expect(printedAfter(text)).toContain(text);
}

/**
 * During a first Play with a slow worker, the timeline always has the clock, one drawing is prepared at a time, and a
 * step keeps its title while its drawing is shown.
 */
async function checkFirstPlay({ run, findMechanism }: Replay): Promise<void> {
  const replies: (() => void)[] = [];
  const slowly: Replay["findMechanism"] = (query) =>
    new Promise((resolve) => replies.push(() => resolve(findMechanism(query))));
  const session = new Session(run, undefined, slowly);
  if (!session.isStory) return;

  const titleOfStep = new Map<number, string>();
  const openingRequests = replies.length;
  session.togglePlaying();
  expect(replies).toHaveLength(openingRequests);
  for (let frame = 1; session.playing; frame += 1) {
    session.advance(100);
    const onScreen = replies.length;
    session.prepareNextSteps();
    expect(replies.length).toBeLessThanOrEqual(Math.max(1, onScreen));

    const share = session.shareOf(session.position);
    const range = session.folded?.axis.range ?? { fromNs: 0, untilNs: Infinity };
    const isInView = share >= 0 && share <= 1 && range.fromNs <= session.timeNs && session.timeNs <= range.untilNs;
    expect(isInView, `${session.caption} at ${session.timeNs}`).toBe(true);

    const { playedStep, caption } = session;
    if (session.playing && session.mechanism !== undefined && playedStep !== undefined) {
      const [title] = headingOf({ session, run }, caption!, () => "");
      expect(title).toBe(titleOfStep.get(playedStep) ?? title);
      titleOfStep.set(playedStep, title);
    }

    if (frame % 5 > 0 || replies.length === 0) continue;
    replies.shift()!();
    await new Promise(setImmediate);
  }
}

/** Returns how many claims of each kind it has checked. */
async function checkClaims(source: string) {
  const replay = await replayOf(source);
  const { events, result, desk, run } = replay;
  checkTypedTimes(replay);
  await checkFirstPlay(replay);

  const headings = await headingsOf(replay);
  const checked = { outage: 0, lack: 0 };
  for (const { timeNs, heading, shown } of headings) {
    // Writes arrive out of order and in batches, so none is simply the last that a replica lacked.
    expect(heading).not.toMatch(/last write that|another write/);

    const [, when, client] = /^Sent (during|before) the outage, (\S+)'s /.exec(heading) ?? [];
    if (client !== undefined) {
      const outage = result.outages!.find(({ fromNs }) => fromNs === timeNs)!;
      const isEnd = ({ kind, operation }: typeof shown) =>
        operation === shown.operation && /^(ok|fail|info)$/.test(kind);
      expect([shown.kind, run.endpoints[shown.node]], heading).toEqual(["invoke", client]);
      const nextStepNs = headings.find((later) => later.timeNs > timeNs)?.timeNs ?? Infinity;
      expect(shown.time, heading).toBeLessThanOrEqual(Math.min(outage.untilNs, nextStepNs));
      expect(shown.time >= outage.fromNs, heading).toBe(when === "during");
      expect(events.find(isEnd)?.time ?? Infinity, heading).toBeGreaterThanOrEqual(outage.fromNs);
      checked.outage += 1;
    }

    const [, replica, key, value] = /(\S+) lacked (\w+) = (\d+)\. /.exec(heading) ?? [];
    if (key !== undefined) {
      const healed = events.findLast(({ kind, time }) => kind === "faultEnd" && time <= timeNs)!;
      const write = events.find(
        (event) => event.kind === "invoke" && event.key === key && [event.data].flat().at(-1) === Number(value),
      );
      // A replica without the key has no span.
      const isHeld = ({ node, label }: ValueSpan): boolean =>
        run.nodes[node] === replica && label.split(",")[0] === `${key} = ${value}`;
      const held = desk.values(key).filter(isHeld);
      const hadItAllAlong = events
        .slice(healed.id, shown.id)
        .every(({ id }) => held.some(({ from, until }) => from <= id && id < until));
      expect(write?.time, heading).toBeLessThanOrEqual(timeNs);
      expect(hadItAllAlong, heading).toBe(false);
      checked.lack += 1;
    }
  }
  return checked;
}

test("the README's replay names an operation of the outage, and a write that the old leader lacked", slow, async () => {
  const [, source] = /```yaml\n(# leader.yaml.*?)```/s.exec(read("README.md"))!;
  expect(await checkClaims(source!)).toEqual({ outage: 1, lack: 1 });
});

test("a reply is granted only in an election", async () => {
  const { events, findMechanism } = await replayOf(
    "protocol: raft\nnodes: 3\nduration: 1500ms\nworkload: { rate: 5/s }",
  );
  const causesOf = async (emitted: string): Promise<string> => {
    const { id } = events.find(({ kind, name }) => kind === "emit" && name === emitted)!;
    return mechanismText((await findMechanism({ event: id, operations: [] }))!);
  };
  expect(await causesOf("election.won")).toMatch(/granted n\d's RequestVote\./);
  expect(await causesOf("entry.committed")).toMatch(/accepted n\d's AppendEntries\./);
});

test("the words of a step find its event", async () => {
  const { trace, events } = await replayOf(
    "protocol: raft\nduration: 2s\nworkload: { rate: 5/s }\nfaults: [{ at: 500ms, for: 800ms, isolate: leader }]",
  );
  const namesFound = (text: string): string[] => {
    const words = [{ field: "text", values: [text], isNot: false }] as const;
    return events.filter(matcherOf({ words, neighbours: 0 }, trace.header, {})).map(({ name }) => name);
  };
  expect(namesFound("elected")).toEqual(events.map(({ name }) => name).filter((name) => name === "election.won"));
  expect(namesFound("steps down")).toContain("leader.stepped-down");
});

test("a stale read of a write that is in the logs says that no replica had applied it", async () => {
  const replay = await replayOf(read("test/viz/verdict/unapplied.yaml"));
  expect((await headingsOf(replay)).at(-1)!.heading).toMatch(
    /No replica had applied the write then.* had applied it before it crashed/,
  );
});

test("a stale read in which no replica took part says when the write arrived", async () => {
  const { run, findMechanism } = await replayOf(`protocol: quorum-store
nodes: 6
duration: 4s
options: { quorum: sloppy, patience: 30ms }
workload: { clients: 6, rate: 60/s, keys: 10, target: sticky, retry: false, until: 3s }
faults: [{ at: 1500ms, for: 1500ms, partition: [[n1, n2, n3], rest] }]`);
  const staleRead = run.story.figure!.unsampled.find(({ stale }) => stale)!;
  const spread = (await findMechanism(queryOfOperation(run, staleRead.id)!))!.spread!;

  // Such a read is rare, so this moves one to a node that only stands in for a replica.
  const responder = run.nodes.find((name) => !spread.lanes.some(({ node, isReplica }) => isReplica && node === name))!;
  const text = followedText({ ...spread, read: { ...spread.read!, responder, responses: [] } });
  expect(text).toMatch(/^No replica of \w+ took part\..* gets .* at \d/);
});

test("the step of slow operations gives its example's latency, even if that is a stale read too", async () => {
  const replay = await replayOf(`protocol: quorum-store
nodes: 6
seed: 2
duration: 4s
options: { quorum: sloppy }
workload: { clients: 6, rate: 60/s, keys: 2, target: sticky, retry: false, until: 3s }
faults: [{ at: 1500ms, for: 1500ms, partition: [[n1, n2, n3], rest] }]`);
  const { heading, shown } = (await headingsOf(replay)).find((step) => step.heading.includes("operations are slow"))!;
  const example = replay.run.story.figure!.unsampled.find(({ id }) => id === shown.id)!;
  const response = replay.events.find(({ kind, operation }) => kind === "ok" && operation === shown.operation)!;

  expect(example.stale).toBeDefined();
  expect(heading).toContain(`${example.text} took ${Math.round((response.time - shown.time) / 1e6)}ms`);
});

const seeds = Array.from({ length: sampled(2, 6) }, (_, index) => index + 1);

test.each(testedProtocols)("the headings of %s agree with its events", slow, async (protocol) => {
  let outages = 0;
  for (const seed of seeds) {
    const fault = seed % 2 === 0 ? "isolate: random" : "crash: all";
    const run = `protocol: ${protocol}\nseed: ${seed}\nduration: 4500ms\nworkload: { rate: 20/s }`;
    const checked = await checkClaims(`${run}\nfaults: [{ at: 2s, for: 1s, ${fault} }]`);
    outages += checked.outage;
  }
  // SWIM has no clients, and Kafka's producers buffer their records.
  if (!/swim|kafka/.test(protocol)) expect(outages).toBeGreaterThan(0);
});
