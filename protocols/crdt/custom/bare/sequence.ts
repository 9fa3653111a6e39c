/**
 * Generates random tests of a user's CRDT that need no network ("bare" sequences). Each step is a move: a replica
 * applies an update, merges a present or earlier state of another replica, or restarts from its encoded state.
 *
 *     n1 add(1)     n2 merges n1     n2 remove(1)     n3 merges n2     n3 merges n1 as of the first move
 */
import type { SwarmRandom } from "../../../../sim/protocol.ts";
import { isEncoded, type Definition } from "../definition.ts";
import type { Choose } from "../update.ts";

export type Move = {
  /** The ID increases along a sequence, and is unchanged by shrinking. */
  readonly id: number;
  /** The index of the node, from 0. */
  readonly node: number;
} &
  /** Calls the update `f`. `picks` has its random choices, and is filled in when the move is first executed. */
  (
    | { readonly kind: "update"; readonly f: string; readonly value: number; readonly picks: readonly number[] }
    /** Merges the state that `from` had after the move `asOf`. */
    | { readonly kind: "merge"; readonly from: number; readonly asOf: number }
    | { readonly kind: "restart" }
  );

export const KEY = "k1";
export const nodeName = (node: number): string => `n${node + 1}`;

/**
 * For each merge, the position of the move whose result it receives: the sender's last one up to `asOf` that left it
 * with a state. -1 if there is none, and for other moves.
 */
export function sourcesOf(moves: readonly Move[]): number[] {
  const sources: number[] = [];
  const leavesState = (position: number): boolean => moves[position]!.kind === "update" || sources[position]! >= 0;

  const sourceOfMerge = (from: number, asOf: number): number => {
    for (let position = sources.length - 1; position >= 0; position -= 1) {
      const { node, id } = moves[position]!;
      if (node === from && id <= asOf && leavesState(position)) return position;
    }
    return -1;
  };

  for (const move of moves) sources.push(move.kind === "merge" ? sourceOfMerge(move.from, move.asOf) : -1);
  return sources;
}

/**
 * Most bugs need few elements and many merges. Some need a long history, as when the tag `n1:10` sorts before `n1:9`.
 */
const LENGTHS = [6, 6, 12, 12, 12, 20, 20, 20, 30, 30, 30, 30, 40, 40, 60, 60, 120];
const RARE_LENGTH = 400;

/** Three replicas that compete for one element, which bugs like Riak's in the merge of an ORSWOT need. */
const CONTENDED = { nodes: 3, length: 40, weights: [1], domain: [1], updateShare: 0.45, staleShare: 0.5, stayShare: 0 };
const CONTENDED_SHARE = 0.25;

/** The parameters of one sequence. */
interface Mix {
  readonly nodes: number;
  readonly length: number;
  /** Each kind of update gets one of these as its relative frequency. */
  readonly weights: number[];
  /** The values that updates use. */
  readonly domain: number[];
  /** The probability that a move is an update, and not a merge. */
  readonly updateShare: number;
  /** The probability that a merge receives an earlier state of its sender. */
  readonly staleShare: number;
  /** The probability that a move stays on the node of the previous one, without a new sample. */
  readonly stayShare: number;
}

const variedMix = (random: SwarmRandom): Mix => ({
  nodes: random.pick([2, 3, 3, 3, 4, 5]),
  length: random.chance(0.01) ? RARE_LENGTH : random.pick(LENGTHS),
  weights: [1, 1, 2, 4],
  domain: random.pick(DOMAINS),
  updateShare: random.pick([0.25, 0.4, 0.5, 0.7, 0.9]),
  staleShare: random.pick([0, 0.2, 0.5]),
  stayShare: random.pick([0, 0, 0.5, 0.9]),
});

