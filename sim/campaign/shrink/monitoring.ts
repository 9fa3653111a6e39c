/**
 * Shrinks a failure of the alerts or the SLO. The workload stays, and the run lasts until the alerts have had their time:
 * any alert would miss an outage that has no traffic, or that the end of the run cuts short.
 */
import { maxOf } from "../../data/sum.ts";
import { isMissed } from "../../metrics/alerts/grade.ts";
import { timingsOf } from "../../metrics/alerts/timing.ts";
import type { Registry } from "../../scenario/load.ts";
import { scenarioFrom } from "./candidate.ts";
import { fewerFaults } from "./cut.ts";
import { faultsOf, sectionOf, timeOf, timeText, withFaults, without, type ScenarioData } from "./data.ts";
import { joined } from "./gate/faults.ts";
import { explicitFaults, fewerVictims, plainerLists, plainerWaits, singleStrikes } from "./kinds.ts";
import type { Observation } from "./observe.ts";
import type { Bench } from "./pass.ts";
import { inOrder, rounderTimes } from "./times.ts";
import { keysDroppedBy } from "../../scenario/derived.ts";

const MS = 1_000_000;
const SECOND = 1_000 * MS;
const MANY_EVENTS = 500_000;
const STORM_EVENTS_PER_OPERATION = 2_000;
/** The budget for shrinking a retry storm. A client that never gives up makes every attempt slow. */
export const MAX_STORM_EVENTS = 800_000;

/** Whether a missed outage came with far more events than its operations explain. */
export const isRetryStorm = ({ alerts, events = 0, operations }: Observation): boolean =>
  alerts?.outages.some(isMissed) === true &&
  events > Math.max(MANY_EVENTS, STORM_EVENTS_PER_OPERATION * operations.length);

export async function shrinkMonitored(bench: Bench, protocols: Registry): Promise<void> {
  const { search, expectation } = bench;
  const expect = sectionOf(search.data, "expect");
  const kept = { ...(expect["invariants"] === "off" && { invariants: "off" }), [expectation]: expect[expectation] };
  const rest = without(search.data, ...keysDroppedBy("shrunk"));
  const focused = { ...rest, expect: kept };
  if (expectation.startsWith("alerts.missed")) await aroundOutage(bench, focused, protocols);
  else await search.accepts(focused);
  const passes = [
    ...[fewerFaults, singleStrikes, explicitFaults, fewerFaults, plainerWaits, fewerVictims],
    ...[rounderTimes, inOrder, plainerLists],
  ];
  for (const pass of passes) if (!search.isOver) await pass({ ...bench, seeds: 0 });
}

/**
 * Keeps only the first missed outage, and tries to cause it with one long fault in place of many short ones. `focused` is
 * the current scenario without its other expectations, so it has the same run.
 */
async function aroundOutage(bench: Bench, focused: ScenarioData, protocols: Registry): Promise<void> {
  const { search, observe } = bench;
  const scenario = scenarioFrom(search.data, protocols);
  const seen = observe(search.data);
  const outage = seen?.alerts?.outages.find(isMissed);
  if (seen === undefined || outage === undefined || scenario.monitoring === undefined) return;
  const { rules = [], scrapeIntervalNs } = scenario.monitoring;
  const timingOf = timingsOf(rules, scrapeIntervalNs / MS);
  const delayMs = maxOf(rules, (rule) => timingOf(rule).delayMs + rule.intervalMs, 0);
  // An outage is not missed while an alert is still pending, so the shorter end is safe to try.
  const endsNs = [delayMs, delayMs + maxOf(rules, ({ forMs }) => forMs, 0)].map(
    (ms) => (Math.ceil((outage.untilNs + ms * MS) / SECOND) + 1) * SECOND,
  );
  const [fromNs, untilNs] = [Math.floor(outage.fromNs / SECOND) * SECOND, Math.ceil(outage.untilNs / SECOND) * SECOND];
  const span = { at: timeText(fromNs), for: timeText(untilNs - fromNs) };
  // Crashed nodes neither retry nor respond, so their run has fewer events.
  if (isRetryStorm(seen) && (await search.accepts(withFaults(focused, [{ ...span, crash: "all" }])))) return;
  const during = faultsOf(search.data).filter((_, at) =>
    seen.faults[at]?.some(
      ({ fromNs, untilNs = Infinity }) => fromNs < outage.untilNs && untilNs > outage.fromNs - SECOND,
    ),
  );
  const around = withFaults(focused, during);
  await search.acceptsOne([...endsNs.map((endNs) => endingAt(around, endNs)), around, focused]);
  if (faultsOf(search.data).length < 2) return;
  await explicitFaults({ ...bench, seeds: 0 });
  const timed = faultsOf(search.data).filter((fault) => fault["at"] !== undefined && fault["for"] !== undefined);
  // Several faults that take turns on different nodes can act like one on all of them.
  const singles = [...timed, { isolate: "all" }, { crash: "all" }];
  const spanning = singles.map((fault) => ({ ...span, ...without(fault, "at", "for") }));
  await search.acceptsOne([...spanning, ...joined(timed)].map((fault) => withFaults(search.data, [fault])));
}

function endingAt(data: ScenarioData, endNs: number): ScenarioData {
  if (endNs >= (timeOf(data["duration"]) ?? 0)) return data;
  const { workload } = data;
  const endsLater = workload !== undefined && (timeOf(workload["until"]) ?? 0) > endNs;
  return { ...data, duration: timeText(endNs), ...(endsLater && { workload: without(workload, "until") }) };
}
