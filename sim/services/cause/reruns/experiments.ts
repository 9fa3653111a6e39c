/**
 * Reruns a failed scenario of services with one `Change`, to test an explanation of its failure. A change names
 * faults by the numbers that the run gave them. `schedules.positions` maps those to their positions in the
 * scenario's `faults`.
 */
import { rerun, type Run } from "../../../run/run.ts";
import type { Change, Rerun } from "../data/experiments.ts";
import { DataRecorder } from "../data/recorder.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { outsiders } from "../../../world/endpoints.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { lengthenedBy, type DeploymentOptions } from "../../../scenario/services/config.ts";
import type { TestFailure } from "../../../result/services.ts";
import type { FaultConfig } from "../../../world/config.ts";
import { EXPLAINING } from "../../../run/snapshots.ts";
import { advanceToEnd, withoutFaults } from "../../../run/rerun.ts";
import { OBSERVERS } from "../../../observe/index.ts";

/** A rerun is abandoned after four times the original's events, plus this many steps. */
const EXTRA_STEPS = 100_000;

type Range = readonly [number, number];

const shifted = ([from, until]: Range, ns: number): Range => [from + ns, until + ns];

/**
 * The same fault, `ns` later. One that waits for a trigger follows it by `ns` more, and its window ends as much
 * later.
 */
function postponed(fault: FaultConfig, ns: number): FaultConfig {
  const { start } = fault;
  if (start.type === "at") return { ...fault, start: { ...start, at: shifted(start.at, ns) } };
  if (start.type === "every") return { ...fault, start: { ...start, between: shifted(start.between, ns) } };
  const between = start.between && ([start.between[0], start.between[1] + ns] as const);
  return { ...fault, start: { ...start, after: shifted(start.after, ns), between } };
}

/** The same fault on one node, at a fixed time. */
function advanced(fault: FaultConfig, node: string, atNs: number): FaultConfig {
  const params = { ...fault.params, value: { type: "node", node }, amid: undefined };
  return { ...fault, params, start: { type: "at", at: [atNs, atNs] } };
}

/**
 * The scenario with the change. `check` and the end come later by the change's delay, and the end by `extraNs` more.
 */
function changedScenario(
  { scenario, world: { schedules, postponement } }: Run,
  change: Change,
  extraNs: number,
): Scenario {
  if (change.isFaultFree) return withoutFaults(scenario);

  const { positions } = schedules;
  const { world } = scenario;
  const { delayNs, hold } = change;
  const includes = (faults: readonly number[] = [], position = -1): boolean =>
    faults.some((fault) => positions[fault] === position);

  const faults = world.faults.map((fault, index) => {
    if (includes(change.lossless, index)) return { ...fault, params: { ...fault.params, lose: "nothing" } };
    if (change.advanced !== undefined && includes([change.advanced.fault], index)) {
      // `atNs` is a time of the run. The scenario's times do not include the postponement.
      return advanced(fault, change.advanced.node, Math.max(0, change.advanced.atNs - postponement.delayNs));
    }
    return includes(change.postponed, index) ? postponed(fault, delayNs) : fault;
  });

  const old = world.options as unknown as DeploymentOptions;
  const addedNs = delayNs + extraNs;
  const options = { ...lengthenedBy(old, addedNs), checkFromNs: old.checkFromNs + delayNs };
  return { ...scenario, world: { ...world, faults, options, withheld: hold, duration: world.duration + addedNs } };
}

/** A function that reruns `original` with a change, and compares the outcome with `failure`. */
export function rerunOf(failure: Pick<TestFailure, "name" | "message">, original: Run): Rerun {
  // Time that is added to the end of each rerun. Once one has needed it, all later ones get it.
  let extraNs = 0;
  const { positions } = original.world.schedules;
  const attempt: Rerun = (change) => {
    const { world } = original.scenario;
    let recorder: DataRecorder | undefined;
    const sinks = change.onRecorded && [
      { takesAnnotations: false, event: (event: TraceEvent) => recorder?.event(event) },
    ];
    const options = { isSearching: true, programs: EXPLAINING, ...(sinks && { sinks }) };
    const { result, seen: rerunPositions } = rerun(
      changedScenario(original, change, extraNs),
      OBSERVERS,
      options,
      (run) => {
        // A run that diverges from its snapshot starts again.
        recorder = sinks && new DataRecorder({ nodes: world.nodes, clients: outsiders(world) });
        return advanceToEnd(run, EXTRA_STEPS + 4 * original.events) ? undefined : run.world.schedules.positions;
      },
    );
    if (rerunPositions === undefined) return "unknown";

    if (recorder !== undefined) change.onRecorded?.(recorder.finish());
    const failures = result.services?.failures ?? [];
    if (failures.length > 0) return failures.some(({ message }) => message === failure.message) ? "same" : "other";

    // A pass shows nothing if the faults that were changed never came.
    const needed = [...(change.postponed ?? []), ...(change.lossless ?? [])].map((fault) => positions[fault]);
    const hasFaults = needed.length === 0 || needed.some((position) => rerunPositions.includes(position as number));
    const hasPassed = result.expectations.every(({ name, verdict }) => name !== failure.name || verdict === "pass");
    if (hasPassed) return hasFaults ? "passed" : "unknown";
    if (extraNs > 0 || change.isFaultFree) return "unknown";

    // The rerun neither passed nor failed. A shrunk run ends just after its failure, and a passing test may need
    // longer, so try again with more time.
    extraNs = original.scenario.world.duration;
    return attempt(change);
  };
  return attempt;
}
