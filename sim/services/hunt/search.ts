/**
 * Chooses the faults of each run in a hunt of services. The first run has none, the next have one each, and then the
 * patterns take turns with the ordinary faults, so that two dozen runs have tried most. The seed alone decides.
 * `searchPlan` is called once for a hunt, and `searchFaults` for each seed.
 *
 * - pattern: a function that generates the faults of one run, such as `interruptions`.
 * - ordinary faults: stops, kills, pauses and deploys, each injected into each service that it suits.
 * - the `random` item: the entry of `faults` that asks for random faults. A run keeps it unless it gets other faults.
 * - aimed: a cluster that has actions or reports its state, so that faults can be timed by those.
 * - `mortal`: the instances that may lose their memory, which a `reliable` service may not. `own` are those of them
 *   that are not built-in servers, and `programs` those that are real programs. `members` are the cluster's instances.
 * - rounds: the patterns of `rounds.ts`, which divide the time for faults into rounds with one outage each.
 * - burst run: one fault amid dense operations, planned by `plan.bursts`. The pattern `bursts` is unrelated: it pauses
 *   instances repeatedly.
 *
 * Four functions lead from a seed to its faults. The example is seed 10, with `calmSeed` 1, a cluster and burst runs.
 *
 * 1. `searchFaults` handles the burst runs (seeds 7, 11, …), and numbers the others without gaps: `scheduleSeed` is 9.
 * 2. `scheduleOf` counts from `calmSeed`: `run` is 8. An aimed cluster now takes its pattern from `AIMED_TURNS`. All
 *    remaining runs form the *base sequence*, and `turn` is a position in that. Unless aimed, `turn` equals `run`.
 * 3. `baseRun` injects ordinary faults if they are due. In turn 8 they are not.
 * 4. `faultsOf` skips the three `FIRST_RUNS` (no fault, a long outage, a power cut): `tableIndex` is 5. If all patterns
 *    suit the scenario, that selects `CLUSTER_TURNS[5]`, which is `interruptions`.
 */
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { Dice } from "../../scenario/random/dice.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ELECTED, reportsState, type Deployment, type ServiceConfig } from "../../scenario/services/config.ts";
import { isServer, realKinds } from "../../scenario/services/kinds.ts";
import { stateEvents } from "../../scenario/services/state.ts";
import { kindOf } from "../../campaign/shrink/kinds.ts";
import { time, type Fields } from "../../campaign/swarm/data.ts";
import { burstFaults, burstOverrides, type BurstPlan } from "./bursts.ts";
import { clusterFaults, type ClusterPlan } from "./cluster.ts";
import { mixedFaults, ordinaryFaults, ordinaryRuns, type Ordinary } from "./ordinary.ts";
import * as patterns from "./patterns.ts";
import {
  contestedVotes,
  failedSyncs,
  interruptedChanges,
  laggingLeader,
  missedTerms,
  outageRounds,
  scatteredActions,
} from "./rounds.ts";
import type { Pattern, Stage, Targets } from "./stage.ts";
import { deadlineIn } from "../../scenario/outcome/deadlines.ts";

export interface SearchPlan extends SearchInput {
  readonly targets: Targets;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether the workload may end with the faults, so that no later call overwrites their damage. */
  readonly mayEndEarly: boolean;
  /** Absent in the journals of earlier versions, whose runs have only the patterns. */
  readonly ordinary?: readonly (readonly Ordinary[])[];
  /** The run, counted from 0, that also resets connections. Absent in the journals of earlier versions. */
  readonly resetRun?: number;
  /** Set if a cluster has actions or reports its state. */
  readonly isAimed?: boolean;
  /** Nothing in the scenario shows that the test's `actions` are meant for hunts. */
  readonly areActionsOptional?: boolean;
}

export interface SearchInput {
  /** The scenario's own faults. The hunt's `random` item follows them. */
  readonly ownFaults: readonly unknown[];
  /** The seed from which the turns count. Its run has no faults if `startsCalm` is set. */
  readonly calmSeed: number;
  readonly startsCalm: boolean;
  /** Set if the hunt has burst runs. */
  readonly bursts?: BurstPlan;
}