/** Each sequence has its own mix of updates, arguments and delays, as in swarm testing. */
export function generateMoves(type: Definition, random: SwarmRandom, fixedNodes: number | undefined): Move[] {
  const mix = random.chance(CONTENDED_SHARE) ? CONTENDED : variedMix(random);
  const nodes = fixedNodes ?? mix.nodes;
  const weightedUpdates = Object.keys(type.updates).flatMap((f) => Array<string>(random.pick(mix.weights)).fill(f));
  const argumentOf = argumentsFor(type, random, mix);
  const updateShare = nodes === 1 ? 1 : mix.updateShare;
  const restartShare = isEncoded(type) ? random.pick([0, 0.03]) : 0;

  const moves: Move[] = [];
  let node = 0;
  for (let id = 0; id < mix.length; id += 1) {
    if (!random.chance(mix.stayShare)) node = random.whole(0, nodes - 1);

    if (random.chance(restartShare)) {
      moves.push({ id, node, kind: "restart" });
    } else if (random.chance(updateShare)) {
      const f = random.pick(weightedUpdates);
      moves.push({ id, node, kind: "update", f, value: argumentOf(f), picks: [] });
    } else {
      const age = random.chance(mix.staleShare) ? staleness(id, random) : 0;
      const otherNode = (node + random.whole(1, nodes - 1)) % nodes;
      moves.push({ id, node, kind: "merge", from: otherNode, asOf: id - age });
    }
  }
  return [...moves, ...finalMerges(nodes, mix.length)];
}

/** How many moves old a merged state is: up to 8 in half of the cases, and otherwise any age. */
function staleness(movesSoFar: number, random: SwarmRandom): number {
  const maxAge = random.pick([Math.min(movesSoFar, 8), movesSoFar]);
  return random.whole(0, maxAge);
}

/** Merges around the ring of nodes, until every replica has every update. */
function finalMerges(nodes: number, firstId: number): Move[] {
  const moves: Move[] = [];
  for (let hop = 0; hop < 2 * nodes - 2; hop += 1) {
    const id = firstId + hop;
    moves.push({ id, node: (hop + 1) % nodes, kind: "merge", from: hop % nodes, asOf: id });
  }
  return moves;
}

/** 0 is falsy, and 1, 10 and 11 are prefixes of each other as text. */
const DOMAINS = [[1], [1, 2], [1, 2], [0, 1, 2], [1, 2, 10, 11], [0, 1, 2, 3, 4, 5, 6, 7]];
const AMOUNTS = [[1], [1, 2, 3], [1, 2, 3], [1, 10, 1_000, 2_000_000_000]];

/**
 * Returns a function that samples the argument of an update. A sequence has unique values, or a domain to pick from.
 */
function argumentsFor({ spec }: Definition, random: SwarmRandom, mix: Mix): (f: string) => number {
  const unused = random.shuffle(Array.from({ length: mix.length }, (_, value) => value));
  const hasLargeDomain = random.chance(mix.length > 60 ? 0.5 : 0.1);
  const domain = hasLargeDomain ? unused.slice(0, Math.floor(mix.length / 4)) : mix.domain;
  const amounts = random.pick(AMOUNTS);
  const uniqueShare = spec === "list" || spec === "register" ? 0.8 : 0.2;
  const hasUniqueValues = spec !== "add-wins-set" && random.chance(uniqueShare);

  return (f) => {
    if (f === "increment" || f === "decrement") return random.pick(amounts);
    return hasUniqueValues ? unused.pop()! : random.pick(domain);
  };
}

/** Picks the clock readings, positions and random arguments of updates. It favours one position, to cause conflicts. */
export function generateChoices(random: SwarmRandom): Choose {
  const skewShare = random.pick([0, 0.3, 1]);
  const favouriteShare = random.pick([0, 0, 0.5, 0.95]);
  const favouriteIndex = random.pick([0, 1, 1, Infinity]);

  return (limit, purpose) => {
    if (purpose === "clock" && !random.chance(skewShare)) return 0;
    if (purpose === "index" && random.chance(favouriteShare)) return Math.min(favouriteIndex, limit - 1);
    return random.whole(0, limit - 1);
  };
}
