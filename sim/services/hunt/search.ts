/**
 * Chooses the faults of each run in a hunt of services. The first run has none, the next have one each, and then the
 * patterns take turns with the ordinary faults, so that two dozen runs have tried most. The seed alone decides.
 */
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { Dice } from "../../scenario/random/dice.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { time, type Fields } from "../../campaign/swarm/data.ts";
import { aimedRun, aimsOf, type Aims } from "./aimed.ts";
import { clusterFaults, type ClusterPlan } from "./cluster.ts";
import { mixedFaults, ordinaryFaults, ordinaryRuns, type Ordinary } from "./ordinary.ts";
import * as patterns from "./patterns.ts";
import type { Pattern, Stage, Targets } from "./stage.ts";

export interface SearchPlan extends SearchInput {
  readonly targets: Targets;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether the workload may end with the faults, so that no later call overwrites their damage. */
  readonly mayEndEarly: boolean;
  /** Absent in the journals of earlier versions, whose runs have only the patterns. */
  readonly ordinary?: readonly Ordinary[];
  readonly aims?: Aims;
}

export interface SearchInput {
  /** The scenario's own faults. The hunt's `random` item follows them. */
  readonly ownFaults: readonly unknown[];
  /** The seed from which the turns count. Its run has no faults if `startsCalm` is set. */
  readonly calmSeed: number;
  readonly startsCalm: boolean;
  /** `workload.rate`, as the scenario has it. */
  readonly rate?: unknown;
}

/** `undefined` stands for the `random` item, or in a cluster for the patterns of `hunt PROTOCOL`. */
type Turn = Pattern | undefined;

const { brokenConnections, chains, interruptedRecoveries, interruptions, longOutage, lostFiles } = patterns;
const { bursts, lastCrash, overtaking, powerCut, powerCuts, stalledThreads } = patterns;

const SINGLE_FAULTS = [longOutage, powerCut];
const TURNS: readonly Turn[] = [
  [undefined, interruptions, overtaking, chains, stalledThreads, interruptedRecoveries, lostFiles, undefined],
  [chains, brokenConnections, interruptions, overtaking, undefined, stalledThreads, chains, interruptedRecoveries],
  [bursts, undefined],
].flat();
const CLUSTER_TURNS: readonly Turn[] = [
  [powerCuts, undefined, chains, longOutage, undefined, interruptions, undefined, chains, undefined, overtaking],
  [interruptedRecoveries, undefined, chains, lostFiles, undefined, chains, undefined, stalledThreads],
  [undefined, brokenConnections],
].flat();

const probabilities = { secondPattern: 0.25, earlyEnd: 0.5, lastCrash: 0.25 };
/** A shorter window gets only the `random` item. */
const MIN_WINDOW_MS = 200;
/** After the ordinary faults, one run in this many mixes them. */
const MIX_EVERY = { cluster: 3, other: 5 };
/** One run in this many is aimed, if the cluster has actions or reports its state. */
const AIM_EVERY = 3;

/** Undefined unless the scenario has services. `workload` is that of the hunt's runs. */
export function searchPlan(
  scenario: Scenario,
  input: SearchInput,
  workload = scenario.world.workload,
): SearchPlan | undefined {
  const { deployment, expect } = scenario;
  if (deployment === undefined) return undefined;
  const instances = (matches: (service: ServiceConfig) => boolean): string[] =>
    deployment.services.flatMap((one) => (!one.isJob && matches(one) ? one.instances : []));
  const { instances: members = [], hasLeader = false, hasPrimary = false } = deployment.cluster ?? {};
  const mortal = instances(({ isReliable }) => !isReliable);
  const isCluster = members.length > 1 && members.every((one) => mortal.includes(one));
  const targets = {
    all: instances(() => true),
    mortal,
    own: instances((one) => !one.isReliable && !isServer(one)),
    programs: instances((one) => !one.isReliable && one.kind === "command"),
    members: isCluster ? members : [],
    hasLeader: isCluster && (hasLeader || hasPrimary),
  };
  const { from, until, script, servers } = workload;
  const progress = expect.flatMap((one) => (one.type === "progress" ? [one.within] : []))[0];
  const [fromMs, untilMs] = [
    Math.ceil(from / NS_PER_MS),
    Math.floor((until - (progress ?? (until - from) / 5)) / NS_PER_MS),
  ];
  if (targets.all.length === 0 || untilMs - fromMs < MIN_WINDOW_MS) return undefined;
  const mayEndEarly = deployment.test !== undefined && [progress, script, servers].every((one) => one === undefined);
  const aims = isCluster ? aimsOf(scenario, input.rate) : undefined;
  return {
    targets,
    fromMs,
    untilMs,
    mayEndEarly,
    ordinary: ordinaryRuns(scenario, untilMs - fromMs),
    ...(aims && { aims }),
    ...input,
  };
}

