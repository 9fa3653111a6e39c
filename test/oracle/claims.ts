/** What a result must not claim, given its history and the theory of its protocol. Each function returns its alarms. */
import { ms, seconds } from "../../sim/protocol.ts";
import { CONSENSUS, GOSSIP, type Ordinary } from "./generate.ts";
import { observe, type Call, type Observed } from "./observe.ts";

const took = ({ startNs, endNs }: Call): number => endNs - startNs;
const unless = (isRight: boolean, alarm: string): string[] => (isRight ? [] : [alarm]);

function outages({ result: { outages: all = [], metrics }, calls }: Observed): string[] {
  const stalled = calls.filter((one) => took(one) > seconds(2));
  const unreported = stalled.filter(
    ({ startNs }) => !all.some(({ fromNs, untilNs }) => startNs >= fromNs - seconds(1) && startNs <= untilNs),
  );
  const each = all.flatMap(({ scope, fromNs, untilNs, longestNs, isOpen, isOnlyDelay }) => {
    const sent = calls.filter(({ startNs }) => startNs >= fromNs && startNs <= untilNs);
    const harmed = sent.filter((one) => !one.isCompleted || took(one) > ms(100));
    const hasSuccess = calls.some(({ isCompleted, endNs }) => isCompleted && endNs > fromNs && endNs < untilNs);
    return [
      ...unless(harmed.length >= 3, `the outage from ${fromNs} harmed ${harmed.length} operations`),
      ...unless(
        scope !== "all" || longestNs < untilNs - fromNs || !hasSuccess,
        `a success in the outage from ${fromNs}`,
      ),
      ...unless(
        !isOpen || isOnlyDelay === true || metrics["availability"]! < 1,
        "no recovery, yet everything completed",
      ),
    ];
  });
  const isMissed = unreported.length >= 10 && 2 * unreported.length >= stalled.length;
  return [...each, ...unless(!isMissed, `${unreported.length} stalled operations are in no outage`)];
}

/** The record that is read from the trace agrees with the run's own figures. */
function record({ result: { metrics }, calls, fates }: Observed): string[] {
  const reads = fates.filter(({ name, fate }) => name === "read" && (fate === "served" || fate === "delayed"));
  const counted = {
    "operations.invoked": fates.length,
    "operations.unserved": fates.filter(({ fate }) => fate !== "served" && fate !== "inFlight").length,
    "writes.discarded": fates.filter(({ discarded }) => discarded).length,
  };
  const isStale = reads.some(({ stale }) => stale);
  return [
    ...unless(fates.length === calls.length, `${fates.length} fates for ${calls.length} operations`),
    ...unless(isStale === Boolean(metrics["staleness.share"]), "stale reads differ"),
    ...Object.entries(counted).flatMap(([name, count]) =>
      unless((metrics[name] ?? 0) === count, `${name} is not ${count}`),
    ),
  ];
}

const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

/** The report, the JSON result and the figure give the same counts and times. */
function agreement({ result, figure, report, calls }: Observed): string[] {
  const { metrics, faults, impact: table, disruptions = [], virtualTimeNs } = result;
  const printed = (pattern: RegExp): number => Number(pattern.exec(report)?.[1]!.replaceAll(",", "") ?? 0);
  const counts = disruptions.flatMap((one) => (one.type === "unserved" ? one.counts : []));
  const facts = {
    operations: [calls.length, sum(Object.values(figure.counts)), printed(/\boperations +([\d,]+), /)],
    "lost writes": [
      metrics["writes.lost"] ?? 0,
      figure.lostWrites,
      printed(/([\d,]+) acknowledged writes? (?:was|were) lost/),
    ],
    "discarded writes": [
      (metrics["writes.discarded"] ?? 0) - (result.fates?.overwritten ?? 0),
      printed(/([\d,]+) acknowledged writes? discarded/),
    ],
    failures: [
      calls.filter((one) => !one.isCompleted && !one.isCut).length,
      sum(counts.map((one) => one.failed + one.unknown)),
    ],
    outages: [
      metrics["outages.count"],
      figure.outages.length,
      disruptions.flatMap((one) => (one.type === "unserved" ? one.outages : [])).length,
    ],
  };
  const spans = table!.groups.flatMap((group) =>
    group.faults.map((at) => [faults[at]!.fromNs, faults[at]!.untilNs ?? virtualTimeNs]),
  );
  const during = table!.groups.flatMap(({ operations, background }) =>
    operations.flatMap((one) => (background ? [one.during, one.after] : one.during)),
  );
  const share = sum(during.map((one) => one.succeeded)) / sum(during.map((one) => one.operations));
  return [
    ...Object.entries(facts).flatMap(([name, values]) => unless(new Set(values).size === 1, `${name}: ${values}`)),
    ...unless(
      String(spans) === String(figure.faults.map(({ fromNs, untilNs }) => [fromNs, untilNs])),
      "the faults' spans differ",
    ),
    ...unless(
      Number.isNaN(share) || Math.abs(share - metrics["availability@during"]!) < 1e-6,
      "availability@during differs from the table",
    ),
  ];
}

