/**
 * Hunts in a cluster of services with the fault patterns of `hunt PROTOCOL`, slowed down to a real system's
 * timeouts. Each run picks a timescale, generates patterns in a window that is scaled down by it, and scales their
 * times up again. A fault that a real process cannot have is adapted or left out.
 *
 * The `random` item is the entry of `faults` with which a hunt asks for random faults. A `reliable` service may not
 * lose its memory. `clusterPlan` is called once for a hunt, and `clusterFaults` for each seed.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { drawable } from "../../scenario/random/kinds.ts";
import type { Scene } from "../../scenario/random/victims.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ELECTED } from "../../scenario/services/config.ts";
import { clusterKinds, namesOf, sparesReliable, stopsClock } from "../../scenario/services/random.ts";
import { isFields, omit, scaleTimes, type Fields } from "../../campaign/swarm/data.ts";
import { PATTERNS } from "../../campaign/swarm/faults/choose-patterns.ts";
import { anyTarget, fault, type Pattern, type Stage } from "../../campaign/swarm/faults/patterns.ts";
import { DEFAULT_TIMESCALE_MS } from "../../campaign/swarm/timescale.ts";
import { deadlineIn } from "../../scenario/outcome/deadlines.ts";

export interface ClusterPlan {
  readonly instances: readonly string[];
  readonly hasLeader: boolean;
  /** Whether the scenario has other nodes, which `all` and `majority` would count. */
  readonly hasOthers: boolean;
  readonly hasReliable?: boolean;
  readonly clients: number;
  /** The kinds of fault that the cluster's service can have. */
  readonly kinds: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
  /** The position of the `random` item that the hunt has added to `faults`. */
  readonly position: number;
}

const probabilities = {
  /** That a run keeps the `random` item, which also targets the other services and their fault points. */
  randomItem: 0.2,
  /** That a run's main pattern is `oneFailover`. A hunt of a real cluster has dozens of runs, not thousands. */
  oneFailover: 0.3,
  secondPattern: 0.4,
  /** That a run kills processes where a pattern crashes their machines. */
  kills: 0.25,
};
/** How long a cluster may take to replace its leader. It is not known, so runs try each that fits. */
const TIMESCALES_MS = [300, 1_000, 1_000, 2_000, 2_000, 4_000, 8_000];
/** The window of the faults must be at least this many timescales long. */
const MIN_TIMESCALES = 4;
const MAX_ATTEMPTS = 8;
/** The targets that are defined in terms of all nodes. */
const RELATIVE = ["all", "majority", "minority", "random"];

/**
 * Undefined unless the scenario has a cluster. `scenario` is the user's, without random faults.
 * `workload` is that of the hunt's runs, which may have several rounds.
 */
export function clusterPlan(
  { deployment, world, expect }: Scenario,
  workload = world.workload,
): ClusterPlan | undefined {
  const { instances = [], hasLeader = false, hasPrimary = false } = deployment?.cluster ?? {};
  const service = deployment?.services.find((candidate) => candidate.instances.includes(instances[0] as string));
  if (service === undefined || instances.length < 2) return undefined;

  const { from, until, clients } = workload;
  const faultFreeNs = deadlineIn(expect, "progress") ?? (until - from) / 5;
  return {
    instances,
    hasLeader: hasLeader || hasPrimary,
    hasOthers: world.nodes.length > instances.length,
    ...(deployment?.services.some(({ isReliable }) => isReliable) && { hasReliable: true }),
    clients,
    kinds: clusterKinds(service),
    fromMs: Math.ceil(from / NS_PER_MS),
    untilMs: Math.floor((until - faultFreeNs) / NS_PER_MS),
    position: world.faults.length,
  };
}

