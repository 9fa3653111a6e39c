/**
 * A guided random search. A *walk* is a sequence of *moves*, such as deliveries and timeouts. Instead of starting
 * each walk from the boot, this search branches from saved states that showed something new (as in width-based
 * planning).
 *
 * - An *atom* is one way in which a node differs from another, such as "has a higher term" (see `relations.ts`).
 *   The node is ahead, behind, or in conflict.
 * - A *feature* is a set of up to three atoms that occur together, such as "a higher term, but a shorter log".
 *   Features are kept for two scopes: a pair of nodes, and the whole cluster.
 * - Each feature keeps a *checkpoint*: a short walk that has reached it. Later branches can start right there.
 *
 * A new branch prefers features that are rare and have conflicts, and checkpoints that are short and seldom tried.
 * All branches reuse one `Walk`, which `branch` restores and then extends by a few rounds (`branches.ts`).
 */
import type { Dice } from "../scenario/random/dice.ts";
import type { Pending } from "./agenda.ts";
import { Branches } from "./branches.ts";
import { Differences, type Scope } from "./differences.ts";
import type { Move } from "./moves.ts";
import { RELATION, relationOf } from "./relations.ts";
import type { Walk } from "./walk.ts";

interface Saved {
  restore(): void;
  /** What its last move sent. */
  readonly sent: readonly Pending[];
}

/** The state after the first `count` of these moves. It is saved only once it has been chosen. */
interface Checkpoint {
  /** Where the branch that reached it started. That one is always saved. */
  readonly parent: Checkpoint | undefined;
  readonly moves: readonly Move[];
  readonly count: number;
  /** The weighted length of its walk. */
  readonly length: number;
  saved: Saved | undefined;
  /** How many branches have started here. */
  tries: number;
}

interface Feature {
  checkpoint: Checkpoint;
  readonly weight: number;
  /** How many branches have reached it, and the number of the last one that did. */
  hits: number;
  branch: number;
}

/** The most atoms in a feature. */
const MAX_FEATURE_ATOMS = 3;
/** Triples are formed only from up to 10 atoms. With more, features are at most pairs, among the first 30. */
const MAX_ATOMS = { triples: 10, pairs: 30 };
/**
 * A feature's weight, by how interesting it is. The index counts 2 for each conflict (at most two), and 1 if a node
 * is ahead in one respect and behind in another.
 */
const WEIGHTS = [1, 3.5, 12, 42, 144];
/** A branch starts at the best of this many random features. */
const TOURNAMENT_SIZE = 16;
/**
 * The share of branches that start at the boot. Features ignore messages in flight, so only these vary the early
 * ones.
 */
const ROOT_SHARE = 0.2;
/**
 * A feature gets costlier to choose by 1 for each branch that started there, and by this for each that passed
 * through.
 */
const PASSING_COST = 0.3;
/** A delivery adds 1 to the length of a walk, and any other move this much. */
const TRIGGER_LENGTH = 3;
/** The length that the walk has right after its boot. */
const ROOT_LENGTH = 5;
/** A longer walk adds no features. */
const MAX_LENGTH = 155;

function weightOf(atoms: readonly number[]): number {
  const count = (relation: number): number => atoms.filter((atom) => relationOf(atom) === relation).length;
  const oppositePairs = Math.min(count(RELATION.behind), count(RELATION.ahead));
  const conflicts = Math.min(2, count(RELATION.conflict));
  return WEIGHTS[oppositePairs + 2 * conflicts]!;
}

class Features {
  readonly list: Feature[] = [];
  /** The hash of a set of atoms is their exclusive or. */
  readonly #byHash = new Map<number, Feature>();
  /** Memoises `of`. */
  readonly #subsets = new Map<number, Feature[]>();

  /** The features among these atoms: all their small subsets. A new one starts with `checkpoint`. */
  of(atoms: readonly number[], checkpoint: Checkpoint): Feature[] {
    const key = atoms.reduce((hash, atom) => hash ^ atom, 0);
    const known = this.#subsets.get(key);
    if (known !== undefined) return known;

    const features: Feature[] = [];
    const width = atoms.length > MAX_ATOMS.triples ? 2 : MAX_FEATURE_ATOMS;
    const subset: number[] = [];
    const usableAtoms = Math.min(atoms.length, MAX_ATOMS.pairs);
    // Adds the feature of `subset`, and of each extension of it by atoms from position `from` on.
    const visit = (hash: number, from: number): void => {
      let feature = this.#byHash.get(hash);
      if (feature === undefined) {
        feature = { checkpoint, weight: weightOf(subset), hits: 0, branch: 0 };
        this.list.push(feature);
        this.#byHash.set(hash, feature);
      }
      features.push(feature);
      if (subset.length >= width) return;

      for (let at = from; at < usableAtoms; at += 1) {
        subset.push(atoms[at]!);
        visit(hash ^ atoms[at]!, at + 1);
        subset.pop();
      }
    };

    visit(0, 0);
    this.#subsets.set(key, features);
    return features;
  }
}

