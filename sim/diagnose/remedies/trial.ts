/** Runs the scenario once more, to see whether it has the same failure. */
import { metricValue } from "../../metrics/result-key.ts";
import { formatCount } from "../../text/units.ts";
import type { RunOutcome } from "../../run/run.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { askingFor, remainsIn, type Remains, type Trouble } from "../../campaign/hunt/trouble.ts";
import { shiftOf, shiftText } from "./shifted.ts";
import type { Rerunnable } from "../rerunnable.ts";
import type { RunOptions } from "../../run/options.ts";
import type { ListedFault } from "../../scenario/cluster/fault-list.ts";

/** What all trials of a post-mortem share. */
export interface Trials {
  readonly trouble: Trouble;
  /** The run that is explained. */
  readonly before: RunResult;
  readonly faults: readonly ListedFault[];
  readonly loaded: Rerunnable;
  /** Called before each trial. */
  readonly onRun?: () => void;
  /** Called when a change has been run with the explained run's seed, and again when its other seeds have decided. */
  readonly onTried?: ((tried: TriedChange) => void) | undefined;
}

export interface TriedChange {
  readonly what: string;
  readonly outcome: Effect["outcome"] | "unconfirmed";
  readonly outageRatio?: number;
  readonly seeds: number;
}

/** `shifted`: the failed count fell, and other harm rose as much. */
export type Effect = (Remains | { readonly outcome: "shifted"; readonly detail: string }) & {
  readonly outageRatio?: number;
};

export async function tryWith(scenario: Scenario, trials: Trials): Promise<Remains | "interrupted"> {
  const outcome = await outcomeOf(scenario, trials);
  return outcome.result.interrupted === true ? "interrupted" : remainsIn(outcome, trials.trouble, trials.before);
}

/** For a change with the explained run's seed, whose counts can be compared with that run's. */
export async function tryRemedy(
  { what, scenario }: { readonly what: string; readonly scenario: Scenario },
  trials: Trials,
): Promise<Effect | "interrupted"> {
  const outcome = await outcomeOf(scenario, trials);
  if (outcome.result.interrupted === true) return "interrupted";

  const effect = effectIn(outcome, scenario, trials);
  trials.onTried?.({ ...effect, what, seeds: 1 });
  return effect;
}

function effectIn(outcome: RunOutcome, scenario: Scenario, trials: Trials): Effect {
  const { trouble, before } = trials;
  const remains = remainsIn(outcome, trouble, before);
  if (trouble.kind === "wait" && remains.outcome !== "unknown" && outageNs(before) > 0) {
    const outageRatio = outageNs(outcome.result) / outageNs(before);
    return { ...remains, outageRatio, ...(outcome.result.outages?.length === 0 && { detail: "no outage" }) };
  }
  if (remains.outcome === "remains") return reductionIn(outcome.result, trials, remains.detail) ?? remains;
  const shift = remains.outcome === "gone" && shiftOf(trouble.name, scenario.protocol, before, outcome.result);
  return shift ? { outcome: "shifted", detail: shiftText(shift) } : remains;
}

/** A change that leaves the check failing still helps, if it at least halves the failed metric or the lost writes. */
function reductionIn(after: RunResult, { trouble, before }: Trials, detail: string): Remains | undefined {
  const limit = before.expectations.find(({ name }) => name === trouble.name)?.limit;
  const was = metricValue(before.metrics, trouble.name) ?? 0;
  const now = metricValue(after.metrics, trouble.name) ?? Infinity;
  const isTooHigh = limit !== undefined && was > limit.value && now >= limit.value;
  const isExact = after.lowerBounds?.[trouble.name] === undefined;
  if (isTooHigh && isExact && 2 * now <= was) return { outcome: "less", detail };

  const lostBefore = before.metrics["writes.lost"] ?? 0;
  const lost = after.metrics["writes.lost"] ?? Infinity;
  // Any change shifts a run's timing, so one loss in place of three shows nothing.
  const isClear = lostBefore - lost > 2 * Math.sqrt(lostBefore + lost);
  if (!isClear || 2 * lost > lostBefore) return undefined;
  const losses = `the lost writes fall from ${formatCount(lostBefore)} to ${formatCount(lost)}`;
  return { outcome: "less", detail: `${detail.replace(/\.$/, "")}, but ${losses}` };
}

const outageNs = ({ metrics }: RunResult): number =>
  Math.max(metrics["unavailable.longestNs"] ?? 0, metrics["unavailable.totalNs"] ?? 0);

export function outcomeOf(scenario: Scenario, trials: Trials, options: Partial<RunOptions> = {}): Promise<RunOutcome> {
  const { trouble, loaded, onRun } = trials;
  onRun?.();
  const asked = askingFor(trouble, scenario);
  return loaded.simulate(asked.scenario, { ...asked.options, ...options });
}
