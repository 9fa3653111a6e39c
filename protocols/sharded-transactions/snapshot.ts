/** A shard's part in a read-only transaction whose timestamp comes from a clock. */
import type { Prepared, Requests, Response, Shard, ShardRules, Stored } from "./shard.ts";
import { UNWRITTEN, type Version } from "./steps.ts";

/** A snapshot that needs an older version of a key restarts its transaction. */
export const VERSIONS_KEPT = 8;

/** Every later write to this shard gets a timestamp above this one. */
export function noteTimestamp(shard: Shard, timestamp: number): void {
  shard.highWater = Math.max(shard.highWater ?? -Infinity, timestamp);
}

/** At least `wanted`, and above every timestamp at which this shard has been read or written. */
export function nextTimestamp(shard: Shard, wanted: number): number {
  noteTimestamp(shard, Math.max(wanted, (shard.highWater ?? -Infinity) + 1));
  return shard.highWater as number;
}

/** The write that a prepared transaction is about to make: CockroachDB's intent. */
export const intentOn = (shard: Shard, key: string): Prepared | undefined =>
  [...shard.prepared.values()].find(({ writes }) => Object.hasOwn(writes, key));

/** The newest version in the uncertainty interval, above `readTs` and up to `limit`. */
export const uncertainVersion = (
  shard: Shard,
  key: string,
  { readTs, limit }: Requests["snapshot"],
): Stored | undefined =>
  shard.data.get(key)?.find(({ commitTs }) => (commitTs as number) > readTs && (commitTs as number) <= limit);

export function readSnapshot(shard: Shard, request: Requests["snapshot"], rules: ShardRules): Response {
  const { keys, readTs } = request;
  rules.noteRead(shard, readTs);
  const intents = keys.flatMap((key) => intentOn(shard, key) ?? []);
  if (intents.some(({ prepareTs = 0 }) => rules.mayPrecede(prepareTs, request))) return { refused: "locked" };
  const uncertain = keys.flatMap((key) => rules.uncertainVersion(shard, key, request)?.commitTs ?? []);
  if (uncertain.length > 0) return { refused: "uncertain", timestamp: Math.max(...uncertain) };

  const read: { [key: string]: Version } = {};
  const timestamps: { [key: string]: number } = {};
  for (const key of keys) {
    const versions = shard.data.get(key) ?? [];
    const visible = versions.find(({ commitTs }) => (commitTs as number) <= readTs);
    if (visible === undefined && versions.length === VERSIONS_KEPT) return { refused: "conflict" };
    read[key] = visible === undefined ? UNWRITTEN : { value: visible.value, number: visible.number };
    if (visible !== undefined) timestamps[key] = visible.commitTs as number;
  }
  return { read, timestamps };
}
