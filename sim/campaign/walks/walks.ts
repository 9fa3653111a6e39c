/** The walks of one seed. A violation counts only if the simulator reproduces it from a scenario's text. */
import { Stream } from "../../kernel/stream.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Transcript } from "../../walk/moves.ts";
import { WalkSearch, type Emphasis, type Violating } from "../../walk/search.ts";
import type { WalkSetup } from "../../walk/setup.ts";
import type { Guard } from "../../run/drive.ts";
import type { Failure, Outcome } from "../jobs/job.ts";
import { inSlices } from "../jobs/slices.ts";
import { writeData, type ScenarioData } from "../shrink/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { walkedCluster, type WalkedCluster } from "./cluster.ts";
import { scheduleScenario, timedScenario } from "./counterexample.ts";

type RunOutcome = Omit<Outcome, "index" | "seed">;

export interface WalkMeans {
  readonly generation: Generation;
  /** Whether a schedule is enough to convict the protocol. */
  readonly isAsynchronous: boolean;
  readonly guard: Guard | undefined;
  /** Adds what a generated scenario lacks, such as the hunt's mutant. */
  complete(data: ScenarioData): ScenarioData;
  load(text: string): Scenario;
  run(scenario: Scenario): RunOutcome;
}

/** A violation that the simulator has reproduced. */
export interface Reproduced {
  readonly text: string;
  readonly isTimed: boolean;
  readonly failure: Failure;
  readonly outcome: RunOutcome;
}

export interface Walked {
  walks: number;
  steps: number;
  /** The check of each violation that the simulator did not reproduce, or that no guarantee rules out. */
  readonly unconfirmed: string[];
  readonly checks: WalkedCluster["checks"][];
  found?: Reproduced;
  /** A violation that needs timers to fire at will, in a protocol that may rely on their delays. */
  suspected?: Reproduced;
}

const MAX_UNCONFIRMED = 3;
/** The share of the walks that are untimed, while that is useful. */
const UNTIMED_SHARE = 0.25;

/** A batch searches so many clusters in breadth, and then one more in depth. */
const BROAD_CLUSTERS = 4;

/** Bugs with twins, or in elections alone, need long sequences of chosen quorums. */
const depthShareOf = ({ topology, workload }: WalkSetup): number =>
  topology.siblings.size > 0 || workload.clients === 0 ? 0.8 : 0.2;

/** Walks the clusters that `batch` selects. `budget` is in steps. */
export function takeWalks(batch: number, budget: number, means: WalkMeans): Walked {
  const walked: Walked = { walks: 0, steps: 0, unconfirmed: [], checks: [] };
  const parse = (data: ScenarioData): Scenario => means.load(JSON.stringify(means.complete(data)));
  const seeds = Array.from({ length: BROAD_CLUSTERS + 1 }, (_, at) => batch * (BROAD_CLUSTERS + 1) + at);
  const clusters = seeds.flatMap((seed) => walkedCluster(means.generation, seed, parse) ?? []);
  const dice = new Dice(new Stream(`${batch}/walks`));
  const walk = (cluster: WalkedCluster, emphasis: Emphasis, share: number): void => {
    const search = new WalkSearch(cluster.setup, dice, emphasis);
    walkCluster({ cluster, search, dice, means, walked }, share * budget);
    walked.checks.push(cluster.checks);
    walked.walks += search.walks;
    walked.steps += search.steps;
  };
  const deep = clusters.at(-1);
  if (deep === undefined) return walked;
  const depthShare = depthShareOf(deep.setup);
  const broad = clusters.slice(0, BROAD_CLUSTERS);
  for (const cluster of broad) walk(cluster, "breadth", (1 - depthShare) / broad.length);
  walk(deep, "depth", depthShare);
  return walked;
}

interface Walking {
  readonly cluster: WalkedCluster;
  readonly search: WalkSearch;
  readonly dice: Dice;
  readonly means: WalkMeans;
  readonly walked: Walked;
}

function walkCluster(walking: Walking, budget: number): void {
  const { search, means, walked } = walking;
  const inTurns = <Result>(work: Generator<unknown, Result>): Result => inSlices(work, means.guard, () => "in a walk");
  while (walked.found === undefined && walked.unconfirmed.length < MAX_UNCONFIRMED) {
    const violating = inTurns(firstViolation(walking, budget));
    if (violating === undefined) return;
    const shrunk = inTurns(search.shrink(violating));
    const timed = shrunk.style.isTimed ? shrunk : inTurns(withTime(shrunk, search));
    const found = (timed && reproduce(timed, walking)) ?? (timed === shrunk ? undefined : reproduce(shrunk, walking));
    if (found === undefined) walked.unconfirmed.push(shrunk.name);
    else if (found.isTimed || means.isAsynchronous) walked.found = found;
    else walked.suspected = found;
  }
}

/** A clock that stays at 0 would keep every lease alive, so a protocol that reads it gets only timed walks. */
function* firstViolation(walking: Walking, budget: number): Generator<undefined, Violating | undefined> {
  const { cluster, search, dice, means, walked } = walking;
  const hasCommands = cluster.setup.commands.length > 0;
  const trustsUntimed = (): boolean => means.isAsynchronous || (!search.readsClock && walked.suspected === undefined);
  // A timed walk with long waits costs as much as dozens of untimed ones, so each kind gets half of the steps.
  let timedExcess = 0;
  const isUntimedDue = (): boolean =>
    cluster.setup.limits.hasLongWaits ? timedExcess > 0 : dice.chance(UNTIMED_SHARE);
  while (search.cost < budget) {
    const needsClock = !means.isAsynchronous || search.readsClock;
    const isTimed = hasCommands || (needsClock && !(trustsUntimed() && isUntimedDue()));
    const before = search.cost;
    const violating = search.next(isTimed);
    timedExcess += (isTimed ? 1 : -1) * (search.cost - before);
    if (violating !== undefined && (isTimed || trustsUntimed())) return violating;
    yield;
  }
  return undefined;
}

/** The same moves on a clock. A timer that then fires by itself may need no move, so each is also tried without. */
function* withTime({ name, style, moves }: Violating, search: WalkSearch): Generator<undefined, Violating | undefined> {
  const timers = moves.filter((move) => move.type === "take" && move.like.kind === "timer");
  for (const omitted of [undefined, ...timers]) {
    const timed = search.replay({ style: { ...style, isTimed: true }, moves: moves.filter((one) => one !== omitted) });
    if (timed?.name === name) return yield* search.shrink(timed);
    yield;
  }
  return undefined;
}

function reproduce(violating: Violating, { cluster, search, means }: Walking): Reproduced | undefined {
  const { isTimed } = violating.style;
  const transcript: Transcript = [];
  withoutMachine(() => search.replay(violating, transcript));
  const text = writeData(
    means.complete((isTimed ? timedScenario : scheduleScenario)(cluster, transcript, violating.name)),
  );
  try {
    const outcome = means.run(means.load(text));
    const [failure] = outcome.failures;
    return failure?.name === violating.name ? { text, isTimed, failure, outcome } : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
