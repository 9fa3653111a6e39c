/**
 * Extra runs of a hunt, for timers that are longer than the usual faults. A 60 s lease never expires in a 2 s
 * partition, so the code behind it would go untested. Each search looks at the timers that the seed's own run set:
 *
 * - `slowStart` repeats the seed with longer times, if the protocol serves clients only after a long timer;
 * - `failover` takes away the primary of a preset (a model of a real system) for longer than a failover takes;
 * - `longFaults` makes a fault outlast a long timer, and then the timers that its expiry starts.
 *
 * Each is a row of `table.ts`. It gets the seed's outcome so far (`soFar`), and returns that with its own runs
 * merged in (`fold`). `watched` has the scenario of the seed's own run, and the timers that it set and fired. A
 * *timescale* is the unit of a generated run's times, and `scaledToMs` replaces the usual one. `Forms` generates a
 * scenario in its quick form, with shorter deadlines, or in full.
 */
import type { ProtocolTimer } from "../../explain/remarks/checks.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { forLongOutage } from "../checks/plan.ts";
import { LongRuns } from "../long-faults/choice.ts";
import { failoverRun } from "../long-faults/failover.ts";
import { fixedTiming, ifAllowed, regenerated, type WatchedJob } from "../long-faults/scenarios.ts";
import { slowStartOf } from "../long-faults/slow-start.ts";
import type { Watched } from "../long-faults/timers.ts";
import type { Generation } from "../swarm/generate.ts";
import { attempt, type Forms } from "./attempt.ts";
import { fold, replacedBy } from "./fold.ts";
import { breaksLinks } from "./generated.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";
import { excludes } from "../../scenario/contract/assumptions.ts";

type WatchedRuns = SeedRuns & WatchedJob;

/** A run is aborted at so many times its estimated events. */
const MAX_OVERRUN = 4;
/** The most timers that one outage lets expire, each of which starts the next. */
const MAX_CHAIN = 3;
/** With more background events than this per node and timescale, a run consists mostly of heartbeats. */
const MOSTLY_IDLE = 300;

const isExcluded = ({ scenario }: Watched): boolean => excludes(scenario.protocol, "longFaults");

/** A search that needs the seed's timers. `swarm.without` can turn it off, unless `isNeeded` is true. */
const longSearch = (
  search: (runs: WatchedRuns, soFar: Searched) => Searched,
  isNeeded?: (soFar: Searched) => boolean,
): Search => ({
  applies: ({ plan }) => plan.longFaults !== undefined && fixedTiming(plan) === undefined,
  run(runs, soFar) {
    const { watched } = soFar;
    if (watched === undefined) return soFar;
    if (isExcluded(watched) && !isNeeded?.(soFar)) return soFar;
    return search({ ...runs, watched }, soFar);
  },
});

/** Runs a scenario with long faults. `events` is its estimated cost. */
const attemptLong = (runs: WatchedRuns, forms: Forms, events = Infinity): Searched | undefined =>
  attempt(runs.under(forLongOutage(runs.plan, runs.watched.scenario)), forms, { mostEvents: MAX_OVERRUN * events });

const foldLong = (soFar: Searched, run: Searched | undefined, longFault: ProtocolTimer): Searched =>
  fold(soFar, run, { name: "longFaults", cause: { longFault }, sharesTimers: true });

/** Repeats the seed's runs on the timescale at which the protocol serves. */
export const slowStart = longSearch(withSlowStart, ({ kind }) => kind !== "pass");

function withSlowStart(runs: WatchedRuns, soFar: Searched): Searched {
  const start = slowStartOf(runs, runs.means.guard);
  if (start === undefined) return soFar;
  const runScaled = (change: Partial<Generation>): Searched | undefined => {
    const forms: Forms = (isQuick) => regenerated(runs, { ...start, ...change }, isQuick);
    return attemptLong(runs, soFar.kind === "pass" ? (isQuick) => ifAllowed(forms(isQuick)) : forms);
  };

  // The report attributes these runs to the timer that is closest to the new timescale.
  const distance = ({ delayNs }: ProtocolTimer): number => Math.abs(delayNs / NS_PER_MS - start.scaledToMs!);
  const timer = runs.watched.timers.toSorted((a, b) => distance(a) - distance(b))[0]!;
  // Clearing `watched` makes the later searches of this file skip the seed.
  const foldAsLast = (base: Searched, last: Searched) => ({ ...foldLong(base, last, timer), watched: undefined });

  const run = runScaled({});
  if (run === undefined) return soFar;
  if (run.kind === "fail" && soFar.kind !== "pass") return run;
  if (run.kind !== "pass") return foldAsLast(soFar, run);

  // The scaled run passed, so it becomes the seed's own run.
  const base = { ...replacedBy(soFar, run), scaledToMs: start.scaledToMs, slowStart: start };
  const brokenLinksRun = !runs.job.recorded && breaksLinks(runs) ? runScaled({ additional: "brokenLinks" }) : undefined;
  return brokenLinksRun === undefined ? base : foldAsLast(base, brokenLinksRun);
}

export const failover = longSearch((runs, soFar) => {
  const longRun = soFar.slowStart ? undefined : failoverRun(runs, soFar.events);
  return longRun === undefined
    ? soFar
    : foldLong(soFar, attemptLong(runs, longRun.scenario, longRun.events), longRun.timer);
});

export const longFaults = longSearch((runs, soFar) => {
  const scaledToMs = soFar.slowStart ? undefined : idleTimescaleMs(runs.watched);
  const longRuns = new LongRuns(runs, soFar.events, soFar.slowStart);

  let outcome = scaledToMs === undefined ? soFar : { ...soFar, scaledToMs };
  let longRun = longRuns.first();
  for (let count = 0; longRun !== undefined && count < MAX_CHAIN; count += 1) {
    const run = attemptLong(runs, longRun.scenario, longRun.events);
    if (run === undefined) break;
    const started = run.watched && run.kind === "pass" ? longRuns.startedBy(longRun, run.watched) : [];
    outcome = foldLong(outcome, { ...run, timers: [...(run.timers ?? []), ...started] }, longRun.timer);
    longRun = longRuns.after(longRun, started);
  }
  return outcome;
});

/** The run's timescale, if the run consists mostly of heartbeats. */
function idleTimescaleMs({ scenario: { generated, world }, backgroundEvents }: Watched): number | undefined {
  if (!generated?.allowsLongFaults) return undefined;
  const timescales = world.duration / NS_PER_MS / generated.timescaleMs;
  return backgroundEvents > MOSTLY_IDLE * world.nodes.length * timescales ? generated.timescaleMs : undefined;
}
