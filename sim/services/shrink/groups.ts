/**
 * A shrinking pass that removes all faults of one kind in one attempt, the largest group first. A hunt's run of a
 * cluster has dozens of actions and bursts (`load`), but few kinds of them.
 */
import { faultsOf, withFaults, type Fields } from "../../campaign/shrink/data.ts";
import { kindOf } from "../../campaign/shrink/kinds.ts";
import type { Pass } from "../../campaign/shrink/pass.ts";

const groupOf = (fault: Fields): string => ("action" in fault ? `action ${String(fault["run"])}` : kindOf(fault));

export const fewerKinds: Pass = async ({ search }) => {
  const faults = faultsOf(search.data);
  if (!faults.some((fault) => "action" in fault || "load" in fault)) return;
  const groups = faults.map(groupOf);
  const sizeOf = (group: string): number => groups.filter((other) => other === group).length;
  const repeated = [...new Set(groups)].filter((group) => sizeOf(group) > 1);
  for (const group of repeated.sort((a, b) => sizeOf(b) - sizeOf(a))) {
    const rest = faultsOf(search.data).filter((fault) => groupOf(fault) !== group);
    if (!search.isOver) await search.accepts(withFaults(search.data, rest));
  }
};
