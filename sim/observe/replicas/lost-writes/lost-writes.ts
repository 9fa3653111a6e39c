/**
 * A run has two sources of lost writes: the check of final values, which uses the clients' history, and the record of
 * which replicas have each write (its copies). This file merges them, and groups the writes by cause for the result.
 */
import type { Operation } from "../../../check/history.ts";
import { groupBy } from "../../../data/group-by.ts";
import type { FateLog } from "../../../record/operations.ts";
import { rangesOf, type CopyNotes, type WriteGroup, type WriteLoss } from "../../../record/copies/notes.ts";
import type { CopyFindings } from "../../../record/copies/record.ts";
import type { Write } from "../../../record/copies/writes.ts";

/**
 * Merges the two sources into the number of lost writes and the ids of their `invoke` events. A faulty protocol can
 * misreport its copies, so each key gets the higher of the two counts. `count` is from the check of final values, and
 * `found` has those of its writes that can be identified. `gone` is from the record of copies.
 */
export function withGoneWrites(count: number | null, found: readonly Operation[], gone: readonly Write[]) {
  const foundByKey = groupBy(found, ({ key }) => key);
  const idsByKey = new Map<string, number[]>();
  for (const [key, operations] of foundByKey) {
    idsByKey.set(
      key,
      operations.map(({ invokeEvent }) => invokeEvent),
    );
  }

  let additional = 0;
  for (const [key, writes] of groupBy(gone, (write) => write.key)) {
    const surplus = writes.length - (foundByKey.get(key)?.length ?? 0);
    if (surplus < 0) continue;
    additional += surplus;
    idsByKey.set(
      key,
      writes.map(({ id }) => id),
    );
  }

  // If some counted writes are unidentified, the additional ones may be among them.
  const counted = count ?? 0;
  const total = found.length >= counted ? counted + additional : Math.max(counted, found.length + additional);
  const ids = [...idsByKey.values()].flat().sort((a, b) => a - b);
  return { count: gone.length === 0 ? count : total, ids };
}

/** Groups writes whose facts have the same `keyOf`. The largest group comes first, and each has its first write's fact. */
function grouped<Fact>(facts: readonly (readonly [Write, Fact])[], keyOf: (fact: Fact) => unknown, log: FateLog) {
  const groups = [...groupBy(facts, ([, fact]) => JSON.stringify(keyOf(fact))).values()];
  return groups
    .map((members): WriteGroup<Fact> => {
      const ids = members.map(([{ id }]) => id);
      return { ...members[0]![1], count: ids.length, ids: rangesOf(ids, (id) => log.rowOf(id)) };
    })
    .sort((a, b) => b.count - a.count);
}

/** The writes that conflict resolution undid, by cause. `aheadNs` is zeroed so that it does not split a group. */
export const undoneGroups = ({ conflicts }: CopyFindings, log: FateLog): CopyNotes["undone"] =>
  grouped([...(conflicts?.undone ?? [])], (cause) => ({ ...cause, aheadNs: 0 }), log);

/**
 * The result's notes on copies: how the `lost` writes (those that `writes.lost` counts) were lost, the undone writes,
 * the replicas that still have writes that a failover abandoned, and what each stale read missed.
 */
export function copyNotesOf(
  findings: CopyFindings,
  lost: readonly Write[],
  log: FateLog,
  isUp: (node: string) => boolean,
): CopyNotes {
  const losses = lost.flatMap((write): [Write, WriteLoss][] => {
    const { how, nodes = [], atNs } = findings.lossOf(write) ?? {};
    return how === undefined ? [] : [[write, { how, nodes, ...(atNs !== undefined && { atNs }) }]];
  });
  // One entry for each abandoned write on each replica that is up.
  const holders = losses.flatMap(([, { how, nodes }]) => (how === "abandoned" ? nodes.filter(isUp) : []));
  const isStale = (read: number): boolean => log.lags.has(log.rowOf(read) ?? -1);
  const missed = findings.missed && [...findings.missed].filter(([read]) => isStale(read));

  return {
    losses: grouped(losses, (loss) => loss, log),
    undone: undoneGroups(findings, log),
    diverged: Array.from(groupBy(holders, String), ([replica, { length }]) => ({ replica, writes: length })),
    ...(missed && { missed }),
  };
}
