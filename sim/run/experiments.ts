/** Reruns a failed scenario of services with one change, to test an explanation of its failure. */
import type { Change, Rerun } from "../explain/data/experiments.ts";
import type { RunResult } from "../scenario/outcome/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { DeploymentOptions } from "../scenario/services/config.ts";
import type { TestFailure } from "../scenario/services/result.ts";
import type { FaultConfig } from "../world/config.ts";

/** `positions` has, for the `fault` of each event, its position in the scenario. */
interface FaultOrigins {
  readonly positions: readonly number[];
}

export interface Laboratory extends FaultOrigins {
  /** Undefined if the run became too long. */
  run(scenario: Scenario): (FaultOrigins & { readonly result: RunResult }) | undefined;
}

type Range = readonly [number, number];

const shifted = ([from, until]: Range, ns: number): Range => [from + ns, until + ns];

function postponed(fault: FaultConfig, ns: number): FaultConfig {
  const { start } = fault;
  if (start.type === "at") return { ...fault, start: { ...start, at: shifted(start.at, ns) } };
  if (start.type === "every") return { ...fault, start: { ...start, between: shifted(start.between, ns) } };
  const between = start.between && ([start.between[0], start.between[1] + ns] as const);
  return { ...fault, start: { ...start, after: shifted(start.after, ns), between } };
}

/** `check` and the end wait as long as the change delays anything. */
function changed(scenario: Scenario, change: Change, positions: readonly number[]): Scenario {
  const { world } = scenario;
  const { delayNs, hold } = change;
  const has = (faults: readonly number[] = [], position = -1): boolean =>
    faults.some((fault) => positions[fault] === position);
  const faults = world.faults.map((fault, at) => {
    if (has(change.lossless, at)) return { ...fault, params: { ...fault.params, lose: "nothing" } };
    return has(change.postponed, at) ? postponed(fault, delayNs) : fault;
  });
  const old = world.options as DeploymentOptions;
  const options = { ...old, checkFromNs: old.checkFromNs + delayNs, durationNs: old.durationNs + delayNs };
  return { ...scenario, world: { ...world, faults, options, hold, duration: world.duration + delayNs } };
}

export function rerunOf(scenario: Scenario, failure: Pick<TestFailure, "name" | "message">, lab: Laboratory): Rerun {
  return (change) => {
    const other = lab.run(changed(scenario, change, lab.positions));
    if (other === undefined) return "unknown";
    const { services, expectations } = other.result;
    const failures = services?.failures ?? [];
    if (failures.length > 0) return failures.some(({ message }) => message === failure.message) ? "same" : "other";
    // A pass shows nothing if the faults that were changed never came.
    const needed = [...(change.postponed ?? []), ...(change.lossless ?? [])].map((fault) => lab.positions[fault]);
    const hasFaults = needed.length === 0 || needed.some((position) => other.positions.includes(position as number));
    const isDecided = expectations.every(({ name, verdict }) => name !== failure.name || verdict === "pass");
    return hasFaults && isDecided ? "passed" : "unknown";
  };
}
