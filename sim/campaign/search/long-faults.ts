/** The searches whose faults are sized to a long timer of the seed's own run. */
import type { ProtocolTimer } from "../../explain/remarks/checks.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { forLongOutage } from "../checks/plan.ts";
import { LongRuns } from "../long-faults/choice.ts";
import { failoverRun } from "../long-faults/failover.ts";
import { fixedTiming, ifAllowed, regenerated, type WatchedJob } from "../long-faults/scenarios.ts";
import { slowStartOf } from "../long-faults/slow-start.ts";
import { assumedLimitNs, type Watched } from "../long-faults/timers.ts";
import type { Generation } from "../swarm/generate.ts";
import { attempt, type Forms } from "./attempt.ts";
import { fold, replacedBy } from "./fold.ts";
import { breaksLinks } from "./generated.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";
import type { Fields } from "../swarm/data.ts";
import { LONGEST_HEARTBEAT_MS, MAX_DELAY_RATIO } from "../swarm/timescale.ts";
import { hasOwnTiming } from "../timing/durations.ts";

type WatchedRuns = SeedRuns & WatchedJob;

/** A run is aborted at so many times its estimated events. */
const MAX_OVERRUN = 4;
/** The most timers that one outage lets expire, each of which starts the next. */
const MAX_CHAIN = 3;
/** Background events of one node in one timescale, above which a run consists mostly of heartbeats. */
const MOSTLY_IDLE = 300;

const isExcluded = ({ scenario }: Watched): boolean =>
  scenario.protocol.swarm?.without?.includes("longFaults") === true;

/** `isNeeded` overrides `swarm.without`. */
const longSearch = (
  search: (runs: WatchedRuns, own: Searched) => Searched,
  isNeeded?: (own: Searched) => boolean,
): Search => ({
  applies: ({ plan }) => plan.longFaults !== undefined && fixedTiming(plan) === undefined,
  run(runs, own) {
    const { watched } = own;
    if (watched === undefined || (isExcluded(watched) && !isNeeded?.(own))) return own;
    return search({ ...runs, watched }, own);
  },
});

const attemptLong = (runs: WatchedRuns, forms: Forms, events = Infinity): Searched | undefined =>
  attempt(runs.under(forLongOutage(runs.plan, runs.watched.scenario)), forms, { mostEvents: MAX_OVERRUN * events });

/** An earlier release may have recorded a violation under long faults as a warning, and that verdict stays. */
const foldLong = ({ job }: SeedRuns, own: Searched, run: Searched | undefined, longFault: ProtocolTimer): Searched =>
  fold(own, run, {
    name: "longFaults",
    cause: { longFault },
    isAdvisory: job.recorded === "pass",
    sharesTimers: true,
  });

/** Repeats the seed's runs on the timescale at which the protocol serves. */
export const slowStart = longSearch(withSlowStart, ({ kind }) => kind !== "pass");

function withSlowStart(runs: WatchedRuns, own: Searched): Searched {
  const start = slowStartOf(runs, runs.means.guard);
  if (start === undefined) return own;
  const scaled = (change: Partial<Generation>): Searched | undefined => {
    const forms: Forms = (isQuick) => regenerated(runs, { ...start, ...change }, isQuick);
    return attemptLong(runs, own.kind === "pass" ? (isQuick) => ifAllowed(forms(isQuick)) : forms);
  };
  const distance = ({ delayNs }: ProtocolTimer): number => Math.abs(delayNs / NS_PER_MS - start.scaledToMs!);
  const timer = runs.watched.timers.toSorted((one, other) => distance(one) - distance(other))[0]!;
  // Without `watched`, the seed has no further long faults.
  const asLast = (base: Searched, last: Searched) => ({ ...foldLong(runs, base, last, timer), watched: undefined });
  const run = scaled({});
  if (run === undefined) return own;
  if (run.kind === "fail" && own.kind !== "pass") return run;
  if (run.kind !== "pass") return asLast(own, run);
  const base = { ...replacedBy(own, run), scaledToMs: start.scaledToMs, slowStart: start };
  const broken = !runs.job.recorded && breaksLinks(runs) ? scaled({ additional: "brokenLinks" }) : undefined;
  return broken === undefined ? base : asLast(base, broken);
}