/**
 * An entry in a table of turns. `undefined` means no pattern, and the table decides what the run gets instead:
 *
 * - `TURNS`: the `random` item.
 * - `CLUSTER_TURNS`: `clusterFaults`, which are the patterns of `hunt PROTOCOL`, or sometimes the `random` item.
 * - `AIMED_TURNS`: the next turn of the base sequence.
 */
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
/** For an aimed cluster. Other clusters get a random entry in some of their later runs (see `ROUNDS_EVERY`). */
const AIMED_TURNS: readonly Turn[] = [
  [outageRounds, missedTerms, undefined, outageRounds],
  [laggingLeader, interruptedChanges, undefined, missedTerms],
  [outageRounds, failedSyncs, undefined, contestedVotes],
  [laggingLeader, missedTerms, undefined, outageRounds],
].flat();

const probabilities = { secondPattern: 0.25, earlyEnd: 0.5, lastCrash: 0.25, keptKind: 0.8 };
/** A shorter window gets only the `random` item. */
const MIN_WINDOW_MS = 200;
/** The first runs have no fault, and then `SINGLE_FAULTS`. */
const FIRST_RUNS = 1 + SINGLE_FAULTS.length;
/** The turns of the ordinary faults, counted from 0: first two of the `random` item's, and then every second one. */
const ORDINARY_TURNS = { first: [10, 15], distance: 2 };
const RESET_RUN = 9;
/** From this turn on, each run leaves out some kinds of fault. */
const LATER_TURN = 24;
/** From `LATER_TURN` on, one in this many turns has rounds, in a cluster that is not aimed. */
const ROUNDS_EVERY = 3;
/** If the plan has `bursts`, one in this many runs after the first ones is a burst run. */
const BURSTS_EVERY = 4;

function targetsOf(deployment: Deployment, clients: number): Targets {
  const instances = (matches: (service: ServiceConfig) => boolean): string[] =>
    deployment.services.flatMap((service) => (!service.isJob && matches(service) ? service.instances : []));
  const { instances: members = [], hasLeader = false, hasPrimary = false } = deployment.cluster ?? {};
  const mortal = instances(({ isReliable }) => !isReliable);
  const isCluster = members.length > 1 && members.every((member) => mortal.includes(member));

  return {
    // oxlint-disable-next-line id-denylist -- Journals store this key.
    all: instances(() => true),
    mortal,
    // oxlint-disable-next-line id-denylist -- Journals store this key.
    own: instances((service) => !service.isReliable && !isServer(service)),
    programs: instances((service) => !service.isReliable && service.kind === "command"),
    members: isCluster ? members : [],
    hasLeader: isCluster && (hasLeader || hasPrimary),
    ...(deployment.services.some(({ isReliable }) => isReliable) && {
      clients: Array.from({ length: clients }, (_, index) => `c${index + 1}`),
      hasReliableFiles: instances((service) => service.isReliable && realKinds.includes(service.kind)).length > 0,
    }),
  };
}

/** Undefined unless the scenario has services. `workload` is that of the hunt's runs. */
export function searchPlan(
  scenario: Scenario,
  input: SearchInput,
  workload = scenario.world.workload,
): SearchPlan | undefined {
  const { deployment, expect } = scenario;
  if (deployment === undefined) return undefined;
  const { from, until, script, servers, think, clients } = workload;
  const targets = targetsOf(deployment, clients);

  // The faults end in time for the expected progress, or else before the last fifth of the workload.
  const progress = deadlineIn(expect, "progress");
  const faultFreeNs = progress ?? (until - from) / 5;
  const fromMs = Math.ceil(from / NS_PER_MS);
  const untilMs = Math.floor((until - faultFreeNs) / NS_PER_MS);
  if (targets.all.length === 0 || untilMs - fromMs < MIN_WINDOW_MS) return undefined;

  const mayEndEarly =
    deployment.test !== undefined && [progress, script, servers].every((setting) => setting === undefined);
  const ordinary = ordinaryRuns(scenario, untilMs - fromMs);

  const { members } = targets;
  const isCluster = members.length > 0;
  const hasState = reportsState(deployment);
  const actions = deployment.actions ?? [];
  const leaderEvents = targets.hasLeader ? [ELECTED] : [];
  const aims = isCluster && {
    actions,
    events: hasState ? Object.values(stateEvents) : leaderEvents,
    takesLoad: servers !== undefined && clients > 0 && (script ?? think) === undefined,
    failsSyncs: ordinary.flat().some(({ kind, instances }) => kind === "diskError" && instances[0] === members[0]),
  };

  const isAimed = isCluster && (hasState || actions.length > 0);
  const asksForActions = hasState || scenario.world.faults.some(({ kind }) => kind === "action");
  const optional = actions.length > 0 && !asksForActions && { areActionsOptional: true };
  const turns = { ordinary, resetRun: RESET_RUN, isAimed };
  return { targets: { ...targets, ...aims }, fromMs, untilMs, mayEndEarly, ...turns, ...optional, ...input };
}

