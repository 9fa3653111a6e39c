/** replica-set with one rule broken. The page says which of these MongoDB has had. */
import type { Mutant } from "../../sim/protocol.ts";
import { timeAt } from "./oplog.ts";
import type { Rules } from "./rules.ts";

const session = { readConcern: "majority", causalConsistency: true, readPreference: "nearest" };

export const mutants: { readonly [name: string]: Mutant & { readonly rules?: Partial<Rules> } } = {
  "votes-by-timestamp": {
    summary: "Voters compare the last entries' timestamps and ignore their terms, as protocol version 0 did.",
    rules: { isUpToDate: ({ lastTime }, { oplog }) => lastTime >= timeAt(oplog, oplog.length) },
  },
  "follows-deposed-primary": {
    summary: "A secondary copies the oplog of a primary from an earlier term, and rolls back to do so.",
    rules: { acceptsTerm: () => true },
  },
  "commit-point-on-wrong-branch": {
    summary: "A secondary adopts the commit point before it has rolled back, so majority reads see doomed writes.",
    rules: { commitPoint: (primaryCommitted, { oplog }) => Math.min(primaryCommitted, oplog.length) },
  },
  "dirty-majority-reads": {
    summary: "A majority read returns the member's latest data, which may be rolled back.",
    needs: session,
    asks: ["read"],
    rules: { snapshotLength: ({ oplog }) => oplog.length },
  },
  "unconfirmed-linearizable-reads": {
    summary: "A linearizable read skips its no-op write, so a deposed primary returns stale data.",
    needs: { readConcern: "linearizable", readPreference: "primary", causalConsistency: false },
    asks: ["read"],
    rules: { confirmsLeadership: () => false },
  },
  "reads-keep-operation-time": {
    summary:
      "Only writes advance a session's operation time, so its next read can go to a member that is further behind.",
    needs: session,
    asks: ["read"],
    rules: { advancesSession: (f) => f === "write" },
  },
  "wall-clock-timestamps": {
    summary: "The primary timestamps entries with its own clock, even if that is behind the cluster time.",
    rules: { nextTime: (_, now) => now },
  },
  "retry-applied-twice": {
    summary: "The primary does not recognize a retried write, and applies it again.",
    rules: { earlierAttempt: () => undefined },
  },
};