/** The faults of a seed's run, in place of the `random` item. None if the run keeps that item. */
export function clusterFaults(plan: ClusterPlan | undefined, seed: number): Fields[] {
  if (plan === undefined) return [];
  const dice = new Dice(new Stream(`${seed}/campaign/cluster`));
  const fitting = TIMESCALES_MS.filter((timescaleMs) => MIN_TIMESCALES * timescaleMs <= plan.untilMs - plan.fromMs);
  if (fitting.length === 0 || dice.chance(probabilities.randomItem)) return [];

  const scale = dice.pick(fitting) / DEFAULT_TIMESCALE_MS;
  const stage = stageOf(plan, scale, dice);
  const isKilling = dice.chance(probabilities.kills);
  const patterns = PATTERNS.map(([item, weight]) => ({ item, weight }));
  const generate = (pattern = dice.weigh(patterns)): Fields[] =>
    pattern(stage).flatMap((item) => adapted(item, plan, isKilling, stage));

  const items = dice.chance(probabilities.secondPattern) ? generate() : [];
  const countBefore = items.length;
  if (dice.chance(probabilities.oneFailover)) items.push(...generate(oneFailover));
  // A pattern may yield nothing that applies here, so it tries again.
  for (let attempt = 0; attempt < MAX_ATTEMPTS && items.length === countBefore; attempt += 1) items.push(...generate());
  return scaleTimes(items, scale);
}

/**
 * The leader is unavailable for most of the window, so it is replaced even if the run's timescale is much too
 * short.
 */
const oneFailover: Pattern = (stage) => {
  const { leaders, dice, from, until } = stage;
  const start = from + (until - from) * dice.between(0, 0.25);
  const kind = dice.pick(["isolate", "isolate", "isolate", "pause", "crash"]);
  return fault(stage, start, (until - start) * dice.between(0.5, 1), { [kind]: leaders[0] ?? anyTarget(stage) });
};

/** What the patterns need to know of the cluster. Its window is divided by `scale`, and the results are scaled back. */
function stageOf(plan: ClusterPlan, scale: number, dice: Dice): Stage {
  const { instances: nodes, hasLeader } = plan;
  const events = hasLeader ? [ELECTED] : [];
  const scene: Scene = {
    nodes,
    zones: [],
    events,
    hasLeader,
    hasServiceTime: false,
    hasChecksum: true,
    haltsOnDamage: false,
  };
  return {
    scene,
    events,
    clients: Array.from({ length: plan.clients }, (_, index) => `c${index + 1}`),
    leaders: hasLeader ? ["leader"] : [],
    kinds: plan.kinds.filter((kind) => kind in drawable && drawable[kind]?.lacks?.(scene) === undefined),
    from: Math.ceil(plan.fromMs / scale),
    until: Math.floor(plan.untilMs / scale) - 1,
    dice,
  };
}

/**
 * Replaces a target that could pick a `reliable` service by names of the cluster's members. Such targets are
 * `random(2)`, and one of `RELATIVE` under the key `nodes`.
 */
function withinCluster(value: unknown, plan: ClusterPlan, dice: Dice): unknown {
  if (value === "random(2)") return dice.some(plan.instances, 2);
  if (!isFields(value) || !RELATIVE.includes(String(value["nodes"]))) return value;
  const nodes = namesOf(value["nodes"], plan.instances, dice);
  return nodes.length === 0 ? [] : { ...value, nodes };
}

/**
 * Adapts a fault that was generated for a protocol to the cluster, or returns none if the cluster cannot have it.
 * `amid` is dropped, because it waits for a protocol's handler, and a process has none. If there are other nodes, a
 * target such as `majority` is replaced by names of members. With `isKilling`, a crash becomes a `kill`.
 */
function adapted(item: Fields, plan: ClusterPlan, isKilling: boolean, { kinds, dice }: Stage): Fields[] {
  const kind = kinds.find((name) => name in item);
  if (kind === undefined || stopsClock(item)) return [];

  const value = plan.hasReliable && sparesReliable(kind) ? withinCluster(item[kind], plan, dice) : item[kind];
  const isRelative = plan.hasOthers && RELATIVE.includes(value as string);
  const target = isRelative && kind !== "ring" ? namesOf(value, plan.instances, dice) : value;
  if (Array.isArray(target) && target.length === 0) return [];
  if (isKilling && hasEffect(kind, "shutdown")) return [{ ...omit(item, [kind, "amid", "lose"]), kill: target }];
  return [{ ...omit(item, ["amid"]), [kind]: target }];
}