/** Whether the scenario has the targets that the pattern needs. Otherwise its turns are skipped. */
function suits(pattern: Pattern, { all: instanceNames, mortal, own: userInstances, programs }: Targets): boolean {
  const isAllMortal = mortal.length === instanceNames.length;
  if (pattern === lostFiles) return programs.length > 0 && isAllMortal;
  if (pattern === brokenConnections) return isAllMortal;
  if (pattern === stalledThreads) return programs.length > 0;
  if ([bursts, interruptions, interruptedRecoveries, lastCrash].includes(pattern)) return userInstances.length > 0;
  return (pattern !== powerCut && pattern !== powerCuts) || mortal.length > 0;
}

/**
 * With a `reliable` service, `lostFiles` and `brokenConnections` get no separate turns. Each is added to another
 * pattern's last turn instead, so that the other seeds keep their faults. Undefined if nothing is added at `index`.
 */
function addedPatternOf(turns: readonly Turn[], index: number, targets: Targets): Turn {
  const { mortal, clients } = targets;
  const isPartlyReliable = mortal.length > 0 && mortal.length !== targets.all.length;
  if (clients === undefined || !isPartlyReliable || index < 0) return undefined;

  if (index === turns.lastIndexOf(stalledThreads)) return lostFiles;
  return index === turns.lastIndexOf(overtaking) && mortal.length + clients.length > 1 ? brokenConnections : undefined;
}

/**
 * The faults of the pattern whose turn it is, or none if the turn has no pattern. After the first pass through the
 * table, a second pattern may be added.
 */
function faultsOf(stage: Stage, turn: number): Fields[] {
  const { dice, members } = stage;
  const single = SINGLE_FAULTS[turn - 1];
  if (single !== undefined) return suits(single, stage) ? single(stage) : [];

  const turns = (members.length > 0 ? CLUSTER_TURNS : TURNS).filter(
    (candidate) => candidate === undefined || suits(candidate, stage),
  );
  const tableIndex = turn - 1 - SINGLE_FAULTS.length;
  const pattern = turns.at(tableIndex % turns.length);
  if (pattern === undefined) return [];

  const isFirstPass = tableIndex >= 0 && tableIndex < turns.length;
  const second = !isFirstPass && dice.chance(probabilities.secondPattern) ? dice.pick(turns) : undefined;
  const hasLastCrash = members.length === 0 && dice.chance(probabilities.lastCrash) && suits(lastCrash, stage);
  const addedPattern = addedPatternOf(turns, tableIndex % turns.length, stage);
  return [pattern, second, hasLastCrash ? lastCrash : undefined, addedPattern].flatMap(
    (chosen) => chosen?.(stage) ?? [],
  );
}

export function stageOf({ targets, fromMs, untilMs }: SearchPlan, stream: string): Stage {
  return { ...targets, from: fromMs, until: untilMs, dice: new Dice(new Stream(stream)) };
}

interface Schedule {
  /** If there are none, the run keeps the `random` item. */
  readonly faults: readonly Fields[];
  readonly endsEarly?: boolean;
}

/** The faults of the pattern whose turn it is, or else a cluster's own patterns. */
function patternRun(plan: SearchPlan, cluster: ClusterPlan | undefined, turn: number): Schedule {
  const stage = stageOf(plan, `${plan.calmSeed + turn}/campaign/search`);
  const faults = faultsOf(stage, turn);
  if (faults.length === 0) return { faults: clusterFaults(cluster, plan.calmSeed + turn) };
  return { faults, endsEarly: plan.mayEndEarly && faults.length > 1 && stage.dice.chance(probabilities.earlyEnd) };
}

/** Drops random kinds of fault. If that leaves less than half of the faults, the run mixes ordinary ones instead. */
function withSomeKinds(schedule: Schedule, stage: Stage, ordinary: readonly Ordinary[]): Schedule {
  const kinds = [...new Set(schedule.faults.map(kindOf))].filter(() => stage.dice.chance(probabilities.keptKind));
  const faults = schedule.faults.filter((fault) => kinds.includes(kindOf(fault)) || "heal" in fault);
  return 2 * faults.length < schedule.faults.length
    ? { faults: mixedFaults(stage, ordinary) }
    : { ...schedule, faults };
}

