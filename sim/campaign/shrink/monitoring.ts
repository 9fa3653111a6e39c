/**
 * Shrinks a failure of the alerts or the SLO. The workload stays, and the run lasts until the alerts have had their time:
 * any alert would miss an outage that has no traffic, or that the end of the run cuts short.
 */
import { isMissed } from "../../metrics/alerts/grade.ts";
import { timingsOf } from "../../metrics/alerts/timing.ts";
import { run } from "../../run/run.ts";
import type { Registry } from "../jobs/run-job.ts";
import { scenarioFrom } from "./candidate.ts";
import { fewerFaults } from "./cut.ts";
import { faultsOf, timeOf, timeText, withFaults, without, type Fields, type ScenarioData } from "./data.ts";
import { explicitFaults, fewerVictims, plainerLists, plainerWaits, singleStrikes } from "./kinds.ts";
import type { Bench, Pass } from "./pass.ts";
import { inOrder, rounderTimes } from "./times.ts";

const MS = 1_000_000;
const SECOND = 1_000 * MS;
const MANY_EVENTS = 500_000;
/** Events per second of virtual time. */
const STORM_RATE = 2_000;

export async function shrinkMonitored(bench: Bench, protocols: Registry): Promise<void> {
  const { search, expectation } = bench;
  const expect = (search.data["expect"] ?? {}) as Fields;
  const kept = { ...(expect["invariants"] === "off" && { invariants: "off" }), [expectation]: expect[expectation] };
  const rest = without(search.data, "cost", "experiment", "sometimes", "incident", "question");
  await search.accepts({ ...rest, expect: kept });
  const passes = [
    ...(expectation.startsWith("alerts.missed") ? [aroundOutage(protocols)] : []),
    ...[fewerFaults, singleStrikes, explicitFaults, fewerFaults, plainerWaits, fewerVictims],
    ...[rounderTimes, inOrder, plainerLists],
  ];
  for (const pass of passes) if (!search.isOver) await pass({ ...bench, seeds: 0 });
}

/** Keeps only the first missed outage, and tries to cause it with one long fault in place of many short ones. */
function aroundOutage(protocols: Registry): Pass {
  return async (bench) => {
    const { search, observe } = bench;
    const scenario = scenarioFrom(search.data, protocols);
    const { alerts, events } = run(scenario, { history: false }).result;
    const outage = alerts?.outages.find(isMissed);
    if (outage === undefined || scenario.monitoring === undefined) return;
    const { rules = [], scrapeIntervalNs } = scenario.monitoring;
    const timingOf = timingsOf(rules, scrapeIntervalNs / MS);
    const delayMs = Math.max(0, ...rules.map((rule) => timingOf(rule).delayMs + rule.intervalMs));
    // An outage is not missed while an alert is still pending, so the shorter end is safe to try.
    const endsNs = [delayMs, delayMs + Math.max(0, ...rules.map(({ forMs }) => forMs))].map(
      (ms) => (Math.ceil((outage.untilNs + ms * MS) / SECOND) + 1) * SECOND,
    );
    const [fromNs, untilNs] = [
      Math.floor(outage.fromNs / SECOND) * SECOND,
      Math.ceil(outage.untilNs / SECOND) * SECOND,
    ];
    const span = { at: timeText(fromNs), for: timeText(untilNs - fromNs) };
    // A long fault can cause a retry storm that makes every attempt slow. Crashed nodes do not retry.
    if (events > MANY_EVENTS && events > STORM_RATE * (scenario.world.duration / SECOND))
      await search.accepts(withFaults(search.data, [{ ...span, crash: "all" }]));
    const struck = observe(search.data)?.faults ?? [];
    const during = faultsOf(search.data).filter((_, at) =>
      struck[at]?.some(({ fromNs, untilNs = Infinity }) => fromNs < outage.untilNs && untilNs > outage.fromNs - SECOND),
    );
    const around = withFaults(search.data, during);
    await search.acceptsOne([...endsNs.map((endNs) => endingAt(around, endNs)), around]);
    if (faultsOf(search.data).length < 2) return;
    await explicitFaults(bench);
    const timed = faultsOf(search.data).filter((fault) => fault["at"] !== undefined && fault["for"] !== undefined);
    // Several faults that take turns on different nodes can act like one on all of them.
    const singles = [...timed, { isolate: "all" }, { crash: "all" }];
    await search.acceptsOne(
      singles.map((fault) => withFaults(search.data, [{ ...span, ...without(fault, "at", "for") }])),
    );
  };
}

function endingAt(data: ScenarioData, endNs: number): ScenarioData {
  if (endNs >= (timeOf(data["duration"]) ?? 0)) return data;
  const { workload } = data;
  const endsLater = workload !== undefined && (timeOf(workload["until"]) ?? 0) > endNs;
  return { ...data, duration: timeText(endNs), ...(endsLater && { workload: without(workload, "until") }) };
}
