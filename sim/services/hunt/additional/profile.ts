/**
 * A hunt may give a seed an additional run, after its usual one. The faults and the cost of that run are derived from
 * this profile of the usual run: the services' timers, their late writes, and the number of events in an idle second.
 *
 * `Profiler` gets the events of the usual run, and then `finish`. A slow startup postpones the workload and the faults
 * by `postponement.delayNs`. The scenario's times are the run's without that delay.
 */
import type { Outcome } from "../../../campaign/jobs/job.ts";
import type { RunProfiler } from "../../../campaign/subject.ts";
import { getOrAdd } from "../../../data/maps.ts";
import { maxOf } from "../../../data/sum.ts";
import type { ProtocolTimer } from "../../../explain/remarks/checks.ts";
import { hasEffect } from "../../../faults/kinds.ts";
import { ms, seconds } from "../../../kernel/time.ts";
import type { Run } from "../../../run/run.ts";
import type { RequestRecord } from "../../../runtime/process.ts";
import type { LoggedTimer } from "../../../runtime/timer-log.ts";
import type { RunResult } from "../../../result/result.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { ServiceConfig } from "../../../scenario/services/config.ts";
import { isServer } from "../../../scenario/services/kinds.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { notesOf } from "../../verdict/facts.ts";

export interface RunProfile {
  readonly scenario: Scenario;
  readonly timers: readonly ProtocolTimer[];
  /** The requests of the services, in the scenario's times. */
  readonly requests: readonly RequestRecord[];
  /** The writes that followed a fault, long after it and the workload had ended. Periodic ones are left out. */
  readonly lateWrites: readonly RequestRecord[];
  readonly idleEventsPerSecond: number;
}

declare module "../../../campaign/jobs/job.ts" {
  interface Outcome {
    /** For the additional run in the same job. It is not passed on. */
    readonly profile?: RunProfile | undefined;
  }
}

/** Work that was in progress when the workload and the faults ended has finished after this long. */
export const LATE_NS = seconds(2);
const SECOND_NS = seconds(1);
/** The gaps between periodic requests differ by at most this share. */
const JITTER = 0.15;
const ROUNDING_NS = ms(100);
/** In an idle system, everything starts with one of these timers, and most lead to one request at most. */
const WAKE_UPS = ["setTimeout", "setInterval", "nanosleep"];
const EVENTS_PER_WAKE_UP = 5;

/** Requests are in one series if the same instance sent the same statements. */
const seriesOf = ({ from, statements }: RequestRecord): string => `${from} ${statements.join()}`;

/**
 * The periods of requests, by their statements. Requests are periodic if the last three of one instance are evenly
 * spaced, and continue until the end. A sweep that recovers one job every five seconds stops before that.
 */
function periodsIn(requests: readonly RequestRecord[], endNs: number): Map<string, LoggedTimer> {
  // The last three of each series, the latest first.
  const recent = new Map<string, RequestRecord[]>();
  for (const request of requests) {
    recent.set(seriesOf(request), [request, ...(recent.get(seriesOf(request)) ?? []).slice(0, 2)]);
  }

  const periods = new Map<string, LoggedTimer>();
  for (const [third, second, first] of recent.values()) {
    if (!first || !second || !third) continue;
    const delayNs = third.sentNs - second.sentNs;
    const continues = endNs - third.sentNs <= (1 + JITTER) * delayNs;
    const isEvenlySpaced = Math.abs(second.sentNs - first.sentNs - delayNs) <= JITTER * delayNs;
    if (continues && isEvenlySpaced) {
      periods.set(third.statements.join(), {
        node: third.from,
        source: "period",
        name: third.statements[0] ?? "",
        delayNs,
      });
    }
  }
  return periods;
}

/** Only shutdowns, freezes and partitions count: a slow link or disk lets no lease expire. */
const longestOutageNs = ({ faults }: RunResult): number =>
  maxOf(
    faults.filter(({ did, fault }) => did && hasEffect(fault, "shutdown", "freeze", "partition")),
    ({ fromNs, untilNs }) => (untilNs ?? fromNs) - fromNs,
    0,
  );

