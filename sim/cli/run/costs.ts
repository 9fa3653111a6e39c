/** The bill in a run's report, by the scenario's prices. */
import { formatDuration, formatMoney, NOTHING } from "../../explain/index.ts";
import type { CostLine } from "../../metrics/index.ts";
import type { RunResult } from "../../result/result.ts";
import { windowText } from "../../app/run/figures.ts";
import type { ReportStyle } from "./report.ts";
import { fitRows, type Paint } from "../output/terminal.ts";

/** The bill, its total first; none where the scenario gives no prices. */
export function billLines({ cost, virtualTimeNs, window }: RunResult, { paint, columns }: ReportStyle): string[] {
  if (cost === undefined) return [];
  const money = (amount: number | null): string => (amount === null ? NOTHING : formatMoney(amount, cost.currency));
  const isWholeRun = window === undefined || window.untilNs - window.fromNs === virtualTimeNs;
  const period = isWholeRun ? `for this ${formatDuration(virtualTimeNs)} run` : windowText(window);
  const rows = [
    ["  per million operations", paint.bold(money(cost.perMillionOperations)), `${money(cost.total)} ${period}`],
    ...cost.items.map((line) => [`    ${words[line.item]}`, money(line.perMillionOperations), detailOf(line, cost.currency, paint)]),
  ];
  return fitRows(rows, columns);
}

const words: { readonly [Item in CostLine["item"]]: string } = {
  nodes: "nodes",
  requests: "requests",
  syncs: "disk syncs",
  written: "bytes written",
  crossZone: "cross-zone traffic",
  crossRegion: "cross-region traffic",
};

/** `0.0833 node hours at $0.096` */
function detailOf({ quantity, unit, price }: CostLine, currency: string, paint: Paint): string {
  return paint.dim(`${formatMoney(quantity)} ${unit} at ${formatMoney(price, currency)}`);
}