/** A trigger's `emitter` can be any instance, so patterns that end processes or connections there need all to be mortal. */
function suits(pattern: Pattern, { all, mortal, own, programs }: Targets): boolean {
  const isAllMortal = mortal.length === all.length;
  if (pattern === lostFiles) return programs.length > 0 && isAllMortal;
  if (pattern === brokenConnections) return isAllMortal;
  if (pattern === stalledThreads) return programs.length > 0;
  if ([bursts, interruptions, interruptedRecoveries, lastCrash].includes(pattern)) return own.length > 0;
  return (pattern !== powerCut && pattern !== powerCuts) || mortal.length > 0;
}

function faultsOf(stage: Stage, turn: number): Fields[] {
  const { dice, members } = stage;
  const single = SINGLE_FAULTS[turn - 1];
  if (single !== undefined) return suits(single, stage) ? single(stage) : [];
  const turns = (members.length > 0 ? CLUSTER_TURNS : TURNS).filter((one) => one === undefined || suits(one, stage));
  const later = turn - 1 - SINGLE_FAULTS.length;
  const pattern = turns.at(later % turns.length);
  if (pattern === undefined) return [];
  const isFirstPass = later >= 0 && later < turns.length;
  const second = !isFirstPass && dice.chance(probabilities.secondPattern) ? dice.pick(turns) : undefined;
  const hasLastCrash = members.length === 0 && dice.chance(probabilities.lastCrash) && suits(lastCrash, stage);
  return [pattern, second, hasLastCrash ? lastCrash : undefined].flatMap((one) => one?.(stage) ?? []);
}

/** A run has one ordinary kind, a mix of them, or the pattern whose turn has this number. */
function turnOf({ ordinary, targets }: SearchPlan, run: number): Ordinary | "mix" | number {
  const later = run - 1 - SINGLE_FAULTS.length;
  if (ordinary === undefined || later < 0) return run;
  const rest = later - 2 * ordinary.length;
  if (rest < 0) return later % 2 === 1 ? (ordinary[later >> 1] as Ordinary) : run - later / 2;
  const every = targets.members.length > 0 ? MIX_EVERY.cluster : MIX_EVERY.other;
  return rest % every === every - 1 ? "mix" : run - ordinary.length - Math.floor(rest / every);
}

function choiceFor(plan: SearchPlan, run: number): ReturnType<typeof turnOf> | "aimed" {
  if (plan.aims === undefined || run < 0) return turnOf(plan, run);
  return run % AIM_EVERY === 0 ? "aimed" : turnOf(plan, run - Math.floor(run / AIM_EVERY));
}

/** The overrides that put a seed's faults in place of the `random` item; none if the run keeps that item. */
export function searchFaults(plan: SearchPlan | undefined, cluster: ClusterPlan | undefined, seed: number): Override[] {
  if (plan === undefined) return clusterFaults(cluster, seed);
  const { targets, fromMs, untilMs, ownFaults, calmSeed, mayEndEarly } = plan;
  if (seed === calmSeed)
    return plan.startsCalm ? [{ path: "faults", value: JSON.stringify(ownFaults) }] : clusterFaults(cluster, seed);
  const choice = choiceFor(plan, seed - calmSeed);
  const stream = typeof choice === "number" ? `${calmSeed + choice}/campaign/search` : `${seed}/campaign/ordinary`;
  const stage = { ...targets, from: fromMs, until: untilMs, dice: new Dice(new Stream(stream)) };
  const listed = (faults: readonly Fields[]): Override[] =>
    faults.map((fault, at) => ({ path: `faults.${ownFaults.length + at}`, value: JSON.stringify(fault) }));
  if (choice === "aimed") {
    const { faults, workload } = aimedRun(stage, plan.aims as Aims);
    return [...listed(faults), ...workload];
  }
  if (choice === "mix") return listed(mixedFaults(stage, plan.ordinary ?? []));
  if (typeof choice === "object") return listed(ordinaryFaults(stage, choice));
  const faults = faultsOf(stage, choice);
  if (faults.length === 0) return clusterFaults(cluster, calmSeed + choice);
  const endsEarly = mayEndEarly && faults.length > 1 && stage.dice.chance(probabilities.earlyEnd);
  return [...listed(faults), ...(endsEarly ? [{ path: "workload.until", value: time(untilMs) }] : [])];
}
