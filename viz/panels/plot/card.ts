/**
 * The card that explains the selected operation, or item of work such as a queued job. Below that, it lists the other
 * operations in the same category, that is, with the same outcome ("fate"). A category's `mark` is its symbol in the
 * plot, such as `served` or `stale`.
 */
import { fateLabel, markLabels, type FigureOperation } from "../../../sim/explain/figure/model.ts";
import { categoriesOf, LOOKS, type Category } from "../../../sim/explain/figure/rows.ts";
import { explainOperation, mayBeStaler, operationTitle } from "../../../sim/explain/figure/why.ts";
import { formatDuration } from "../../../sim/text/units.ts";
import { h, iconButton, s } from "../../dom.ts";
import type { Session } from "../../model/navigation/session.ts";
import { figureIn, operationsBetween } from "./outline.ts";

/** The most operations listed at once, around the selected one. */
const PAGE = 100;
/** The buttons of these categories show no count, because the headline counts them by its own definitions. */
const UNCOUNTED: readonly Category["mark"][] = ["served", "stale", "discarded"];

/** A stale read is of interest for its staleness, and any other operation for its latency. */
const amountOf = ({ sentNs, endNs, stale }: FigureOperation): number => stale?.ageNs ?? endNs - sentNs;

export class OperationCard {
  readonly element = h("section", { class: "operation-card", "aria-label": "Operations", hidden: true });
  readonly #session: Session;
  readonly #categories: readonly Category[];
  /** The id of the operation that the card shows. */
  #shown: number | undefined;

  constructor(session: Session) {
    this.#session = session;
    this.#categories = categoriesOf(figureIn(session.run)).map((category) => {
      const { mark, operations } = category;
      // In these categories, the slowest or stalest operation comes first.
      if (mark !== "served" && mark !== "delayed" && mark !== "stale") return category;
      return { ...category, operations: operations.toSorted((a, b) => amountOf(b) - amountOf(a)) };
    });

    this.element.addEventListener("keydown", (event) => {
      const row = this.element.querySelector("[aria-current=true]");
      const next = { ArrowDown: row?.nextSibling, ArrowUp: row?.previousSibling }[event.key];
      if (event.key === "Escape") session.showOperation(undefined);
      if (next instanceof HTMLElement) next.click();
      if (next) event.preventDefault();
    });
  }

  /** The legend of the marks. Each entry lists its operations. */
  categoryButtons(): HTMLElement {
    const buttons = this.#categories.map(({ mark, label }, at) => {
      const { shape, fill, stroke, width = 1 } = LOOKS[mark];
      const style = fill ? `fill: var(--${fill})` : `fill: none; stroke: var(--${stroke}); stroke-width: ${width}`;
      const icon = s(
        "svg",
        { width: 12, height: 10 },
        s("path", { d: `M5 5${shape}`, style, "stroke-linecap": "round" }),
      );
      return h(
        "button",
        { type: "button", class: "link fate", title: "List them", click: () => this.#list(at) },
        icon,
        UNCOUNTED.includes(mark) && !figureIn(this.#session.run).work ? markLabels[mark] : label,
      );
    });
    return h("div", { class: "fates" }, ...buttons);
  }

  /** Opens a category at its first operation that ended after the first fault began. */
  #list(category: number): void {
    const { operations } = this.#categories[category]!;
    const faultNs = figureIn(this.#session.run).faults[0]?.fromNs ?? 0;
    this.#select(operations.find(({ endNs }) => endNs >= faultNs) ?? operations[0]);
  }

  #select(operation: Parameters<Session["showOperation"]>[0]): void {
    this.#session.showOperation(operation);
    this.update();
  }

  update(): void {
    const { run, operation: id } = this.#session;
    if (id === this.#shown) return;
    this.#shown = id;

    // An operation's id is an event number. Higher ids belong to items of work.
    let operation: FigureOperation | undefined;
    if (id !== undefined) {
      const candidates = id < run.count ? operationsBetween(run, id, id) : figureIn(run).work?.items;
      operation = candidates?.find((candidate) => candidate.id === id);
    }
    this.element.hidden = operation === undefined;
    if (operation === undefined) return;

    const category = this.#categories.find((candidate) => candidate.operations.some((other) => other.id === id));
    const { label, operations = [operation] } = category ?? {};
    const firstListed = Math.max(0, operations.findIndex((candidate) => candidate.id === id) - PAGE / 2);
    // If ages are only lower bounds, the label says so.
    const staleBy = mayBeStaler(figureIn(run)) ? "stale by ≥" : "stale by ";
    const rows = operations.slice(firstListed, firstListed + PAGE).map((candidate) => {
      const attributes = {
        type: "button",
        "aria-current": String(candidate.id === id),
        click: () => this.#select(candidate),
      };
      const amount = `${candidate.stale ? staleBy : ""}${formatDuration(amountOf(candidate))}`;
      return h("button", attributes, h("span", {}, operationTitle(candidate)), amount);
    });

    const list = h("div", { class: "operation-list" }, ...rows);
    const heading = h("p", {}, label, operations.length > PAGE && ". Select the last row to list more.");
    const close = iconButton("cross", "Close the list of operations", "esc", () => this.#select(undefined));
    this.element.replaceChildren(close, this.#explanationOf(operation), heading, list);

    const row = list.querySelector<HTMLElement>("[aria-current=true]")!;
    list.scrollTop = row.offsetTop - list.clientHeight / 2;
    // The card's tab opens only in the next frame, so the row cannot get the focus before that.
    requestAnimationFrame(() => row.focus({ preventScroll: true }));
  }

  #explanationOf(operation: FigureOperation): HTMLElement {
    const { related } = operation;
    const rows = explainOperation(figureIn(this.#session.run), operation);
    return h(
      "div",
      { class: "operation-why", tabindex: 0 },
      h("strong", {}, `${operationTitle(operation)} – ${fateLabel(operation)}`),
      h("dl", { class: "impact-notes" }, ...rows.flatMap(([label, text]) => [h("dt", {}, label), h("dd", {}, text)])),
      related &&
        h(
          "button",
          { type: "button", class: "link", click: () => this.#select(related) },
          `Go to ${operationTitle(related)}`,
        ),
    );
  }
}
