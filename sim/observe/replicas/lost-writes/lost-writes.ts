/**
 * A run has two sources of lost writes: the check of final values, which uses the clients' history, and the record of
 * which replicas have each write (its *copies*). This file merges them, and groups the writes by cause for the result.
 *
 * A write is identified by the id of its `invoke` event. `FateLog` has the outcome of each operation of the workload,
 * and `log.rowOf(id)` is an operation's position in it.
 */
import type { Operation } from "../../../check/history.ts";
import { groupBy } from "../../../data/group-by.ts";
import type { FateLog } from "../../../record/operations.ts";
import { rangesOf, type CopyNotes, type WriteGroup, type WriteLoss } from "../../../record/copies/notes.ts";
import type { CopyFindings } from "../../../record/copies/record.ts";
import type { Write } from "../../../record/copies/writes.ts";

/**
 * Merges the two sources into the number of lost writes and their ids. A faulty protocol can misreport its copies, so
 * each key gets the higher of the two counts.
 *
 * - `count`: the lost writes according to the check of final values.
 * - `found`: those of them that the check could identify, which may be fewer.
 * - `gone`: the lost writes according to the record of copies.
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

  // If the check counted 5 but identified only 3, two additional writes may be the unidentified ones: the total is 5.
  const counted = count ?? 0;
  const total = found.length >= counted ? counted + additional : Math.max(counted, found.length + additional);
  const ids = [...idsByKey.values()].flat().sort((a, b) => a - b);
  return { count: gone.length === 0 ? count : total, ids };
}

/**
 * Groups writes by a fact about each, such as how it was lost. Facts with the same `keyOf` form one group, which has
 * its first write's fact. The largest group comes first.
 */
function grouped<Fact>(facts: readonly (readonly [Write, Fact])[], keyOf: (fact: Fact) => unknown, log: FateLog) {
  const groups = [...groupBy(facts, ([, fact]) => JSON.stringify(keyOf(fact))).values()];
  return groups
    .map((members): WriteGroup<Fact> => {
      const ids = members.map(([{ id }]) => id);
      return { ...members[0]![1], count: ids.length, ids: rangesOf(ids, (id) => log.rowOf(id)) };
    })
    .sort((a, b) => b.count - a.count);
}

/**
 * The writes that lost a conflict to a write acknowledged before they began, by cause. The amount of clock skew
 * (`aheadNs`) varies between writes, so it is left out of the grouping.
 */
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
  // `log.lags` has the stale reads, by row.
  const isStale = (read: number): boolean => log.lags.has(log.rowOf(read) ?? -1);
  const missed = findings.missed && [...findings.missed].filter(([read]) => isStale(read));

  return {
    losses: grouped(losses, (loss) => loss, log),
    undone: undoneGroups(findings, log),
    diverged: Array.from(groupBy(holders, String), ([replica, { length }]) => ({ replica, writes: length })),
    ...(missed && { missed }),
  };
}
