/** The impact of the faults as text: the tables that the report has. */
import { IMPACT_LEGEND, impactText, worstFirst, type ImpactText } from "../../../sim/explain/impact.ts";
import { h } from "../../dom.ts";
import type { View } from "../../view.ts";

const MOST_TABLES = 20;

const noteList = (notes: ImpactText["notes"]): HTMLElement =>
  h("dl", { class: "impact-notes" }, ...notes.flatMap(([label, text]) => [h("dt", {}, label), h("dd", {}, text)]));

export function impactTables({ run, session }: View): HTMLElement | undefined {
  const { result } = run.story;
  const groups = result?.impact?.groups ?? [];
  if (result === undefined || groups.length === 0) return undefined;
  const shown = worstFirst(groups)
    .slice(0, MOST_TABLES)
    .sort((a, b) => a.fromNs - b.fromNs);
  const blocks = shown.flatMap((group) => {
    const { title, table, notes } = impactText(group, result, true);
    const click = (): void => session.showEvent(run.eventAt(group.fromNs));
    return [h("button", { type: "button", class: "link", click }, title), tableOf(table), noteList(notes)];
  });
  const title = `Fault impact${shown.length < groups.length ? `, the worst ${shown.length} of ${groups.length}` : ""}`;
  return h(
    "details",
    { class: "impact" },
    h("summary", {}, h("strong", {}, title)),
    h("p", { class: "hint" }, `(${IMPACT_LEGEND})`),
    ...blocks,
  );
}

function tableOf([head, ...rows]: ImpactText["table"]): HTMLElement | undefined {
  if (head === undefined) return undefined;
  const rowOf = ([name, ...cells]: readonly string[]): HTMLElement =>
    h("tr", {}, h("th", { colspan: head.length - cells.length }, name), ...cells.map((cell) => h("td", {}, cell)));
  return h("table", {}, h("tr", {}, ...head.map((name) => h(name === "" ? "td" : "th", {}, name))), ...rows.map(rowOf));
}
