/** How long push gossip takes to reach every node, for the deadlines of protocols that replicate by it. */
import { ms, type Guarantees } from "../../sim/protocol.ts";

/** With a longer gossip period, the default deadline of one second for `converged: true` allows too few rounds. */
const SHORT_PERIOD = ms(500);
/** The number of rounds in that second, at the default period. */
const FEWEST_ROUNDS = 5;
/** ln(10⁶): one update in a million may need more rounds. */
const TAIL = 14;

/** The logarithm of `target` to the base `factor`, rounded up. `Math.log` differs between JavaScript engines. */
function stepsTo(target: number, factor: number): number {
  let steps = 0;
  for (let reached = 1; reached < target; reached *= factor) steps += 1;
  return steps;
}

/**
 * The informed nodes multiply by `fanout + 1` in each round, and the last uninformed ones then shrink by a factor of
 * e^fanout (Pittel, “On spreading a rumor”, 1987, for a fanout of 1).
 */
export function gossipRounds(nodes: number, fanout: number): number {
  if (fanout >= nodes - 1) return FEWEST_ROUNDS;
  return Math.max(FEWEST_ROUNDS, stepsTo(nodes, fanout + 1) + Math.ceil((stepsTo(nodes, Math.E) + TAIL) / fanout));
}

/**
 * The deadline of `converged`, if slow gossip needs a longer one than usual. A small fanout counts as slow if
 * `leastPeriod` is given. `period` is undefined if a variant has replaced the option.
 */
export function gossipDeadline(
  period: readonly number[] | undefined,
  fanout: number | undefined,
  nodes: number,
  leastPeriod?: number,
): Guarantees {
  const periodNs = period?.[1] ?? 0;
  if (periodNs <= SHORT_PERIOD && leastPeriod === undefined) return {};
  return { converged: { within: gossipRounds(nodes, fanout ?? nodes) * Math.max(periodNs, leastPeriod ?? 0) } };
}
