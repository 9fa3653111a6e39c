/** What limits a design's capacity, and how many shards it takes to reach a target. */
import { countOf, formatCount } from "../../text/units.ts";
import { utilizationText } from "../../explain/utilization.ts";
import type { CapacityAnswer } from "./answer.ts";
import type { Limit } from "./search.ts";
import { CONFIDENCE, MOST_SHARDS } from "./shards.ts";

/** A resource that is idle most of the time may add latency, but it does not explain a growing backlog. */
const BUSY = 0.5;

export const rateText = (rate: number): string =>
  `${rate < 100 ? Number(rate.toPrecision(3)) : formatCount(Math.round(rate))}/s`;

export function limitText(limit: Limit): string {
  switch (limit.type) {
    case "constraint":
      return `the constraint on ${limit.name} fails`;
    case "backlog":
      return `the backlog of ${limit.name} grows`;
    case "saturation":
      return "the bottleneck is never idle";
    case "errors":
      return "operations fail or time out";
    case "undecided":
      return "a run at a higher rate was aborted, or had an unknown check";
    case "range":
      return "the highest rate of `capacity.between` passed";
  }
}

export function capacitySentences(answer: CapacityAnswer): string[] {
  const { rate, limit, bottleneck } = answer;
  const isOpen = limit.type === "range" || limit.type === "undecided";
  const sentences = [
    isOpen
      ? `Its capacity is at least ${rateText(rate)}: ${limitText(limit)}.`
      : `Above about ${rateText(rate)}, ${limitText(limit)}.`,
  ];
  if (bottleneck && (isOpen || limit.type === "constraint" || bottleneck.share >= BUSY)) {
    sentences.push(`The bottleneck is ${utilizationText(bottleneck)} utilisation.`);
  } else if (!isOpen) {
    const busiest = bottleneck ? ` (the busiest is ${utilizationText(bottleneck)})` : "";
    sentences.push(
      `No CPU, disk or link is saturated${busiest}, so check the protocol's workers, locks and batch sizes.`,
    );
  }
  return sentences;
}

/** The first sentence is the answer. Empty without a target. */
export function shardSentences({ extrapolated }: CapacityAnswer): string[] {
  if (extrapolated === undefined) return [];
  const { target, perShard, nodes, keys, shards, ifEven, hottestKey } = extrapolated;
  const wanted = rateText(target);
  const basis = `extrapolated from one simulated shard that sustains ${rateText(perShard)}`;
  if (shards === 1) return [`One shard of ${countOf(nodes, "node")} serves ${wanted}.`];
  if (hottestKey > perShard) {
    return [
      `No number of shards serves ${wanted}, ${basis}.`,
      `The hottest of the ${countOf(keys, "key")} in \`workload.keys\` alone gets ${rateText(hottestKey)}.`,
    ];
  }
  const size = shards === null ? `more than ${formatCount(MOST_SHARDS)}` : `about ${formatCount(shards)}`;
  return [
    `${wanted} needs ${size} shards of ${countOf(nodes, "node")}, ${basis}.`,
    `An even load would need ${formatCount(ifEven)}. The estimate keeps the hottest shard within that rate with ` +
      `${100 * CONFIDENCE}% probability when keys are hashed; the hottest key gets ${rateText(hottestKey)}.`,
    "It assumes that shards share no machine and no transaction.",
  ];
}
