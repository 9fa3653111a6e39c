/**
 * Injected bugs: primary-backup with one rule broken. `needs` has the options under which a bug shows, and `asks` the
 * operations that reveal it.
 */
import type { Mutant } from "../../sim/protocol.ts";
import { rowCount } from "./log.ts";
import { isAtLeast, positionAt } from "./replica.ts";
import type { Rules } from "./rules.ts";

type Mutants = { readonly [name: string]: Mutant & { readonly rules: Partial<Rules> } };

const needs = { readFrom: "backups", staleReads: "wait-for-position" };

export const replicaMutants: Mutants = {
  "position-dropped-after-read": {
    summary: "A session drops its position once one backup has caught up, although others may not have.",
    needs,
    asks: ["read"],
    rules: { tokenAfterRead: () => null },
  },
  "reads-keep-position": {
    summary: "Only writes advance a session's position, so its next read can go to a backup with more lag.",
    needs,
    asks: ["read"],
    rules: { tokenAfterRead: () => undefined },
  },
  "waits-for-receipt": {
    summary: "A read waits until the backup has stored the session's position, not until it has applied it.",
    needs,
    asks: ["read"],
    rules: { hasReached: (state, session) => isAtLeast(positionAt(state, state.log.length), session) },
  },
  "applies-out-of-order": {
    summary: "A backup shows a write as soon as its own lag has elapsed, so it exposes commits in another order.",
    needs,
    asks: ["read"],
    rules: {
      visibleRows(state, key, length) {
        const due = [...state.unapplied.entries()].filter(([, isDue]) => isDue).map(([end]) => end);
        return rowCount(state, key, Math.max(length, ...due));
      },
    },
  },
};

export const mutants: Mutants = {
  "promotes-anybody": {
    summary: "The controllers promote the first backup that reports, however far behind it is.",
    rules: { isBetter: () => false, reportsNeeded: () => 1 },
  },
  "longest-log-wins": {
    summary:
      "The controllers promote the database with the longest log, even if it ends in uncommitted writes of a deposed primary.",
    rules: { isBetter: (report, other) => report.length > other.length },
  },
  "one-backup-short": {
    summary: "The primary acknowledges a write when it is one backup short of a majority.",
    rules: { backupsNeeded: (databases) => Math.floor(databases / 2) - 1 },
  },
  "commit-old-epoch": {
    summary:
      "A new primary commits writes of an earlier epoch by counting replicas, so a later failover can discard them (Figure 8 of the Raft paper).",
    rules: { mayCommit: () => true, firstEntries: () => [] },
  },
  "reads-uncommitted": {
    summary: "Reads return rows that are not yet replicated and that a failover may discard (dirty reads).",
    asks: ["read"],
    rules: { visibleLength: ({ log }) => log.length },
  },
  "promotes-asynchronous-standby": {
    summary: "The controllers promote a backup that is not the synchronous standby and may lack acknowledged writes.",
    needs: { replication: "synchronous-standby" },
    rules: { isInSync: () => true },
  },
  "promotes-standby-too-early": {
    summary: "The controllers promote a newly appointed synchronous standby before it has caught up.",
    needs: { replication: "synchronous-standby" },
    rules: {
      isInSync: (database, _, { standby, formerPrimary }) => database === standby || database === formerPrimary,
    },
  },
  "lease-too-long": {
    summary: "A primary keeps serving after its lease has expired, and returns stale reads after a failover.",
    rules: { mayServe: () => true },
  },
  "previous-not-compared": {
    summary:
      "A backup appends entries without checking the one before them, and so keeps writes that the primary lacks.",
    rules: { previousMatches: () => true },
  },
  "old-primary-obeyed": {
    summary: "Backups accept entries from a deposed primary.",
    rules: { acceptsEpoch: (epoch, current) => epoch <= current },
  },
};
