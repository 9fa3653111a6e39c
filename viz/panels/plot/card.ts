/** Lists the operations of each fate, and explains the selected one. */
import { harmfulMarks, markLabels } from "../../../sim/explain/figure/model.ts";
import type { FigureOperation, Mark, RunFigure } from "../../../sim/explain/figure/model.ts";
import { explainOperation, operationTitle } from "../../../sim/explain/figure/why.ts";
import { formatCount, formatDuration } from "../../../sim/text/units.ts";
import { h, iconButton } from "../../dom.ts";
import type { Session } from "../../model/navigation/session.ts";
import { eventOf } from "./field.ts";
import { figureIn } from "./outline.ts";

const PAGE = 100;
const LISTED: readonly Mark[] = [...harmfulMarks, "pending", "served"];

const latencyOf = ({ sentNs, endNs }: FigureOperation): number => endNs - sentNs;

/** Served operations are of interest for their latency, so the slowest comes first. */
function operationsOf({ operations }: RunFigure, mark: Mark): FigureOperation[] {
  const alike = operations.filter((one) => one.mark === mark);
  return mark === "served" ? alike.sort((a, b) => latencyOf(b) - latencyOf(a)) : alike;
}

export class OperationCard {
  readonly element = h("section", { class: "operation-card", "aria-label": "Operations", hidden: true });
  readonly #session: Session;
  readonly #figure: RunFigure;
  readonly #onSelect: (operation: FigureOperation | undefined) => void;
  readonly #explanation = h("div", { class: "operation-why", "aria-live": "polite" });

  constructor(session: Session, onSelect: (operation: FigureOperation | undefined) => void) {
    this.#session = session;
    this.#figure = figureIn(session.run);
    this.#onSelect = onSelect;
    this.element.addEventListener("keydown", ({ key }) => key === "Escape" && this.close());
  }

  /** Opens on the first operation of a fate, by default the worst fate, and takes the focus. */
  list(mark = LISTED.find((one) => this.#figure.counts[one] > 0)): void {
    if (mark === undefined) return;
    this.show(operationsOf(this.#figure, mark)[0]!);
    this.element.querySelector<HTMLElement>("[aria-pressed=true]")?.focus();
  }

  show(operation: FigureOperation): void {
    const { counts } = this.#figure;
    const tabs = LISTED.filter((mark) => counts[mark] > 0).map((mark) => {
      const attributes = {
        type: "button",
        "aria-pressed": String(mark === operation.mark),
        click: () => this.list(mark),
      };
      return h("button", attributes, `${formatCount(counts[mark])} ${markLabels[mark]}`);
    });
    const close = iconButton("cross", "Close the list of operations", "", () => this.close());
    const list = h("div", { class: "operation-list" });
    this.element.replaceChildren(h("div", { class: "operation-tabs" }, ...tabs), close, this.#explanation, list);
    this.element.hidden = false;
    const alike = operationsOf(this.#figure, operation.mark);
    this.#fill(list, alike, Math.max(0, alike.indexOf(operation) - PAGE / 2));
    this.#select(operation);
    const row = list.querySelector<HTMLElement>("[aria-current=true]");
    list.scrollTop = (row?.offsetTop ?? 0) - list.clientHeight / 2;
  }

  close(): void {
    this.element.hidden = true;
    this.#onSelect(undefined);
  }

  #fill(list: HTMLElement, alike: readonly FigureOperation[], from: number): void {
    const { mark } = alike[0]!;
    const turn = (label: string, to: number): HTMLElement =>
      h("button", { type: "button", class: "link", click: () => this.#fill(list, alike, to) }, label);
    const rows = alike.slice(from, from + PAGE).map((one) => {
      const attributes = { type: "button", "data-id": one.id, click: () => this.#select(one) };
      return h("button", attributes, h("span", {}, operationTitle(one)), formatDuration(latencyOf(one)));
    });
    list.replaceChildren(
      ...(alike.length < this.#figure.counts[mark] ? [h("p", {}, `A sample of ${formatCount(alike.length)}`)] : []),
      ...(from > 0 ? [turn("Previous", Math.max(0, from - PAGE))] : []),
      ...rows,
      ...(from + PAGE < alike.length ? [turn("Next", from + PAGE)] : []),
    );
    list.scrollTop = 0;
  }

  #select(operation: FigureOperation): void {
    const rows = explainOperation(this.#figure, operation);
    this.#explanation.replaceChildren(
      h("strong", {}, `${operationTitle(operation)} – ${markLabels[operation.mark]}`),
      h("dl", { class: "impact-notes" }, ...rows.flatMap(([label, text]) => [h("dt", {}, label), h("dd", {}, text)])),
    );
    for (const row of this.element.querySelectorAll<HTMLElement>("[data-id]"))
      row.ariaCurrent = String(row.dataset["id"] === String(operation.id));
    this.#session.showEvent(eventOf(operation));
    this.#onSelect(operation);
  }
}
