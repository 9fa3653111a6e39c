/**
 * A counter that never goes below zero, although a decrement needs no coordination: Balegas et al., “Extending
 * eventually consistent cloud databases for enforcing numeric invariants”, SRDS 2015. It uses escrow: a replica may
 * decrement only by the rights that it holds, which come from its own increments and from transfers.
 */
import type { Value } from "../../../sim/protocol.ts";
import { joinVectors } from "../context.ts";
import type { ReplicaId, Vector } from "../context.ts";
import type { DataType } from "../type.ts";
import { sumOf } from "./g-counter.ts";
import { balanceOf } from "./pn-counter.ts";

export interface Escrow {
  /**
   * The rights transferred between each pair of replicas, keyed as `n1.4>n2.17`. An increment is a transfer to itself.
   */
  readonly rights: Vector;
  /** The rights that each replica has consumed by decrementing. */
  readonly used: Vector;
}

const pair = (from: ReplicaId, to: ReplicaId): string => `${from}>${to}`;

export function rightsOf({ rights, used }: Escrow, replica: ReplicaId): number {
  let left = -(used[replica] ?? 0);
  for (const [key, count] of Object.entries(rights)) {
    const [from, to] = key.split(">");
    if (to === replica) left += count;
    else if (from === replica) left -= count;
  }
  return left;
}

const totalIncrements = ({ rights }: Escrow): number =>
  Object.entries(rights).reduce(
    (sum, [key, count]) => (key.split(">")[0] === key.split(">")[1] ? sum + count : sum),
    0,
  );

const incremented = (counts: Vector, key: string, by: number): Vector => ({ [key]: (counts[key] ?? 0) + by });

export const boundedCounter: DataType<Escrow> = {
  name: "bounded-counter",
  summary:
    "A counter that never goes below zero. Each replica decrements only its own share (escrow), and requests more when that runs out.",
  model: "counter",
  updates: ["increment", "decrement"],
  initial: { rights: {}, used: {} },
  value: (escrow) => totalIncrements(escrow) - sumOf(escrow.used),
  mutate({ rights, used }, { f, replica, value }) {
    if (f === "increment") {
      return { payload: { rights: incremented(rights, pair(replica, replica), value as number), used: {} } };
    }
    if (f === "decrement") return { payload: { rights: {}, used: incremented(used, replica, value as number) } };
    const [to, count] = value as readonly [ReplicaId, number];
    return { payload: { rights: incremented(rights, pair(replica, to), count), used: {} } };
  },
  join: (a, b) => ({ rights: joinVectors(a.rights, b.rights), used: joinVectors(a.used, b.used) }),
  refuse: (escrow, { f, replica, value }) =>
    f === "decrement" && rightsOf(escrow, replica) < (value as number) ? "no-rights" : undefined,
  share(escrow, replica, to): Value | undefined {
    const count = Math.ceil(rightsOf(escrow, replica) / 2);
    return count > 0 ? [to, count] : undefined;
  },
  specify: balanceOf,
};
