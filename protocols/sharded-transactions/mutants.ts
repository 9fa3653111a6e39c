import type { Mutant } from "../../sim/protocol.ts";
import { call, type Rules } from "./context.ts";
import { onPrepared, successOf } from "./coordinator.ts";
import { ABORTED, finish, operations, shardRules, type ShardRules } from "./shard.ts";
import { intentOn, uncertainVersion } from "./snapshot.ts";

type About = Pick<Mutant, "summary" | "needs" | "asks">;

const serializable = { isolation: "serializable" };
const snapshot = { isolation: "snapshot" };
const commitWait = { ...serializable, clocks: "commit-wait" };
const uncertainty = { ...serializable, clocks: "uncertainty-interval" };

const outsideShards: { readonly [name: string]: About & { readonly rules: Partial<Rules> } } = {
  "no-vote-ignored": {
    summary: "A coordinator commits if the primary shard voted yes, whatever the other shards voted.",
    rules: { mayCommit: ({ prepared, primary }) => prepared.includes(primary) },
  },
  "acknowledges-before-decision": {
    summary: "A coordinator acknowledges a transaction once all shards have voted, before the decision is replicated.",
    rules: {
      onPrepared(state, transaction, ctx) {
        ctx.reply(transaction.request, successOf(transaction, ctx));
        onPrepared(state, transaction, ctx);
      },
    },
  },
  "participant-aborts-alone": {
    summary: "When a lock expires, the shard aborts the transaction without asking the primary shard.",
    rules: { onLockExpired: (shard, id, _, ctx) => call(ctx, shard, "finish", { id, decision: ABORTED }, null) },
  },
  "locks-never-expire": {
    summary: "Nothing resolves the locks of a crashed coordinator, so its keys stay blocked for ever.",
    rules: { onLockExpired() {} },
  },
  "commits-at-start-timestamp": {
    summary:
      "A transaction commits just above its start timestamp, so its writes appear inside snapshots that are in use.",
    needs: snapshot,
    rules: { commitTimestamp: ({ startTs }) => (startTs ?? 0) + 1 },
  },
  "no-commit-wait": {
    summary: "A coordinator acknowledges a transaction before its timestamp has passed on every clock.",
    needs: commitWait,
    rules: { commitWait: () => 0 },
  },
  "reads-at-earliest": {
    summary: "A read-only transaction takes the earliest time of its TrueTime interval, not the latest.",
    needs: commitWait,
    rules: { readTimestamp: (_, { now, options }) => now - options.epsilon },
  },
};

const insideShards: { readonly [name: string]: About & { readonly rules: Partial<ShardRules> } } = {
  "no-read-locks": {
    summary: "A serializable transaction locks only the keys that it writes.",
    needs: serializable,
    rules: { readLocks: () => [] },
  },
  "no-write-conflict-check": {
    summary: "A transaction may overwrite a version that is newer than its snapshot, which loses that update.",
    needs: snapshot,
    rules: { hasWriteConflict: () => false },
  },
  "reads-ignore-locks": {
    summary: "A snapshot read skips locks, so it misses a transaction that has committed on its primary shard only.",
    needs: snapshot,
    rules: { blocksRead: () => false },
  },
  "no-rollback-record": {
    summary:
      "The primary shard reports an unknown transaction as aborted without recording that, so a delayed prepare can still commit it.",
    rules: { abortUndecided: (shard, id) => void (shard.prepared.has(id) && finish(shard, id, ABORTED)) },
  },
  "retry-applied-twice": {
    summary: "The primary shard forgets which operations have ended, so a client's retry commits again.",
    rules: { outcomeOf: () => undefined },
  },
  "uncertain-intent-ignored": {
    summary: "A read skips a prepared write in its uncertainty interval, which may already have been acknowledged.",
    needs: uncertainty,
    rules: { mayPrecede: (prepareTs, { readTs }) => prepareTs <= readTs },
  },
  "uncertain-value-under-intent": {
    summary: "A read that skips a newer prepared write also skips the committed value beneath it that is uncertain.",
    needs: uncertainty,
    rules: {
      uncertainVersion: (shard, key, read) => (intentOn(shard, key) ? undefined : uncertainVersion(shard, key, read)),
    },
  },
  "reads-not-recorded": {
    summary: "A shard forgets the timestamps at which it was read, so a later write can commit beneath a snapshot.",
    needs: uncertainty,
    rules: { noteRead() {} },
  },
};

/** The bugs in the shards' state machine, as `raftWith` takes them. */
export const machineMutants = Object.fromEntries(
  Object.entries(insideShards).map(([name, { rules, ...about }]) => [
    name,
    { ...about, ...operations({ ...shardRules, ...rules }) },
  ]),
);

/** All of the protocol's mutants. `ofPart` has those that `raftWith` made of `machineMutants`. */
export function mutantsWith(ofPart: { readonly [name: string]: Mutant }): { readonly [name: string]: Mutant } {
  const lifted = Object.entries(insideShards).map(([name, { rules: _, ...about }]) => [
    name,
    { ...about, parts: { shard: { rules: ofPart[name]?.rules } } },
  ]);
  return { ...outsideShards, ...Object.fromEntries(lifted) };
}
