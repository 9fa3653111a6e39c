/** Finds the acknowledged writes that lost to another write in a last-write-wins store, and why. */
import type { UndoCause } from "./notes.ts";
import { versionsOf, type ClockReading, type RankedVersion } from "./register.ts";
import type { GoneWrite, StoreContext } from "./store.ts";
import type { Write } from "./writes.ts";

/** Where a write's messages went. */
export interface WriteRoute {
  readonly invokedNs: number;
  readonly client: ClockReading;
  /** The node that last received its request. */
  coordinator: ClockReading | undefined;
  /** The event that sent its first successful reply, or Infinity. */
  replied: number;
  /** The versions of other writes that nodes held after handling it. */
  readonly encountered: RankedVersion[];
}

type Routes = ReadonlyMap<Write, WriteRoute>;

export interface Conflicts {
  /** The writes that lost to one that had not seen them. Each has the write that a node preferred to it, if one did. */
  readonly discarded: Map<Write, Write | undefined>;
  /** The writes that lost to a different value which was acknowledged before they began. */
  readonly undone: Map<Write, UndoCause>;
}

export function findConflicts(context: StoreContext, routes: Routes, gone: ReadonlyMap<Write, GoneWrite>): Conflicts {
  const conflicts: Conflicts = { discarded: new Map(), undone: new Map() };

  for (const write of context.writes.acknowledged) {
    const versions = versionsOf(write).toSorted((a, b) => b.rank - a.rank);
    const best = versions[0];
    if (best === undefined || gone.has(write)) continue;

    const highestHeldRank = best.register.versions.findLastIndex(({ firstHeldAt }) => firstHeldAt !== undefined);
    if (highestHeldRank <= best.rank) continue;

    const replacements = versions.flatMap(({ replacedBy }) => replacedBy ?? []);
    const winner = [...replacements, ...routes.get(write)!.encountered].find(({ rank }) => rank > best.rank);
    const wasOverwritten = versions.some(({ isOverwritten }) => isOverwritten);
    if (!wasOverwritten) conflicts.discarded.set(write, winner?.writes[0]);

    if (winner === undefined || winner.value === write.value) continue;
    const winnerWasEarlier = winner.writes.some(({ ack }) => ack < write.id);
    if (winnerWasEarlier) conflicts.undone.set(write, whyUndone(write, { loser: best, winner }, routes, context));
  }
  return conflicts;
}

/** Why `write`, whose version is `loser`, lost to an earlier write. */
function whyUndone(
  write: Write,
  { loser, winner }: { readonly loser: RankedVersion; readonly winner: RankedVersion },
  routes: Routes,
  context: StoreContext,
): UndoCause {
  const firstHeldAt = winner.firstHeldAt!;
  const isLateRetry = firstHeldAt.event > write.id && winner.acknowledged.length === 0;
  if (isLateRetry) return { by: "retry", node: context.nameOf(winner.coordinator?.endpoint ?? firstHeldAt.node) };

  // A clock is named only if it was ahead by more than the time between the two writes.
  const earlierWrite = winner.writes[0]!;
  const { invokedNs, client } = routes.get(write)!;
  const gapNs = invokedNs - earlierWrite.ackNs;
  const clockPairs = [
    { fast: routes.get(earlierWrite)!.client, slow: client },
    { fast: winner.coordinator, slow: loser.coordinator },
  ];
  for (const { fast, slow } of clockPairs) {
    if (fast === undefined || slow === undefined) continue;
    const aheadNs = Math.round(fast.skewNs - slow.skewNs);
    if (aheadNs > gapNs) {
      return { by: "clock", node: context.nameOf(fast.endpoint), aheadOf: context.nameOf(slow.endpoint), aheadNs };
    }
  }
  return { by: "timestamp" };
}
