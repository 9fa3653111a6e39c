/** Many walks of one cluster, and the shrinking of one that fails. */
import { check } from "../check/index.ts";
import { isForbidden } from "../runtime/forbidden.ts";
import type { Dice } from "../scenario/random/dice.ts";
import type { Path, Transcript } from "./moves.ts";
import { Archive } from "./novelty.ts";
import { policies, type PolicyMaker } from "./policy.ts";
import { Rounds } from "./rounds.ts";
import type { WalkSetup } from "./setup.ts";
import { Walk } from "./walk.ts";

/** A path, and the invariant or consistency level that it violates. */
export interface Violating extends Path {
  readonly name: string;
}

interface Strategy {
  readonly policies: readonly PolicyMaker[];
  /** The walk ends after one of these numbers of rounds, or after so many new steps. */
  readonly rounds: readonly number[];
  readonly steps: number;
  /** Whether it adds to the archive, or also starts from a path there. */
  readonly archive?: "adds" | "continues";
  /** Its share of the steps, since no strategy finds every bug. */
  readonly share: number;
}

const { quorums, partitions, slowNodes, slowMessages, split, preemptions } = policies;
const STRATEGIES = {
  /** Independent walks, which gain from many clusters. */
  breadth: [
    { policies: [preemptions], rounds: [6, 12], steps: 200, share: 11 },
    { policies: [slowMessages, partitions], rounds: [10, 25], steps: 200, share: 6 },
    { policies: [slowNodes], rounds: [12, 25], steps: 200, share: 3 },
  ],
  /** Walks that build on each other, which need many steps on one cluster. */
  depth: [
    { policies: [quorums], rounds: [20, 40], steps: 450, archive: "adds", share: 1 },
    {
      policies: [quorums, quorums, split, split, slowMessages],
      rounds: [6, 12],
      steps: 150,
      archive: "continues",
      share: 7,
    },
  ],
} satisfies { readonly [emphasis: string]: readonly Strategy[] };
export type Emphasis = keyof typeof STRATEGIES;

const SLOW_SYNC_SHARE = 0.1;
/** A walk ends once so many triggers in a row were not possible. */
const MAX_IDLE = 8;
/** Configurations that the check of one history may explore. */
const CHECK_BUDGET = 2_000;
/** What it costs to start a walk and to check its history, in steps. */
const OVERHEAD = 10;
/** The cost of a step after which invariants look at the node. */
const OBSERVED_STEP = 1.75;

export class WalkSearch {
  walks = 0;
  steps = 0;
  /** What counts against the budget: the steps, and the overhead of each walk. */
  cost = 0;
  /** Whether a handler has read its clock in any walk. */
  readsClock = false;
  readonly #setup: WalkSetup;
  readonly #dice: Dice;
  readonly #strategies: readonly Strategy[];
  /** By strategy. */
  readonly #costs: number[];
  readonly #archives = { timed: new Archive(), untimed: new Archive() };

  constructor(setup: WalkSetup, dice: Dice, emphasis: Emphasis) {
    this.#strategies = STRATEGIES[emphasis];
    this.#costs = this.#strategies.map(() => 0);
    this.#setup = setup;
    this.#dice = dice;
  }

  /** Takes one walk, with the strategy that is furthest behind its share. */
  next(isTimed: boolean): Violating | undefined {
    const used = this.#strategies.map(({ share }, at) => (this.#costs[at]! + 1) / share);
    const at = used.indexOf(Math.min(...used));
    const before = this.cost;
    const violating = this.#judge(this.#walk(this.#strategies[at]!, isTimed));
    this.#costs[at]! += this.cost - before;
    this.walks += 1;
    return violating;
  }

  #walk(strategy: Strategy, isTimed: boolean): Walk {
    const dice = this.#dice;
    const archive = this.#archives[isTimed ? "timed" : "untimed"];
    const start = strategy.archive === "continues" ? archive.choose(dice) : undefined;
    const delaysSyncs = this.#setup.limits.delaysSyncs && dice.chance(SLOW_SYNC_SHARE);
    const walk = new Walk(this.#setup, start?.style ?? { isTimed, delaysSyncs });
    for (const move of start?.moves ?? []) walk.play(move);
    walk.picks.dice = dice;
    if (start === undefined) walk.play({ type: "boot", picks: [] });
    const lastStep = walk.steps - walk.idleSteps + strategy.steps;
    const hasRoom = (): boolean => walk.steps - walk.idleSteps < lastStep && !walk.isOver;
    const rounds = new Rounds(walk, dice.pick(strategy.policies)(walk, dice), dice);
    let idle = 0;
    for (let left = dice.pick(strategy.rounds); left > 0 && idle < MAX_IDLE && hasRoom();) {
      idle = rounds.next() ? 0 : idle + 1;
      if (idle > 0) continue;
      if (strategy.archive !== undefined) archive.add(walk);
      left -= 1;
    }
    return walk;
  }

  /** Skips the moves that are not possible. */
  replay({ style, moves }: Path, transcript?: Transcript): Violating | undefined {
    const walk = new Walk(this.#setup, style, transcript);
    for (const move of moves) walk.play(move);
    return this.#judge(walk);
  }

  /** Removes ever shorter stretches of moves, for as long as the same check fails. Yields after each attempt. */
  *shrink(found: Violating): Generator<undefined, Violating> {
    let best = found;
    for (let size = best.moves.length >> 2 || 1, isDone = false; !isDone; size = size >> 1 || 1) {
      const before = best;
      for (let end = best.moves.length; end > size; end = Math.min(end - size, best.moves.length)) {
        const shorter = this.replay({ style: best.style, moves: best.moves.toSpliced(end - size, size) });
        if (shorter?.name === found.name) best = shorter;
        yield;
      }
      isDone = size === 1 && best === before;
    }
    return best;
  }

  #judge(walk: Walk): Violating | undefined {
    this.steps += walk.steps;
    this.cost += walk.steps * (this.#setup.readsStates ? OBSERVED_STEP : 1) + OVERHEAD;
    this.readsClock ||= walk.readsClock;
    const name = walk.invariants.violations[0]?.invariant ?? this.#violatedLevel(walk);
    return name === undefined ? undefined : { name, style: walk.style, moves: walk.moves };
  }

  #violatedLevel({ history, clients, successes }: Walk): string | undefined {
    const { levels, model } = this.#setup;
    if (successes === 0 || levels.length === 0) return undefined;
    const events = [...history, ...clients.flatMap(({ unfinished }) => unfinished)];
    const options = { budget: CHECK_BUDGET, ...(model !== undefined && { model }) };
    try {
      return levels.find((consistency) => check(events, { consistency, ...options }).verdict === "fail");
    } catch (error) {
      if (isForbidden(error)) throw error;
      return undefined; // The history does not fit the model, which the hunt's runs report.
    }
  }
}