export class Tree {
  readonly walk: Walk;
  readonly #dice: Dice;
  readonly #differences: Differences;
  readonly #branches: Branches;
  readonly #root: Checkpoint;
  readonly #features: { readonly [Of in Scope]: Features } = { pair: new Features(), cluster: new Features() };
  /** The features of the current move. */
  #reached: Feature[][] = [];
  /** Where the current branch started. */
  #start: Checkpoint;
  /** The length of the current branch. It is infinite while known moves are replayed. */
  #length = Infinity;
  /** The number of the current branch. */
  #branch = 0;

  /** `walk` has just booted. */
  constructor(walk: Walk, dice: Dice) {
    this.walk = walk;
    this.#dice = dice;
    this.#differences = new Differences(walk, (scope, atoms) => {
      // A new feature gets the root as its checkpoint for now. `#onMove` then gives it the real one.
      if (this.#length <= MAX_LENGTH) this.#reached.push(this.#features[scope].of(atoms, this.#root));
    });
    this.#branches = new Branches(walk, this.#differences, dice);
    walk.listener = { onHandled: (host) => this.#differences.onHandled(host), onMove: (move) => this.#onMove(move) };
    this.#root = { parent: undefined, moves: walk.moves, count: 1, length: ROOT_LENGTH, saved: this.#save(), tries: 0 };
    this.#start = this.#root;
  }

  /**
   * Restores a checkpoint, and extends `walk` from there. Returns the walk's step count and history length from
   * before the new work, so that the caller does not count those again.
   */
  branch(): { readonly steps: number; readonly events: number } {
    const { walk } = this;
    const checkpoint = this.#choose();
    // A checkpoint that has not been saved yet is reached by replaying its moves from its parent.
    const saved = checkpoint.saved ?? checkpoint.parent!.saved!;
    saved.restore();
    const { steps } = walk;
    if (checkpoint.saved === undefined) {
      this.#length = Infinity;
      for (const move of checkpoint.moves.slice(checkpoint.parent!.count, checkpoint.count)) {
        walk.sent = [];
        walk.play(move);
      }
      checkpoint.saved = this.#save();
    }

    const events = walk.history.length;
    checkpoint.tries += 1;
    this.#start = checkpoint;
    this.#branch += 1;
    this.#length = checkpoint.length;
    this.#branches.extend(checkpoint.saved.sent);
    return { steps, events };
  }

  #save(): Saved {
    const restoreWalk = this.walk.save();
    const seen = this.#differences.seen.slice();
    const restore = (): void => {
      restoreWalk();
      this.#differences.seen = seen.slice();
    };
    return { restore, sent: this.walk.sent.slice() };
  }

  /** The checkpoint to continue: the root, or the winner of a tournament among random features. */
  #choose(): Checkpoint {
    const dice = this.#dice;
    const features = this.#features[dice.pick<Scope>(["pair", "pair", "cluster"])].list;
    if (features.length === 0 || dice.chance(ROOT_SHARE)) return this.#root;

    let best = this.#root;
    let leastCost = Infinity;
    for (let left = TOURNAMENT_SIZE; left > 0; left -= 1) {
      const { checkpoint, hits, weight } = dice.pick(features);
      const cost = ((1 + PASSING_COST * hits + checkpoint.tries) * checkpoint.length) / weight;
      if (cost >= leastCost) continue;
      best = checkpoint;
      leastCost = cost;
    }
    return best;
  }

  /** Counts the features that the move has reached, and makes the walk so far their checkpoint if it is better. */
  #onMove(move: Move): void {
    // A move with `like` takes a pending input.
    const isDelivery = "like" in move && move.like.kind === "message";
    this.#length += isDelivery ? 1 : TRIGGER_LENGTH;
    if (this.#reached.length === 0) return;

    const { moves, isOver } = this.walk;
    const length = this.#length;
    let checkpoint: Checkpoint | undefined;
    for (const features of isOver ? [] : this.#reached) {
      for (const feature of features) {
        if (feature.branch === this.#branch) continue;
        feature.branch = this.#branch;
        feature.hits += 1;

        // A shorter walk replaces the checkpoint. Each try of the old one counts as extra length, so it is replaced
        // in time.
        const keepsCheckpoint = feature.hits > 1 && feature.checkpoint.length + feature.checkpoint.tries <= length;
        if (keepsCheckpoint) continue;
        checkpoint ??= { parent: this.#start, moves, count: moves.length, length, saved: undefined, tries: 0 };
        feature.checkpoint = checkpoint;
      }
    }
    this.#reached = [];
  }
}
