/** The section of `hunt --verbose` that says where the time goes. */
import type { Cost, HuntCosts } from "../../app/hunt/costs.ts";
import { sum } from "../../data/sum.ts";
import { fitRows } from "../output/terminal.ts";

export function costLines({ costs }: HuntCosts, columns: number): string[] {
  const rowOf = (share: number, label: string): string[] => [`${(100 * share).toFixed(1)}%`.padStart(7), label];
  const rows = costs.map((cost) => rowOf(cost.share, labelOf(cost)));
  rows.push(rowOf(1 - sum(costs.map(({ share }) => share)), "the simulator and the search"));
  return fitRows(rows, columns);
}

function labelOf({ kind, name }: Cost): string {
  if (kind !== "handlers") return `${kind} ${name}`;
  return name === "" ? "the protocol's handlers" : `part ${name}`;
}
