/**
 * Shrinks a failing sequence of moves (see sequence.ts). Three passes repeat until none finds a simpler failure: remove
 * moves, use fewer nodes, and simplify single moves. Any failure counts, because the shortest is the easiest to read.
 *
 * The functions are generators that yield the current execution before each move, as `Execution.run` does.
 */
import type { Definition } from "../definition.ts";
import { Execution } from "./execution.ts";
import type { Move } from "./sequence.ts";

/** The budget of moves for all attempts together. */
const MAX_MOVES = 60_000;

/** Returns the simplest failing execution that it finds. */
export function* shrinkMoves(
  type: Definition,
  failed: Execution,
  isThorough: boolean,
): Generator<Execution, Execution> {
  const shrinker = new Shrinker(type, failed, isThorough);
  let previousBest: Execution;
  do {
    previousBest = shrinker.best;
    yield* shrinker.removeMoves();
    yield* shrinker.removeNode();
    yield* shrinker.simplifyMoves();
  } while (shrinker.best !== previousBest);
  return shrinker.best;
}

class Shrinker {
  /** The simplest failing execution so far. */
  best: Execution;
  readonly #type: Definition;
  readonly #isThorough: boolean;
  #movesLeft = MAX_MOVES;

  constructor(type: Definition, failed: Execution, isThorough: boolean) {
    this.best = failed;
    this.#type = type;
    this.#isThorough = isThorough;
  }

  get #moves(): Move[] {
    return this.best.performed.map(({ move }) => move);
  }

  /** Removes runs of consecutive moves. Long runs are tried end to end and halved, and short ones at every position. */
  *removeMoves(): Generator<Execution, void> {
    let runLength = Math.floor(this.#moves.length / 2);
    while (runLength >= 1) {
      const isLong = runLength > 3;
      let start = 0;
      while (start < this.#moves.length) {
        const stillFails = yield* this.#attempt(this.#moves.toSpliced(start, runLength));
        if (!stillFails) start += isLong ? runLength : 1;
      }
      runLength = isLong ? Math.floor(runLength / 2) : runLength - 1;
    }
  }

  *removeNode(): Generator<Execution, void> {
    for (const moves of withFewerNodes(this.#moves)) {
      const stillFails = yield* this.#attempt(moves);
      if (stillFails) return;
    }
  }

  *simplifyMoves(): Generator<Execution, void> {
    for (let position = 0; position < this.#moves.length; position += 1) {
      for (const move of simplerMoves(this.#moves, position)) {
        const stillFails = yield* this.#attempt(this.#moves.with(position, move));
        if (stillFails) break;
      }
    }
  }

  /** Runs a candidate if the budget allows. If it fails, it becomes the best, and the result is true. */
  *#attempt(moves: readonly Move[]): Generator<Execution, boolean> {
    this.#movesLeft -= moves.length;
    if (this.#movesLeft < 0) return false;

    const execution = new Execution(this.#type, this.#isThorough);
    const problem = yield* execution.run(moves);
    if (problem === undefined) return false;
    this.best = execution;
    return true;
  }
}

/** Yields candidates in which one node's moves are reassigned to a node with a lower number. */
function* withFewerNodes(moves: readonly Move[]): Generator<Move[]> {
  for (const oldNode of new Set(moves.map(({ node }) => node))) {
    for (let newNode = 0; newNode < oldNode; newNode += 1) yield reassign(moves, oldNode, newNode);
  }
}

/** Renames a node, and drops the merges of a node with itself that result. */
function reassign(moves: readonly Move[], oldNode: number, newNode: number): Move[] {
  const renamed = (node: number): number => (node === oldNode ? newNode : node);
  const result: Move[] = [];
  for (const move of moves) {
    const node = renamed(move.node);
    if (move.kind !== "merge") result.push({ ...move, node });
    else if (renamed(move.from) !== node) result.push({ ...move, node, from: renamed(move.from) });
  }
  return result;
}

/** Yields simpler forms of one move: a merge of the sender's latest state, or an update with smaller numbers. */
function* simplerMoves(moves: readonly Move[], position: number): Generator<Move> {
  const move = moves[position]!;
  if (move.kind === "merge" && move.asOf < move.id) yield { ...move, asOf: move.id };
  if (move.kind !== "update") return;

  for (const [index, pick] of move.picks.entries()) {
    if (pick > 0) yield { ...move, picks: move.picks.with(index, 0) };
    if (pick > 1) yield { ...move, picks: move.picks.with(index, pick - 1) };
  }

  // Distinct values stay distinct, so that a reader can follow each.
  const isTaken = (value: number): boolean =>
    moves.some((other) => other !== move && other.kind === "update" && other.value === value);
  let freeValue = 1;
  while (isTaken(freeValue)) freeValue += 1;
  if (freeValue < move.value || move.value === 0) yield { ...move, value: freeValue };
}
