/** Joins what the record of copies found with the check of final values, and groups it for the result. */
import type { Operation } from "../../../check/history.ts";
import { groupBy } from "../../../data/group-by.ts";
import type { FateLog } from "../../../record/operations.ts";
import { rangesOf, type CopyNotes, type WriteGroup, type WriteLoss } from "../../../record/copies/notes.ts";
import type { CopyFindings } from "../../../record/copies/record.ts";
import type { Write } from "../../../record/copies/writes.ts";

/**
 * A faulty protocol can misreport its copies, so each key gets the higher of the two counts. `found` has the writes behind
 * `count`, unless those cannot be identified.
 */
export function withGoneWrites(count: number | null, found: readonly Operation[], gone: readonly Write[]) {
  const byKey = groupBy(found, ({ key }) => key);
  const ids = new Map(Array.from(byKey, ([key, own]) => [key, own.map(({ invokeEvent }) => invokeEvent)]));
  let more = 0;
  for (const [key, own] of groupBy(gone, (write) => write.key)) {
    const surplus = own.length - (byKey.get(key)?.length ?? 0);
    if (surplus < 0) continue;
    more += surplus;
    ids.set(
      key,
      Array.from(own, ({ id }) => id),
    );
  }
  const known = count ?? 0;
  const total = found.length >= known ? known + more : Math.max(known, found.length + more);
  return { count: gone.length === 0 ? count : total, ids: [...ids.values()].flat().sort((a, b) => a - b) };
}

/** The largest group comes first, and each has the fact of its first write. */
function grouped<Fact>(facts: readonly (readonly [Write, Fact])[], keyOf: (fact: Fact) => unknown, log: FateLog) {
  const groups = [...groupBy(facts, ([, fact]) => JSON.stringify(keyOf(fact))).values()];
  return groups
    .map((alike): WriteGroup<Fact> => {
      const ids = alike.map(([{ id }]) => id);
      return { ...alike[0]![1], count: ids.length, ids: rangesOf(ids, (id) => log.rowOf(id)) };
    })
    .sort((a, b) => b.count - a.count);
}

export const undoneGroups = ({ conflicts }: CopyFindings, log: FateLog): CopyNotes["undone"] =>
  grouped([...(conflicts?.undone ?? [])], (cause) => ({ ...cause, aheadNs: 0 }), log);

/** `lost`: the writes that `writes.lost` counts. */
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
  const holders = losses.flatMap(([, { how, nodes }]) => (how === "abandoned" ? nodes.filter(isUp) : []));
  const missed = findings.missed && [...findings.missed].filter(([read]) => log.lags.has(log.rowOf(read) ?? -1));
  return {
    losses: grouped(losses, (loss) => loss, log),
    undone: undoneGroups(findings, log),
    diverged: Array.from(groupBy(holders, String), ([replica, { length }]) => ({ replica, writes: length })),
    ...(missed && { missed }),
  };
}
