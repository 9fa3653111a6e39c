/**
 * Lengthens a scenario and its changed version alike, so that no check of the original runs out of time. For example, a
 * run of 10s has `converged: { within: 1s }`, and the change adds a crash from 9.2s to 10.2s. Both runs then last
 * 11.2s.
 */
import { settlingTimeOf } from "../../protocol/invariants/settling.ts";
import type { FaultConfig } from "../../world/config.ts";
import { InputError } from "../reading/diagnostics.ts";
import { ScenarioDocument } from "../reading/document.ts";
import type { Override } from "../reading/overrides.ts";
import type { Scenario } from "../scenario.ts";
import { formatDuration } from "../values/quantities.ts";
import { READING } from "../workload/workload.ts";
import { limitsOnOriginalWorkload } from "./original-limits.ts";

/** Loads a scenario, with these further settings. */
type LoadWith = (settings: readonly Override[]) => Scenario;

interface RunTimes {
  /** When the workload ends. */
  readonly untilNs: number;
  readonly durationNs: number;
}

/** A scenario that the loader rejects with this much more time has another error. */
const MOST_ADDED_NS = 24 * 3600e9;

/**
 * The times of both runs, or undefined if the changed scenario needs no more time than the original did and has.
 * `checked` names the guarantees that the original run checked. The others get no time, because they would have nothing
 * to be compared with.
 */
export function timeForChecks(original: Scenario, checked: readonly string[], load: LoadWith): RunTimes | undefined {
  const { duration, workload } = original.world;
  const before = timesNeeded(original, original, checked);
  const after = timesNeeded(loadWithAmpleTime(original, load), original, checked);

  const needsWorkload = after.untilNs > before.untilNs;
  const needsDuration = after.durationNs > Math.max(before.durationNs, duration);
  if (!needsWorkload && !needsDuration) return undefined;

  return { untilNs: needsWorkload ? after.untilNs : workload.until, durationNs: Math.max(after.durationNs, duration) };
}

/** Loads the original scenario or a changed one with these times. */
export function lengthened(original: Scenario, times: RunTimes, load: LoadWith): Scenario {
  const settings = settingsFor(times, original);
  const longer = load(settings);
  const hasMoreOperations = longer.world.workload.until > original.world.workload.until;
  return hasMoreOperations ? load([...settings, ...limitsOnOriginalWorkload(longer, original)]) : longer;
}

/**
 * The result is never run: it only shows the change's faults and deadlines. Time is added in doubling steps, because
 * far too much of it would exceed the limit on operations.
 */
function loadWithAmpleTime(original: Scenario, load: LoadWith): Scenario {
  const { duration } = original.world;
  let firstError: InputError | undefined;
  for (let addedNs = 0; addedNs <= Math.max(duration, MOST_ADDED_NS); addedNs = 2 * addedNs || duration) {
    const times = { untilNs: duration + addedNs, durationNs: duration + 2 * addedNs };
    try {
      return load(addedNs === 0 ? [] : settingsFor(times, original));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      firstError ??= error;
    }
  }
  throw firstError;
}

function timesNeeded(scenario: Scenario, original: Scenario, checked: readonly string[]): RunTimes {
  const { protocol, world, expect, promised = [] } = scenario;
  const guarantees = promised.map(({ expectation }) => expectation).filter(({ type }) => checked.includes(type));
  const deadlineOf = (type: "converged" | "progress"): number | undefined => {
    const check = [...expect, ...guarantees].find((candidate) => candidate.type === type);
    return check && "within" in check ? check.within : undefined;
  };

  const addedFaults = world.faults.slice(original.world.faults.length);
  const faultsEndNs = Math.max(faultsEndOf(original), ...addedFaults.map(endOf));
  const progressNs = deadlineOf("progress");
  const untilNs = Math.max(original.world.workload.until, progressNs === undefined ? 0 : faultsEndNs + progressNs);

  const quietNs = Math.max(deadlineOf("converged") ?? 0, settlingTimeOf(protocol, world.options), readsNeed(original));
  // A fault may outlast the run, if no check needs a quiet time.
  return { untilNs, durationNs: quietNs === 0 ? untilNs : Math.max(untilNs, faultsEndNs) + quietNs };
}

/** The start of a fault that has no end, and 0 if only the run decides when it starts. */
const endOf = ({ start, lasts }: FaultConfig): number => (start.type === "at" ? start.at[1] + (lasts?.[1] ?? 0) : 0);

const faultsEndOf = ({ world }: Scenario): number =>
  Math.max(0, ...world.faults.map(endOf).filter((endNs) => endNs <= world.duration));

/** The time that the final reads need after the workload and the faults. */
function readsNeed(scenario: Scenario): number {
  const { final, until } = scenario.world.workload;
  if (final === undefined || final.isAfterRun) return 0;
  return final.at - Math.max(until, faultsEndOf(scenario)) + READING;
}

/** A default `until` would move with the duration, and the runs would then diverge before the change. */
function settingsFor({ untilNs, durationNs }: RunTimes, { source, world: { workload } }: Scenario): Override[] {
  const duration = { path: "duration", value: formatDuration(durationNs) };
  const isStated = new ScenarioDocument(source, "-").yaml.hasIn(["workload", "until"]);
  const keepsUntil = untilNs === workload.until && (isStated || workload.script !== undefined);
  if (keepsUntil || workload.clients === 0) return [duration];
  return [duration, { path: "workload.until", value: formatDuration(untilNs) }];
}
