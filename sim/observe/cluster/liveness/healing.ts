/**
 * Only a recovery excuses a violation. If a guarantee's deadline does not bind at the end of a run, a copy continues
 * with sound links, disks and CPUs. If the cluster does not recover there, its faults were not the cause.
 */
import { seconds } from "../../../kernel/time.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import type { LiveMembers } from "../../../protocol.ts";
import type { Run } from "../../../run/run.ts";
import type { Applicability } from "../../../scenario/outcome/expectations.ts";
import { EVERYTHING } from "../../../world/faults/heal.ts";
import type { World } from "../../../world/world.ts";
import { canCopy, PATIENCE_NS } from "../../checks/rules/continuation.ts";
import { timeToLastTimerNs } from "../../checks/rules/pending-timers.ts";
import { clusterStateOf, type ClusterState } from "./cluster-state.ts";
import { lingersUntilNs } from "./lingering.ts";
import type { Periods } from "./periods.ts";
import { isOverloaded } from "./soundness.ts";

/** These faults remain in the copy, if the protocol declares the other nodes sufficient. */
export const CRASHES = ["crash", "kill", "stop"];
const OUTAGES = [...CRASHES, "pause", "isolate", "partition"];

/** A cluster that has been unsound has backlogs and long backoffs, so it gets this long, or so many deadlines. */
const LEAST_RECOVERY_NS = seconds(60);
const DEADLINES = 20;

export interface Healed {
  readonly world: World;
  /** The arguments of the `heal` faults that would do the same in the scenario. */
  readonly heals: readonly string[];
  readonly core: ClusterState["core"];
  /** How long the cluster gets to recover. */
  readonly patienceNs: number;
}

/** Whether a violation in this state needs a recovery to excuse it. */
export const needsRecovery = (applicability: Applicability): boolean =>
  applicability.type === "undeclared" || (applicability.type === "excused" && applicability.isDeclared !== true);

export function appliesIn(world: World, guarantee: LiveMembers["guarantee"]): ClusterState | undefined {
  const state = clusterStateOf(world, { guarantee, limitNs: Infinity, flawedLinks: [], hadCommand: true });
  return state.applicability.type === "applies" ? state : undefined;
}

/** Undefined if the run needs no such copy or has none, or if the guarantee would not apply there either. */
export function healedCopy(run: Run, periods: Periods, withinNs = 0, outages = OUTAGES): Healed | undefined {
  const { applicability, mayHideLoss } = periods.current!;
  const isDeclared = applicability.type === "excused" && applicability.isDeclared;
  if (isDeclared || !canCopy(run) || run.world.watch.violations.length > 0) return undefined;

  const world = withoutMachine(() => run.world.copy({ strict: run.world.isStrict }));
  const heals: string[] = [];
  function heal(value: string): void {
    const start = { type: "at", at: [world.now, world.now] } as const;
    withoutMachine(() => world.schedules.inject({ kind: "heal", start, params: { value }, text: `heal ${value}` }));
    heals.push(value);
  }

  const affectsClient = (kind: string): boolean =>
    world.schedules.struck(kind).some((endpoint) => world.isClient(endpoint));
  // After a command or a damaged disk, `staysLive` may overlook what only a missing node has.
  const remains = (kind: string): boolean => !mayHideLoss && outages.includes(kind) && !affectsClient(kind);
  for (const kind of new Set(run.faults.lasting)) if (!remains(kind)) heal(kind);
  heal("network");
  heal("disk");
  // A CPU that is only overloaded keeps its speed: the cluster must work off a backlog that it has caused.
  if (world.nodes.some(({ index }) => world.simulated(index).cpu.serviceNs > periods.limitNs)) heal("cpu");
  if (appliesIn(world, periods.guarantee) === undefined) heal(EVERYTHING);

  const state = appliesIn(world, periods.guarantee);
  return state && { world, heals, core: state.core, patienceNs: patienceNs(world, withinNs) };
}

function patienceNs(world: World, withinNs: number): number {
  // Working off a backlog causes further messages, so its length does not say how long that takes.
  if (world.nodes.some(({ index }) => isOverloaded(world, index, 0))) return PATIENCE_NS;

  const delayedNs = Math.max(lingersUntilNs(world, world.now) - world.now, timeToLastTimerNs(world) ?? 0);
  return Math.min(PATIENCE_NS, delayedNs + Math.max(LEAST_RECOVERY_NS, DEADLINES * withinNs));
}