export class Profiler implements RunProfiler {
  readonly takesAnnotations = false;
  readonly #scenario: Scenario;
  /** By second: the events that no call of the test caused, and the programs' timers among them. */
  readonly #background = new Map<number, { events: number; wakeUps: number }>();

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
  }

  event({ time, operation, kind, name }: TraceEvent): void {
    if (operation >= 0) return;
    const second = Math.floor(time / SECOND_NS);
    const counts = getOrAdd(this.#background, second, () => ({ events: 0, wakeUps: 0 }));
    counts.events += 1;
    if (kind === "timer" && WAKE_UPS.includes(name)) counts.wakeUps += 1;
  }

  finish({ world: { supervisor, postponement } }: Run, result: RunResult): Partial<Outcome> {
    const scenario = this.#scenario;
    const { delayNs } = postponement;
    const { until } = scenario.world.workload;

    const requests = (notesOf(supervisor.notes, "requests")[0]?.requests ?? [])
      .filter(({ from }) => this.#serviceOf(from) !== undefined)
      .map((request) => ({ ...request, sentNs: request.sentNs - delayNs }));
    const periods = periodsIn(
      requests.filter(({ sentNs }) => sentNs > until),
      result.virtualTimeNs - delayNs,
    );

    // `did` says that the fault took effect.
    const endsNs = result.faults.flatMap(({ did, fromNs, untilNs }) => (did ? (untilNs ?? fromNs) - delayNs : []));
    const lateNs = endsNs.length === 0 ? Infinity : Math.max(until, ...endsNs) + LATE_NS;
    const lateWrites = requests.filter(
      (request) => request.write && request.sentNs > lateNs && !periods.has(request.statements.join()),
    );

    // Periods under two seconds are ignored, because the retries of `check` cause a request each second.
    const slowPeriods = [...periods.values()].filter((period) => period.delayNs >= 2 * SECOND_NS);
    const timers = this.#byService([...supervisor.timers.all, ...slowPeriods]);
    const longestFaultNs = longestOutageNs(result);
    const timersOutlastingFaults = timers.filter((timer) => timer.delayNs >= longestFaultNs);

    const idleEventsPerSecond = this.#idleRate(delayNs, result.virtualTimeNs);
    return {
      profile: { scenario, timers, requests, lateWrites, idleEventsPerSecond },
      ...(longestFaultNs > 0 && { longestFaultNs }),
      ...(timersOutlastingFaults.length > 0 && { timers: timersOutlastingFaults }),
    };
  }

  #serviceOf(node: string): ServiceConfig | undefined {
    return this.#scenario.deployment?.services.find(({ instances, isJob }) => !isJob && instances.includes(node));
  }

  /**
   * The distinct timers, each with its service. Those of the test and of built-in servers are left out. An `expiry` is
   * always kept, because the test may well be what sets a queue's timeout.
   */
  #byService(logged: readonly LoggedTimer[]): ProtocolTimer[] {
    const timers = logged.flatMap(({ node, source, name, delayNs }) => {
      const service = this.#serviceOf(node);
      if (source !== "expiry" && (service === undefined || isServer(service))) return [];
      const roundedNs = Math.round(delayNs / ROUNDING_NS) * ROUNDING_NS;
      return { name, delayNs: roundedNs, source, ...(service && { service: service.name }) };
    });
    return [...new Map(timers.map((timer) => [JSON.stringify(timer), timer])).values()];
  }

  /** The lower quartile of the events per second, because restarts and bursts of work do not recur in a longer run. */
  #idleRate(fromNs: number, untilNs: number): number {
    const first = Math.ceil(fromNs / SECOND_NS);
    const counts = [...this.#background].flatMap(([second, { events, wakeUps }]) =>
      second >= first ? Math.min(events, EVENTS_PER_WAKE_UP * wakeUps) : [],
    );
    const length = Math.max(0, Math.floor(untilNs / SECOND_NS) - first);
    // Seconds without events have no entry. In descending order they would come last, so a missing one counts as 0.
    return counts.sort((a, b) => b - a)[Math.floor(0.75 * length)] ?? 0;
  }
}
