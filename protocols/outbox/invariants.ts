/** The safety property of the consumer's view. */
import type { Invariant } from "../../sim/protocol.ts";
import type { State } from "./state.ts";

/** `version` is the row's last applied version, `newest` its highest, and `applied` its number of applied events. */
function misapplied(key: string, version: number, applied: number, newest: number): string {
  if (applied > newest) {
    return `applied a duplicate event for ${key}, which is at version ${newest} after ${applied} events`;
  }
  if (version < newest) return `applied version ${version} of ${key} after version ${newest}`;
  return `applied version ${version} of ${key} although an earlier version had not arrived`;
}

const exactlyOnceInOrder: Invariant<State> = {
  name: "the reader hears of every change once",
  summary: "The consumer applies the changes of each row in commit order, with no gaps and no duplicates.",
  begin: () => ({}),
  onChange(_, node, { nodes, shown, before }) {
    const current = shown(node);
    const previous = before(node);
    if (node !== nodes.at(-1) || current === undefined || previous === undefined) return undefined;
    // A duplicate of a row's last event changes its count, but not the row.
    for (const { key } of [...current.view.changes(previous.view), ...current.applied.changes(previous.applied)]) {
      const applied = current.applied.get(key) ?? 0;
      const row = current.view.get(key);
      if (row === undefined || row.version === applied) continue;
      return {
        message: `${node} ${misapplied(key, row.version, applied, current.newest.get(key) ?? 0)}`,
        nodes: [node],
      };
    }
    return undefined;
  },
};

export const invariants = [exactlyOnceInOrder];
