/**
 * The *situation* that a written scenario describes: its script, and its faults with fixed times. Aimed walks go on from
 * its end, or from just before one of its last steps. They keep its seed and its settings, so they reach the state that
 * its author saw.
 */
import { ms } from "../../kernel/time.ts";
import { keysDroppedBy } from "../../scenario/derived.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { startOf, timeOf } from "../shrink/data.ts";
import { omit, type Fields, type SwarmData } from "../swarm/data.ts";
import { faultsEndMs } from "../swarm/swarm-run.ts";
import { WORKLOAD_TIMES } from "./actions.ts";

export interface Situation {
  /** The scenario without its faults, its times and its checks. */
  readonly settings: SwarmData;
  readonly seed: number;
  readonly faults: readonly Fields[];
  readonly script: readonly Fields[];
  readonly keys: readonly string[];
  /** When a walk begins to act. */
  readonly untilNs: number;
}

/** How many of the last starts of operations and faults a walk precedes. */
const STEPS_BACK = [0, 0, 0, 1, 2, 3];

const ownFaultsIn = ({ faults = [] }: SwarmData): Fields[] => faults.filter((fault) => !("random" in fault));

/** Whether the scenario has a script, and no fault that may occur at any time. */
export function describesSituation(written: SwarmData): boolean {
  const hasFixedTime = (fault: Fields): boolean => timeOf(fault["at"]) !== undefined && !("every" in fault);
  return written.workload?.["script"] !== undefined && ownFaultsIn(written).every(hasFixedTime);
}

export function situationOf(written: SwarmData, { world: { workload } }: Scenario): Situation | undefined {
  if (!describesSituation(written)) return undefined;

  const faults = ownFaultsIn(written);
  const script = written.workload!["script"] as readonly Fields[];
  const clients = written.workload?.["clients"] ?? workload.clients;
  return {
    settings: {
      ...omit(written, ["faults", "duration", "expect", ...keysDroppedBy("varied")]),
      workload: { ...omit(written.workload ?? {}, WORKLOAD_TIMES), clients },
    },
    seed: Number(written["seed"] ?? 1),
    faults,
    script,
    keys: [...new Set(workload.script?.flatMap(({ key }) => key || []))],
    untilNs: Math.max(ms(faultsEndMs({ faults })), ...script.map(startOf)),
  };
}

/** The situation, or one that ends before its last few steps. Its faults all stay, and a walk acts around them. */
export function randomPrefix(situation: Situation, dice: Dice): Situation {
  const { faults, script } = situation;
  const startsNs = [...faults, ...script].map(startOf).sort((a, b) => b - a);
  const untilNs = [situation.untilNs, ...startsNs][dice.pick(STEPS_BACK)] ?? 0;
  return { ...situation, untilNs, script: script.filter((item) => startOf(item) <= untilNs) };
}

/** From the start of the first fault to the end of the last. A walk's outages may continue those. */
export const faultSpanNs = ({ faults }: Situation): number =>
  faults.length === 0 ? 0 : ms(faultsEndMs({ faults })) - Math.min(...faults.map(startOf));
