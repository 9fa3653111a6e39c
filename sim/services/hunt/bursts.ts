/**
 * Runs of a store's hunt with one fault, and a dense burst of operations around it.
 *
 *     burst ──▶ fault ──▶ burst, while the cluster recovers
 *
 * Some bugs last for milliseconds, such as a new leader that serves reads before it has applied its log. The usual
 * workload of a few operations a second misses those. The first burst leaves writes that are acknowledged, but not yet
 * applied everywhere. The second reads their keys at the moment when the cluster serves again.
 *
 * A burst is a `load` fault, so a failure's file has it, and shrinking treats it like any other. It may overload a
 * correct store, so the run keeps only the checks that no delay can fail.
 */
import type { Fields } from "../../campaign/swarm/data.ts";
import { isEventual } from "../../check/eventual.ts";
import { filterEntries } from "../../data/records.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { DEFECTS } from "../../scenario/services/config.ts";
import { oneOrList, timed, type Stage } from "./stage.ts";

export interface BurstPlan {
  /** The instances that serve the operations. */
  readonly instances: readonly string[];
  /** How long the cluster took from its first boot until it served. A recovery is assumed to take about as long. */
  readonly startupMs: number;
  /** The most operations that one run adds. */
  readonly operations: number;
  /** The `expect` of these runs. */
  readonly expect: Fields;
}

/** The user's `workload` and `expect`, as written. */
export interface WrittenLoad {
  readonly workload?: Fields | null;
  readonly expect?: Fields | null;
}

/** A request that is a command starts a process, which costs about ten times as much. */
const MAX_OPERATIONS = { requests: 600, commands: 100 };
const MAX_OPERATIONS_PER_MS = 0.5;
const MIX = { read: 9, write: 1 };
/** The burst before the fault has this share of the operations, and of the time. */
const LEAD_SHARE = 0.1;
/** A recovery, as a multiple of the startup. A failover first has to detect that the leader is gone. */
const RECOVERY_FACTORS = { restart: [1, 1.5], failover: [1, 3] } as const;
const RESTART_MS = 20;
/** A burst has to outlast the restart, even if the store starts at once. */
const MIN_STARTUP_MS = 10 * RESTART_MS;

/** These keys of `workload` say how to reach the store. Any other key states a load. */
const CLIENT_KEYS = ["service", "retry", "timeout"];

const hasDeadline = (level: string): boolean => isEventual(level) || level.startsWith("boundedStaleness");

/** The user's expectations that a slow store still meets. */
function untimedChecks({ expect }: Scenario, written: WrittenLoad): Fields {
  const expectedLevels = expect.flatMap((expected) => (expected.type === "consistency" ? expected.level : []));
  const levels = expectedLevels.filter((level) => !hasDeadline(level));
  if (levels.length === 0) return {};

  const names = [...levels, "invariants", DEFECTS];
  return filterEntries(written.expect ?? {}, (name) => names.includes(name));
}

/** Whether the scenario is a store whose reads are checked, and whose workload is left to the hunt. */
export function takesBursts(scenario: Scenario, written: WrittenLoad): boolean {
  const isStore = scenario.deployment?.cluster?.client?.probes === true;
  const statesLoad = Object.keys(written.workload ?? {}).some((key) => !CLIENT_KEYS.includes(key));
  return isStore && !statesLoad && Object.keys(untimedChecks(scenario, written)).length > 0;
}

export function burstPlan(scenario: Scenario, written: WrittenLoad, startupNs: number): BurstPlan {
  const { cluster, requests } = scenario.deployment ?? {};
  return {
    instances: cluster?.instances ?? [],
    startupMs: Math.max(MIN_STARTUP_MS, Math.ceil(startupNs / NS_PER_MS)),
    operations: requests?.commands === undefined ? MAX_OPERATIONS.requests : MAX_OPERATIONS.commands,
    expect: untimedChecks(scenario, written),
  };
}

/** A fault that the cluster must recover from: all instances restart, or one is away until it has been replaced. */
interface Outage {
  readonly recovery: keyof typeof RECOVERY_FACTORS;
  readonly fault: Fields;
}

function chooseOutage({ dice, mortal, hasLeader }: Stage, { instances }: BurstPlan): Outage {
  const mayRestart = instances.every((instance) => mortal.includes(instance));
  const isAlone = instances.length === 1;
  if (mayRestart && (isAlone || dice.chance(0.5))) {
    return { recovery: "restart", fault: { [dice.pick(["kill", "crash"])]: oneOrList(instances) } };
  }

  const kinds = ["pause", ...(isAlone ? [] : ["isolate"]), ...(mayRestart ? ["kill"] : [])];
  return { recovery: "failover", fault: { [dice.pick(kinds)]: hasLeader ? "leader" : dice.pick(instances) } };
}

/** The fault and its two bursts. */
export function burstFaults(stage: Stage, plan: BurstPlan): Fields[] {
  const { dice, from, until } = stage;
  const { recovery, fault } = chooseOutage(stage, plan);

  // The second burst lasts a little longer than the recovery, so it also meets an old leader that returns.
  const [least, most] = RECOVERY_FACTORS[recovery];
  const longestMs = (until - from) / (1 + 2 * LEAD_SHARE);
  const recoveryMs = Math.min(longestMs, plan.startupMs * dice.between(least, most));
  const leadMs = LEAD_SHARE * recoveryMs;
  const start = dice.between(from + leadMs, until - recoveryMs - leadMs);

  const operationsPerMs = Math.min(MAX_OPERATIONS_PER_MS, plan.operations / (recoveryMs + 2 * leadMs));
  const burst = (at: number, lengthMs: number): Fields[] => {
    const operations = Math.max(1, Math.floor(operationsPerMs * lengthMs));
    return timed(stage, at, lengthMs, { load: oneOrList(plan.instances), operations });
  };

  return [
    ...burst(start - leadMs, leadMs),
    ...timed(stage, start, recovery === "restart" ? RESTART_MS : recoveryMs, fault),
    ...burst(start, recoveryMs + leadMs),
  ];
}

/** What else differs in a run with bursts. */
export const burstOverrides = ({ expect }: BurstPlan): Override[] => [
  { path: "workload.operations", value: JSON.stringify(MIX) },
  { path: "expect", value: JSON.stringify(expect) },
];