/** One turn of the base sequence: the ordinary faults that are due in it, or else a pattern. */
function baseRun(plan: SearchPlan, cluster: ClusterPlan | undefined, turn: number): Schedule {
  const { ordinary, calmSeed, targets, isAimed } = plan;
  if (ordinary === undefined) return patternRun(plan, cluster, turn);

  const stage = stageOf(plan, `${calmSeed + turn}/campaign/ordinary`);
  const { first, distance } = ORDINARY_TURNS;
  // The turn of the nth run of ordinary faults: 10, 15, 17, 19 and so on, or from 3 on in an aimed cluster.
  const turnOf = (nth: number): number => {
    if (isAimed) return FIRST_RUNS + nth;
    return first[nth] ?? Math.max(...first) + distance * (1 + nth - first.length);
  };

  const due = ordinary.find((_, nth) => turnOf(nth) === turn);
  if (due !== undefined) return { faults: ordinaryFaults(stage, due) };
  if (turn < LATER_TURN) return patternRun(plan, cluster, turn);
  const hasRounds = targets.members.length > 0 && !isAimed && turn % ROUNDS_EVERY === 0;
  if (hasRounds) return { faults: (stage.dice.pick(AIMED_TURNS) ?? outageRounds)(stage) };
  return withSomeKinds(patternRun(plan, cluster, turn), stage, ordinary.flat());
}

/** The faults of any run but a burst run. `seed` is the result of `scheduleSeedOf`. */
function scheduleOf(plan: SearchPlan, cluster: ClusterPlan | undefined, seed: number): Schedule {
  const run = seed - plan.calmSeed;
  if (run === 0) return { faults: clusterFaults(cluster, seed) };
  if (!plan.isAimed || run < FIRST_RUNS) return baseRun(plan, cluster, run);

  const stage = stageOf(plan, `${seed}/campaign/rounds`);
  const pattern = AIMED_TURNS[(run - FIRST_RUNS) % AIMED_TURNS.length];
  if (pattern !== undefined) return { faults: pattern(stage) };

  // Every fourth entry is `undefined`, and only those advance the base sequence: runs 5, 9 and 13 take its turns 3, 4
  // and 5.
  const baseShare = AIMED_TURNS.filter((entry) => entry === undefined).length / AIMED_TURNS.length;
  const { faults } = baseRun(plan, cluster, FIRST_RUNS + Math.floor((run - FIRST_RUNS) * baseShare));
  return { faults: faults.length === 0 ? [] : [...faults, ...scatteredActions(stage)] };
}

/**
 * The seed whose faults this run takes. Burst runs are inserted among the others, which keep their order, so it lags
 * behind `seed`. Undefined for a burst run.
 */
function scheduleSeedOf({ bursts: burstPlan, calmSeed }: SearchPlan, seed: number): number | undefined {
  const laterRun = seed - calmSeed - FIRST_RUNS;
  if (burstPlan === undefined || laterRun < 0) return seed;

  const isBurstRun = laterRun % BURSTS_EVERY === BURSTS_EVERY - 1;
  return isBurstRun ? undefined : seed - Math.floor(laterRun / BURSTS_EVERY);
}

/** The overrides that put a seed's faults in place of the `random` item; none if the run keeps that item. */
export function searchFaults(plan: SearchPlan | undefined, cluster: ClusterPlan | undefined, seed: number): Override[] {
  const listed = (faults: readonly Fields[], position = 0): Override[] =>
    faults.map((fault, index) => ({ path: `faults.${position + index}`, value: JSON.stringify(fault) }));
  if (plan === undefined) return listed(clusterFaults(cluster, seed), cluster?.position);
  const { untilMs, ownFaults, calmSeed, startsCalm } = plan;
  if (seed === calmSeed && startsCalm) return [{ path: "faults", value: JSON.stringify(ownFaults) }];

  const scheduleSeed = scheduleSeedOf(plan, seed);
  if (scheduleSeed === undefined) {
    const burstPlan = plan.bursts as BurstPlan;
    const faults = burstFaults(stageOf(plan, `${seed}/campaign/bursts`), burstPlan);
    return [...listed(faults, ownFaults.length), ...burstOverrides(burstPlan)];
  }

  const { faults, endsEarly } = scheduleOf(plan, cluster, scheduleSeed);
  const resets =
    scheduleSeed - calmSeed === plan.resetRun
      ? patterns.earlyResets(stageOf(plan, `${scheduleSeed}/campaign/resets`))
      : [];
  const marked = [...faults, ...resets].map((fault) =>
    plan.areActionsOptional && "action" in fault ? { ...fault, optional: true } : fault,
  );
  return [
    ...listed(marked, ownFaults.length),
    ...(endsEarly ? [{ path: "workload.until", value: time(untilMs) }] : []),
  ];
}
