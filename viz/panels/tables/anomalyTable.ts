/** The transactions of an anomaly: what each read and wrote, by key, and why they cannot be ordered. */
import { formatInstant } from "../../../sim/text/times.ts";
import { h } from "../../dom.ts";
import type { Anomaly, AnomalyTransaction } from "../../overviews/data.ts";
import type { View } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";

export class AnomalyTable implements StateTable {
  readonly element: HTMLElement;

  constructor(view: View, { level, name, keys, transactions, cycle }: Anomaly) {
    const times = transactions.flatMap(({ fromNs, untilNs }) => [fromNs, untilNs ?? fromNs]);
    const heads = ["transaction", ...keys].map((head) => h("th", { scope: "col" }, head));
    const table = h(
      "table",
      {},
      h("thead", {}, h("tr", {}, ...heads)),
      h(
        "tbody",
        {},
        ...transactions.map((transaction) =>
          rowOf(view, transaction, times, cycle.length > 0 && !cycle.some(({ from }) => from === transaction.name)),
        ),
      ),
    );
    const edges = cycle.map(({ from, to, why }) => h("li", {}, h("b", {}, `${from} before ${to}:`), ` ${why}`));
    this.element = h(
      "div",
      { class: "record-table anomaly-table" },
      h(
        "div",
        { class: "table-scroll", tabindex: 0, role: "region", "aria-label": "Anomaly" },
        h("h3", {}, `${name} `, h("small", {}, `violates ${level}`)),
        table,
        edges.length > 0 && h("p", { class: "table-note" }, "No serial order satisfies all of these:"),
        edges.length > 0 && h("ul", {}, ...edges),
      ),
    );
  }

  resize(): void {}

  update(): void {}
}

/** `isContext`: it is not in the cycle, and only wrote what the others read. */
function rowOf(
  { find }: View,
  transaction: AnomalyTransaction,
  times: readonly number[],
  isContext: boolean,
): HTMLElement {
  const { name, client, node, status, fromNs, untilNs, event, steps } = transaction;
  const span = `${formatInstant(fromNs, times)} to ${untilNs === null ? "…" : formatInstant(untilNs, times)}`;
  const cells = steps.map((ofKey) =>
    h("td", {}, ...ofKey.map(({ isWrite, text }) => h("span", { class: isWrite ? "is-write" : "is-read" }, text))),
  );
  const head = h(
    "th",
    { scope: "row" },
    h("button", { type: "button", class: "link", click: () => find.goTo(event) }, name),
    ` by ${client}${node === "" ? "" : ` on ${node}`}`,
    h("span", { class: "cell-rest" }, `${span}, ${status}${isContext ? ", not in the cycle" : ""}`),
  );
  return h("tr", { class: isContext && "is-context" }, head, ...cells);
}
