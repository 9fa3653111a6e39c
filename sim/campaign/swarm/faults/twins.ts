/**
 * Generates Byzantine faults as twins. A twin is a second instance of a node with the same identity. Partitions put
 * the two instances on different sides, so they get different inputs, and together act like one node that
 * equivocates.
 */
import { twinOf } from "../../../protocol/search/twins.ts";
import type { RunContext } from "../context.ts";
import type { Fields } from "../data.ts";
import { DeclarationError } from "../declared.ts";
import { fault, starts, type Stage } from "./patterns.ts";

/** Most protocols start with the first node as leader, and a leader has the most to equivocate about. */
const FIRST_NODE_SHARE = 0.5;
/** The share of partitions that heal halfway. The others last until the next one starts. */
const HEALED_SHARE = 0.25;
/** In milliseconds. Each run picks one of these limits. */
const LONGEST_PARTITIONS = [100, 400, 900];

/** How many nodes may have a twin: what the protocol declares, but never all of them. */
export function toleratedBy({ protocol, nodes, options }: RunContext): number {
  try {
    return Math.min(nodes.length - 1, protocol.twins?.tolerated?.({ nodes, options }) ?? 0);
  } catch (error) {
    throw new DeclarationError(`the protocol's \`twins.tolerated\` threw ${String(error)}`, { cause: error });
  }
}

/**
 * The items of `faults` for the twins and their partitions. Empty if none is tolerated, or the user wrote a twin.
 */
export function twinItems(context: RunContext, stage: Stage): Fields[] {
  const { nodes, stated } = context;
  const { dice, clients, until } = stage;
  const count = toleratedBy(context);
  if (!(count >= 1) || stated.faults?.some((item) => "twin" in item) === true) return [];
  const order = dice.chance(FIRST_NODE_SHARE) ? nodes : dice.shuffle(nodes);
  const faulty = order.slice(0, count);
  const correct = order.slice(count);
  const longest = dice.pick(LONGEST_PARTITIONS);
  const times = stage.kinds.includes("partition") ? starts(stage, longest / 4, longest) : [];
  const partitions = times.flatMap((at, nth) => {
    // One side has the faulty nodes and the other their twins. The correct nodes and the clients are split evenly.
    const partition = dice.shuffle([[...faulty], faulty.map(twinOf)]);
    for (const others of [correct, context.allows("clientFaults") ? clients : []]) {
      for (const [position, name] of dice.shuffle(others).entries()) partition[position % 2]!.push(name);
    }
    const length = (times[nth + 1] ?? until) - at;
    return fault(stage, at, dice.chance(HEALED_SHARE) ? length / 2 : length, { partition });
  });
  return [{ at: "0s", twin: faulty }, ...partitions];
}
