/** What if compares two runs of one workload and length, and describes an added fault by its harm. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { leadSentence } from "../../../sim/explain/figure/sentences.ts";
import { expectationsOf } from "../../../sim/run/lean.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { effectOf } from "../../../viz/compare/effect.ts";
import { figureDifferences } from "../../../sim/explain/figure/added-fault.ts";
import { comparedFigures } from "../../../viz/compare/originalPeriod.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import { otherOption, troublesOfNode } from "../../../viz/model/navigation/whatIf.ts";
import type { BranchText, Change } from "../../../viz/model/wire.ts";
import { changedScenario } from "../../../viz/worker/changed.ts";
import { checksOf, commonGround } from "../../../viz/worker/sameChecks.ts";
import { isKnown, scenarioFrom } from "../../../viz/workerRun.ts";
import { isNightly, sampled, slow } from "../../cases.ts";
import { testedProtocols } from "../../registry.ts";
import { replayOf, type Replay } from "../replay.ts";

function branchOf(...parameters: Parameters<typeof changedScenario>): BranchText {
  const changed = changedScenario(...parameters);
  if ("problem" in changed) throw new Error(changed.problem);
  return changed;
}

async function compared(original: Replay, change: Change) {
  const { source, baseline, originalUntilNs } = branchOf(original.trace.header, change, checksOf(original.trace));
  const a = baseline === undefined ? original : await replayOf(baseline.source);
  const b = await replayOf(source);
  const { differences, addsFault } = commonGround(a.trace, b.trace);
  const { figures } = comparedFigures(a.run, b.run, originalUntilNs);
  const ofFigures = figureDifferences(...figures, addsFault);
  const effect = effectOf(a.run.outcome, b.run.outcome, ofFigures, true, undefined, 0, addsFault);
  return { a, b, figures, effect, settings: differences.map(({ path }) => path) };
}

const operationCount = ({ counts }: RunFigure): number => Object.values(counts).reduce((sum, count) => sum + count);

function crashAt({ run }: Replay, timeNs: number, node: number): Change {
  const session = new Session(run);
  session.goToTime(timeNs);
  session.select(node);
  return troublesOfNode(run, session)[0]!.change;
}

// A majority is down for 2s of 5s. With a timeout of 1s, the operations of the first second fail: about 80% succeed.
const FAILING = `protocol: raft
nodes: 5
duration: 5s
workload: { rate: 20/s }
faults: [{ at: 1s, for: 2s, crash: majority }]
expect: { availability: ">= 82%", progress: { within: 2s } }`;

test("more healthy seconds do not turn a failed limit into a pass, or count as help", async () => {
  const original = await replayOf(FAILING);
  const follower = original.run.nodes.findIndex(
    (_, node) => original.run.roleAt(node, original.run.count - 1)!.role === "follower",
  );
  const { a, b, effect, settings } = await compared(original, crashAt(original, 4.9e9, follower));

  expect(original.result.verdict).toBe("fail");
  expect(b.result.metrics["availability"]).toBeGreaterThan(0.82);
  for (const { result } of [a, b]) {
    expect(result.metrics["availability@original"]).toBeCloseTo(original.result.metrics["availability"]!, 2);
    expect(result.verdict).toBe("fail");
  }
  expect(settings).toEqual(["extra faults"]);
  expect(effect.headline).toBe("The fault made no clear difference.");
});

test("a longer election timeout, which needs a longer run, does not help availability", slow, async () => {
  const original = await replayOf(
    FAILING.replace(", progress: { within: 2s }", "").replace("duration: 5s", "duration: 9s").replace("82%", "89%"),
  );
  const { b, effect, settings } = await compared(original, otherOption("electionTimeout", "600ms..1200ms"));
  expect(b.run.endNs).toBeGreaterThan(original.run.endNs);
  expect(settings).toEqual(["options.electionTimeout"]);
  expect(effect.differences.filter(({ isGain }) => isGain)).toEqual([]);
});

test("a crash of the leader is described by its harm", slow, async () => {
  const original = await replayOf(
    "protocol: raft\nduration: 3s\nworkload: { rate: 100/s }\noptions: { electionTimeout: 400ms..600ms }",
  );
  const leader = original.run.nodes.findIndex(
    (_, node) => original.run.roleAt(node, original.run.count - 1)!.role === "leader",
  );
  const { effect } = await compared(original, crashAt(original, 2e9, leader));
  expect(effect.headline).toMatch(/^The fault did harm: no operation succeeds for \d+ms, instead of no outage/);
});

test("a longer outage that both runs have does not hide the outage of an added fault", slow, async () => {
  const original = await replayOf(`protocol: raft
nodes: 3
duration: 5s
workload: { rate: 50/s }
options: { electionTimeout: 300ms..400ms }
faults: [{ at: 1200ms, for: 1500ms, crash: all }]
guarantees: off`);
  const { a, b, effect } = await compared(original, {
    type: "fault",
    name: "crash",
    fault: "{ at: 4s, crash: leader }",
  });
  expect([a, b].map(({ result }) => result.outages!.length)).toEqual([1, 2]);
  expect(effect.headline).toMatch(/^The fault did harm: no operation succeeds for \d+ms, in an additional outage/);
});

const STEADY = `protocol: raft
duration: 3s
workload: { rate: 100/s }
options: { electionTimeout: 400ms..600ms }
expect: { progress: { within: 1500ms } }`;

test("a crash of the leader just before the original workload ends counts with its whole outage", slow, async () => {
  const original = await replayOf(STEADY);
  const leader = original.run.nodes.findIndex(
    (_, node) => original.run.roleAt(node, original.run.count - 1)!.role === "leader",
  );
  const { figures, effect } = await compared(original, crashAt(original, 2.9e9, leader));

  // No follower starts an election within 400ms of the last heartbeat.
  expect(figures[1].outages[0]!.untilNs).toBeGreaterThan(3.2e9);
  expect(operationCount(figures[1])).toBe(operationCount(original.run.story.figure!));
  expect(effect.headline).toMatch(/^The fault did harm: no operation succeeds for/);
});

test("an outage after the original workload is in neither the figures nor the headline", slow, async () => {
  const original = await replayOf(STEADY);
  const fault = "{ at: 3500ms, for: 500ms, crash: all }";
  const { b, figures, effect } = await compared(original, { type: "fault", name: "crash", fault });
  expect(b.result.outages).toHaveLength(1);
  expect(figures[1].outages).toEqual([]);
  expect(effect.differences).toEqual([]);
});

test("the sentence above a figure counts the stale reads of the original workload", async () => {
  const original = await replayOf(`protocol: lww-register
duration: 4s
workload: { rate: 50/s, keys: 2, until: 2s }
expect: { progress: { within: 1s } }`);
  const { a, figures } = await compared(original, crashAt(original, 1.9e9, 0));
  const staleReads = original.run.story.figure!.counts.stale;
  expect(a.run.story.figure!.counts.stale).toBeGreaterThan(staleReads);
  expect(leadSentence(figures[0])).toMatch(new RegExp(`\\b${staleReads} reads were stale`));
});

const lateCrash = (atNs: number, forNs: number, node: string): Change => ({
  type: "fault",
  name: "crash",
  fault: `{ at: ${Math.round(atNs)}ns, for: ${Math.round(forNs)}ns, crash: ${node} }`,
});

test("limits on regions, kinds of operation and declared slices keep to the original workload too", () => {
  const source = `protocol: raft
nodes: 3
duration: 5s
workload: { rate: 20/s, from: 0s, warmup: 1s }
slices: { first: { clients: [c1] }, peak: { between: [2s, 3s] } }
expect:
  { latency.p99@reads: "< 1s", availability@first: "> 50%", availability@peak: "> 50%", progress: { within: 1s } }`;
  const branch = branchOf({ protocol: "raft", scenario: "s", seed: 1, source }, lateCrash(4.5e9, 1e9, "n1"));
  for (const file of [branch, branch.baseline!].map((text) => parse(text.source))) {
    expect(Object.keys(file.expect)).toEqual([
      "latency.p99@original.reads",
      "availability@first",
      "availability@peak",
      "progress",
    ]);
    expect(file.slices).toEqual({
      first: { clients: ["c1"], between: ["1s", "5s"] },
      peak: { between: ["2s", "3s"] },
      original: { between: ["1s", "5s"] },
    });
  }
});

const seeds = Array.from({ length: sampled(1, 4) }, (_, index) => index + 1);

test.each(testedProtocols)(
  "a late crash of %s is compared with the same workload, and never helps",
  slow,
  async (protocol) => {
    for (const seed of seeds) {
      const original = await replayOf(`protocol: ${protocol}\nseed: ${seed}\nduration: 2s\nworkload: { rate: 10/s }`);
      const { a, b, figures, effect, settings } = await compared(
        original,
        crashAt(original, 1.9e9, seed % original.run.nodes.length),
      );
      expect(settings).toEqual(["extra faults"]);
      expect(a.trace.header.durationNs).toBe(b.trace.header.durationNs);
      expect(operationCount(figures[0])).toBe(operationCount(original.run.story.figure!));
      expect(effect.headline).toMatch(/^The fault (did|made)/);
    }
  },
);

/** CI tries the fast workloads, which once exceeded the limit on operations while the needed time was being found. */
const bundled = Object.entries(bundledScenarios).filter(
  ([id]) => isNightly || /^(abd|chain)\/|leader-isolated/.test(id),
);

test.each(bundled)("%s accepts a crash at any time", slow, (scenario, source) => {
  const protocol = String(parse(source).protocol);
  // The page runs neither services nor modules that it was not given, and offers no fault beside a schedule.
  if (!isKnown(protocol)) return;
  const loaded = scenarioFrom(source, { name: scenario, seed: 1 });
  if (loaded.world.schedule !== undefined) return;

  const { duration, nodes } = loaded.world;
  const header = { protocol, scenario, seed: 1, source: loaded.source };
  const checked = expectationsOf(loaded).map(({ type }) => type);
  for (const share of [0.01, 0.75, 0.999]) {
    const branch = branchOf(header, lateCrash(share * duration, duration / 10, nodes[0]!), checked);
    const [before, after] = [branch.baseline?.source ?? loaded.source, branch.source].map((text) => parse(text));
    expect([after.duration, after.workload]).toEqual([before.duration, before.workload]);
  }
});