export const failover = longSearch((runs, own) => {
  const long = own.slowStart ? undefined : failoverRun(runs, own.events);
  return long === undefined ? own : foldLong(runs, own, attemptLong(runs, long.scenario, long.events), long.timer);
});

export const longFaults = longSearch((runs, own) => {
  const scaledToMs = own.slowStart ? undefined : idleTimescaleMs(runs.watched);
  const choice = new LongRuns(runs, own.events, own.slowStart);
  let all = scaledToMs === undefined ? own : { ...own, scaledToMs };
  let long = choice.first();
  for (let count = 0; long !== undefined && count < MAX_CHAIN; count += 1) {
    const run = attemptLong(runs, long.scenario, long.events);
    if (run === undefined) break;
    const started = run.watched && run.kind === "pass" ? choice.startedBy(long, run.watched) : [];
    all = foldLong(runs, all, { ...run, timers: [...(run.timers ?? []), ...started] }, long.timer);
    long = choice.after(long, started);
  }
  return all;
});

/** The run's timescale, if its other timers are far shorter. */
function idleTimescaleMs({ scenario: { generated, world }, backgroundEvents }: Watched): number | undefined {
  if (!generated?.allowsLongFaults) return undefined;
  const timescales = world.duration / NS_PER_MS / generated.timescaleMs;
  return backgroundEvents > MOSTLY_IDLE * world.nodes.length * timescales ? generated.timescaleMs : undefined;
}

/** Beyond the events of the seed's own run. A short timer that only faults start, such as a retry, could add far more. */
const OWN_SCALE_EVENTS = 2_500;

/** The usual timescale has a ceiling. A protocol whose periods are all above it has its seed again, at their scale. */
export const ownScale = longSearch((runs, own) => {
  const { protocol, world, generated } = runs.watched.scenario;
  if (generated === undefined || own.slowStart) return own;
  const timer = slowPeriodOf(runs.watched, generated.timescaleMs);
  if (timer === undefined || !hasOwnTiming(protocol)) return own;
  const limitMs = assumedLimitNs(protocol, (world.options ?? {}) as Fields, generated.timescaleMs) / NS_PER_MS;
  const forms: Forms = (isQuick) => {
    const scaled = ifAllowed(regenerated(runs, { scaledToMs: Math.ceil(timer.delayNs / NS_PER_MS) }, isQuick));
    return scaled && scaled.generated!.faultsUntilMs < limitMs ? scaled : undefined;
  };
  return foldLong(runs, own, attemptLong(runs, forms, OWN_SCALE_EVENTS + own.events), timer);
});

/** The longest timer near the shortest period. Undefined if that period is a heartbeat, or the timescale covers all. */
function slowPeriodOf({ scenario, timers, fired }: Watched, timescaleMs: number): ProtocolTimer | undefined {
  const isLong = ({ delayNs }: ProtocolTimer): boolean => delayNs > 2 * timescaleMs * NS_PER_MS;
  const repeats = ({ name, delayNs }: ProtocolTimer): boolean =>
    2 * (fired.get(name) ?? 0) * delayNs >= scenario.world.duration;
  const periods = timers.filter((one) => !one.isOption && (isLong(one) || repeats(one)));
  const shortestNs = Math.min(...periods.map(({ delayNs }) => delayNs));
  if (shortestNs <= LONGEST_HEARTBEAT_MS * NS_PER_MS) return undefined;
  const near = periods.filter((one) => isLong(one) && one.delayNs <= MAX_DELAY_RATIO * shortestNs);
  return near.toSorted((a, b) => b.delayNs - a.delayNs)[0];
}
