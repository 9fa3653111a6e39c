/** A run's outages, the missed ones first, and what each alerting rule did. */
import { formatInstant } from "../../../sim/text/times.ts";
import { countOf } from "../../../sim/text/units.ts";
import type { AlertGrades } from "../../../sim/metrics/alerts/grade.ts";
import { h } from "../../dom.ts";
import { outageLines, ruleLines, type OutageLine } from "../../overviews/alerts.ts";
import type { View } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";

/** The timeline has all of them. */
const MOST_OUTAGES = 3;

export class AlertTable implements StateTable {
  readonly element: HTMLElement;

  constructor(view: View, alerts: AlertGrades) {
    const outages = outageLines(alerts);
    const more = outages.length - MOST_OUTAGES;
    const expressions = new Map(Object.entries(view.run.overviews.rules ?? {}));
    const rules = ruleLines(alerts).map(({ name, status, isSuspect }) =>
      h(
        "tr",
        {},
        h("th", { scope: "row" }, name),
        h("td", {}, h("code", {}, expressions.get(name) ?? "in a rule file")),
        h("td", { class: isSuspect ? "is-suspect" : "" }, status),
      ),
    );
    const heads = ["alerting rule", "condition", "in this run"].map((head) => h("th", { scope: "col" }, head));
    this.element = h(
      "div",
      { class: "record-table alert-table" },
      h(
        "div",
        { class: "table-scroll", tabindex: 0, role: "region", "aria-label": "Outages and alerts" },
        outages.length === 0 && h("p", { class: "outage-card" }, h("strong", {}, "No outage in this run")),
        ...outages.slice(0, MOST_OUTAGES).map((line) => cardOf(view, line)),
        more > 0 && h("p", { class: "table-note" }, `and ${countOf(more, "more outage")}`),
        h("table", {}, h("thead", {}, h("tr", {}, ...heads)), h("tbody", {}, ...rules)),
      ),
    );
  }

  resize(): void {}

  update(): void {}
}

function cardOf({ run, session }: View, { outage, grade, title, alerts }: OutageLine): HTMLElement {
  const { fromNs, untilNs } = outage;
  const fault = run.story.faults.findLast(({ did, begin }) => did && run.timeOf(begin) < untilNs);
  const cause =
    fault &&
    ` Last fault, at ${formatInstant(run.timeOf(fault.begin))}: ${fault.name} (${fault.nodes.map((node) => run.endpoints[node]).join(", ") || "network"}).`;
  const click = (): void => {
    session.goToTime(fromNs);
    session.keepInView();
  };
  return h(
    "button",
    { type: "button", class: `outage-card is-${grade}`, click },
    h("strong", {}, title),
    h("span", {}, `${alerts} It lasted from ${formatInstant(fromNs)} to ${formatInstant(untilNs)}.`, cause),
  );
}
