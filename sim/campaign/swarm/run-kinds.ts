/** How a hunt divides its seeds among kinds of run. */

/** Seeds out of every cycle. A long run costs about as much as ten usual ones. */
const SEEDS = {
  /** A few fault patterns, for a few timeouts. */
  usual: 16,
  /** Episodes of held messages, restarts and bursts, for bugs that need a particular order. */
  phased: 9,
  /** A few concurrent operations for each key of a new cluster, while half of all messages are slow. */
  tiny: 9,
  /** Partitions, restarts and late messages without a pause, for twenty timeouts or so. */
  churn: 18,
  /** An outage that outlasts a retention period, and then another fault or an operator's command. */
  outlasting: 7,
  /** Hundreds of operations, and faults for dozens of timeouts. */
  long: 2,
};

export type RunKind = keyof typeof SEEDS;

/** Each kind is spread evenly through the cycle. */
const CYCLE: readonly RunKind[] = (Object.entries(SEEDS) as [RunKind, number][])
  .flatMap(([kind, count]) => Array.from({ length: count }, (_, nth) => ({ kind, at: (nth + 0.5) / count })))
  .sort((a, b) => a.at - b.at)
  .map(({ kind }) => kind);

/** A seed's kind of run, and how many seeds from 1 on had that kind before it. */
export function placeOfSeed(seed: number): { readonly kind: RunKind; readonly index: number } {
  const position = Math.max(0, seed - 1);
  const at = position % CYCLE.length;
  const kind = CYCLE[at]!;
  const earlier = CYCLE.slice(0, at).filter((other) => other === kind).length;
  return { kind, index: Math.floor(position / CYCLE.length) * SEEDS[kind] + earlier };
}