function impact({ result: { impact: all, faults }, calls, fates }: Observed): string[] {
  return all!.groups.flatMap(({ fromNs, untilNs, effect, background = [], catchUp = [], lostWrites = 0 }, at) => {
    const endNs = untilNs ?? all!.groups[at + 1]?.fromNs ?? Infinity;
    const failed = calls.filter((one) => !one.isCompleted && !one.isCut && one.startNs >= fromNs && one.endNs < endNs);
    const lost = fates.filter((one) => one.isLost && one.endNs <= (untilNs ?? Infinity));
    const lasting = faults.filter((one) => one.did && one.untilNs === null && one.fromNs < fromNs);
    const isolated = lasting.flatMap(({ fault, nodes }) => (fault === "isolate" ? nodes : []));
    const hasCaughtUp = catchUp.some((one) => isolated.includes(one.replica) && one.behind > 0 && one.afterNs !== null);
    return [
      ...unless(effect === "some" || failed.length < 5, `no effect, but ${failed.length} operations failed`),
      ...unless(background.length === lasting.length, "an earlier fault that never ended is not named"),
      ...unless(!hasCaughtUp, "an isolated replica has caught up"),
      ...unless(lostWrites === lost.length, `${lost.length} lost writes beside catching up`),
    ];
  });
}

function theory({ protocol, expect }: Ordinary, { result, calls }: Observed): string[] {
  const { metrics, faults, outages: all = [] } = result;
  const struck = new Set(faults.flatMap(({ nodes }) => nodes));
  const hasFailures = calls.some(({ isCompleted, isCut }) => !isCompleted && !isCut);
  const isOneDead = struck.size === 1 && faults.every(({ fault }) => fault === "crash");
  const isTolerated = [...CONSENSUS, ...GOSSIP].includes(protocol) && isOneDead;
  const powerCut = faults.find(({ fault, nodes }) => fault === "crash" && nodes.length === 3);
  // Viewstamped Replication keeps its state in memory, so it does not survive a power cut.
  const mayLose = protocol === "viewstamped" && powerCut !== undefined;
  const whileOneRuns = all.filter(
    ({ fromNs, untilNs }) => !powerCut || untilNs < powerCut.fromNs || fromNs > (powerCut.untilNs ?? Infinity),
  );
  const isPhantom = GOSSIP.includes(protocol) && !hasFailures && whileOneRuns.some(({ scope }) => scope === "all");
  return [
    ...unless(
      !CONSENSUS.includes(protocol) || !(metrics["staleness.share"] || (metrics["writes.lost"] && !mayLose)),
      "consensus failed",
    ),
    ...unless(!isPhantom, "a total outage, although one replica answers alone"),
    ...unless(!isTolerated || expect !== undefined || result.verdict === "pass", `one crash gives ${result.verdict}`),
  ];
}

/** A microsecond of latency in place of the faults harms no client. */
function placebo(scenario: Ordinary): string[] {
  const faults = [{ at: "3s", for: "2s", slow: { nodes: "all", by: "1us" } }];
  const { result } = observe({ ...scenario, faults, duration: "7s" });
  return unless(result.impact!.groups[0]!.effect !== "some", "a placebo has an effect");
}

export function alarmsOf(scenario: Ordinary, triesPlacebo: boolean): string[] {
  const seen = observe(scenario);
  const own = [...outages(seen), ...record(seen), ...agreement(seen), ...impact(seen), ...theory(scenario, seen)];
  return [...own, ...(triesPlacebo ? placebo(scenario) : [])];
}
