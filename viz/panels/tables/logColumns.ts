/** Which logs share a column, when the table has no room for one each. */
import { groupBy } from "../../../sim/data/group-by.ts";
import type { OpenField } from "../../model/wire.ts";

/**
 * The nodes of each column. Logs share one if they are equal in the rows from `top`. A node whose `kindOf` differs, such
 * as a leader, keeps its own.
 */
export function sharedColumns(
  nodes: readonly number[],
  logs: readonly OpenField[],
  top: number,
  kindOf: (node: number) => string,
): number[][] {
  const keyOf = (node: number): string => {
    const log = logs[node];
    const rows = log?.type === "log" && [log.entries, Math.min(log.length, top), Math.max(log.base ?? 0, top)];
    return JSON.stringify([kindOf(node), rows], (_, value) => (typeof value === "bigint" ? `${value}` : value));
  };
  return [...groupBy(nodes, keyOf).values()];
}
