/** Chooses the keys of transactions and transfers so that a given share of them spans several shards. */
import { freeze } from "../../data/freeze.ts";
import type { Stream } from "../../kernel/stream.ts";
import type { Value } from "../../protocol.ts";

export interface Sharding {
  /** The share of operations that span shards, from 0 to 1. */
  readonly share: number;
  shardOf(key: string): string | number;
}

type Step = readonly [f: string, key: string];

/** Resampling keeps the workload's key distribution. A shard that this many samples miss counts as having no keys. */
const MAX_SAMPLES = 1000;

function sampleKey(sample: (attempt: number) => string, fits: (key: string) => boolean, otherwise: string): string {
  for (let attempt = 0; attempt < MAX_SAMPLES; attempt += 1) {
    const key = sample(attempt);
    if (fits(key)) return key;
  }
  return otherwise;
}

/**
 * Adjusts a transaction's keys. With the probability `share` it is to cross shards: unless it does already, its last
 * step moves to another shard, and a lone step gets a second. Otherwise all steps move to the first one's shard.
 */
export function placeSteps(
  steps: readonly Step[],
  { share, shardOf }: Sharding,
  stream: Stream,
  sample: (attempt: number) => string,
): readonly Step[] {
  const first = steps[0] as Step;
  const isLocal = (key: string): boolean => shardOf(key) === shardOf(first[1]);
  if (stream.double() >= share) {
    return steps.map(([f, key]) => [f, isLocal(key) ? key : sampleKey(sample, isLocal, first[1])]);
  }
  if (steps.some(([, key]) => !isLocal(key))) return steps;
  const [f, key] = steps.at(-1) as Step;
  return [first, ...steps.slice(1, -1), [f, sampleKey(sample, (other) => !isLocal(other), key)]];
}

/** Replaces the receiving account with one on the sender's shard, or on another, if there is one. */
export function placeTransfer(transfer: Value, accounts: readonly string[], sharding: Sharding, stream: Stream): Value {
  const { from } = transfer as { readonly from: string };
  const crosses = stream.double() < sharding.share;
  const home = sharding.shardOf(from);
  const others = accounts.filter((to) => to !== from && (sharding.shardOf(to) !== home) === crosses);
  if (others.length === 0) return transfer;
  return freeze({ ...(transfer as object), to: others[stream.below(others.length)] as string });
}
