/**
 * The "bare" search for a bug in a user's CRDT: it applies random sequences of moves (updates and merges) directly to
 * replicas, and shrinks the first that fails. Without a network, it tries far more orders per second.
 * A "thorough" execution also checks the laws of merging. An "encoded" type is one with `create` and `encode`.
 */
import type { BareSearch } from "../../../../sim/protocol/search/bare-search.ts";
import type { SwarmRandom } from "../../../../sim/protocol.ts";
import { isEncoded, type Definition } from "../definition.ts";
import { counterexampleOf } from "./counterexample.ts";
import { Execution } from "./execution.ts";
import { generateChoices, generateMoves } from "./sequence.ts";
import { shrinkMoves } from "./shrink.ts";

const MOVES_PER_SEED = 4_000;
/** The first sequences, up to this share of the moves, also check the laws, which takes several times as long. */
const THOROUGH_SHARE = { plain: 0.15, encoded: 0.01 };

/**
 * Returns the counts, and a counterexample if one was found. Before each move it yields a function that describes the
 * sequence so far.
 */
export function* bareSearch(type: Definition, random: SwarmRandom, nodes: number | undefined): BareSearch {
  const counts = { updates: 0, merges: 0 };
  const executions = search(type, random, nodes, counts);
  for (;;) {
    const { done, value } = executions.next();
    if (done === true) return { ...counts, counterexample: value && counterexampleOf(type, value.performed) };
    yield () =>
      counterexampleOf(
        type,
        value.performed.map(({ move, made }) => ({ move, made })),
      );
  }
}

/** Yields the current execution before each move, and returns the smallest that failed. */
function* search(
  type: Definition,
  random: SwarmRandom,
  nodes: number | undefined,
  counts: { updates: number; merges: number },
): Generator<Execution, Execution | undefined> {
  for (let movesLeft = MOVES_PER_SEED; movesLeft > 0;) {
    const moves = generateMoves(type, random, nodes);
    const isThorough = 1 - movesLeft / MOVES_PER_SEED < THOROUGH_SHARE[isEncoded(type) ? "encoded" : "plain"];
    const execution = new Execution(type, isThorough);
    const problem = yield* execution.run(moves, generateChoices(random));
    movesLeft -= moves.length;
    counts.updates += execution.updates.length;
    counts.merges += execution.merges;
    if (problem === undefined) continue;

    const smaller = isThorough ? execution : yield* shrinkMoves(type, execution, false);
    // The simulator is thorough, and must stop at the same step.
    const repeated = new Execution(type, true);
    if ((yield* repeated.run(smaller.performed.map(({ move }) => move))) !== undefined) {
      return yield* shrinkMoves(type, repeated, true);
    }
    throw new Error(
      `a sequence of updates and merges failed, but not when it was repeated: ${problem}. \`value\` and \`encode\` must not change the state, and the type must keep nothing in module-level variables`,
    );
  }
  return undefined;
}
