/** What refutes a history, as a table: who did what, and beside it when, on one axis for all of them, so that one sees what came before what. */
import { formatInstant } from "../../sim/text/times.ts";
import { h } from "../dom.ts";
import type { HistoryData, OperationData } from "./data.ts";

/** Of more operations the last are shown. */
const MOST = 16;

export function refutation(data: HistoryData): HTMLElement | undefined {
  if (data.refutation.length === 0) return undefined;
  const shown = data.refutation.slice(-MOST).map(({ at, what }) => ({ ...data.operations[at]!, what }));
  const left = data.refutation.length - shown.length;
  const ends = [...new Set(shown.flatMap(({ invoked, returned }) => [invoked, returned ?? Infinity]))].sort((a, b) => a - b);
  const times = shown.flatMap(({ invokedNs, returnedNs }) => [invokedNs, returnedNs ?? invokedNs]);
  const rows = shown.map((operation, place) => row(data, operation, place === shown.length - 1 && data.cycle.length === 0, times, (end) => ends.indexOf(end) / Math.max(1, ends.length - 1)));
  return h("section", {}, h("h2", {}, "Counterexample"), h("p", { class: "about" }, aboutOf(data)),
    data.cycle.length > 0 && h("ol", { class: "reasons" }, ...data.cycle.map(({ what, why }) => h("li", {}, what === "" ? why : `${what}: ${why}`))),
    left > 0 && h("p", { class: "about" }, `… ${left.toLocaleString("en")} earlier ${left === 1 ? "operation" : "operations"}`),
    h("div", { class: "table-box" }, h("table", {}, h("tbody", {}, ...rows))),
  );
}

function aboutOf({ cycle, isMinimal, refutation: { length } }: HistoryData): string {
  if (cycle.length > 0) return "Each step must precede the next, and the last must precede the first:";
  if (length === 1) return "This result is impossible regardless of the other operations.";
  return isMinimal ? "No order of these operations explains the last one. The counterexample is minimal." : "The last operation is impossible after the others.";
}

/** `shareOf`: how far along the axis an end stands, on which one step leads to the next. */
function row({ clients, isTimed }: HistoryData, operation: OperationData, isCulprit: boolean, times: readonly number[], shareOf: (end: number) => number): HTMLElement {
  const { row: at, kind, what, outcome, invoked, returned, invokedNs, returnedNs } = operation;
  const [begun, end] = isTimed ? [formatInstant(invokedNs, times), formatInstant(returnedNs ?? 0, times)] : [`event ${invoked + 1}`, `event ${(returned ?? 0) + 1}`];
  const ended = outcome === "info" ? `from ${begun}, never completed` : `${begun} to ${end}`;
  const [from, to] = [shareOf(invoked), shareOf(returned ?? Infinity)].map((share) => `${(100 * share).toFixed(2)}%`) as [string, string];
  const bar = h("i", { class: `swatch is-${returned === null ? "open" : isCulprit ? "culprit" : kind}`, style: `left:${from};right:calc(100% - ${to})` });
  return h("tr", { class: isCulprit ? "is-culprit" : "" },
    h("th", { scope: "row" }, nameOf(clients[at]!)), h("td", {}, what, outcome === "mismatch" && ", compare-and-set failed"),
    h("td", { class: "when", "aria-hidden": "true" }, h("div", { class: "span" }, bar)), h("td", { class: "quiet" }, ended));
}

/** A bare number says what it is. */
export function nameOf(client: string): string {
  return /^\d+$/.test(client) ? `client ${client}` : client;
}
