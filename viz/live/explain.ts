/** The sentences under a paused cluster, and the details of a step or a message. */
import { h } from "../dom.ts";
import { fieldsOf, stepParts } from "../step/section.ts";
import type { StepLine } from "../step/wire.ts";
import type { Menu } from "./menu.ts";
import type { Player } from "./player.ts";
import { renderList, secondsText } from "./render.ts";

const HINT = "Step through the events to see why a node acts.";

/** Returns an empty element, which is filled when the worker responds. `side` is the index of the cluster. */
function details(player: Player, side: number, subject: { message: number } | { event: number }): HTMLElement {
  const element = h("section", { class: "handler", tabindex: 0, "aria-label": "Details of the step" });
  void player.send({ do: "explain", side, ...subject }).then(({ explanation }) => {
    const { step, contents } = explanation ?? {};
    if ("message" in subject) element.append(h("h3", {}, "On arrival, unless you intervene"));
    if (step !== undefined) element.append(...stepParts(step, contents));
    else {
      element.append(h("p", { class: "hint" }, "It is not handled in the near future."), ...fieldsOf(contents, true));
    }
  });
  return element;
}

export const messageDetails = (player: Player, side: number, message: number): HTMLElement =>
  details(player, side, { message });

export class StepLog {
  readonly element = h("div", { class: "live-step-log", role: "log", "aria-label": "Latest steps" });
  readonly #player: Player;
  readonly #menu: Menu;
  readonly #side: number;
  /** Setting `scrollTop` forces a layout, even if it is 0 already. */
  #isScrolled = false;

  constructor(player: Player, menu: Menu, side: number) {
    this.#player = player;
    this.#menu = menu;
    this.#side = side;
    this.element.addEventListener("scroll", () => (this.#isScrolled = this.element.scrollTop > 0));
  }

  /** While the cluster plays, the sentences would change too fast to read. */
  show(latest: readonly StepLine[]): void {
    const lines = this.#player.isPlaying ? [] : latest;
    const rows = lines.length === 0 ? [HINT] : lines.toReversed();
    const build = (row: StepLine | string) =>
      typeof row === "string" ? h("p", { class: "hint" }, row) : this.#row(row);
    if (renderList<StepLine | string>(this.element, rows, build).length > 0 && this.#isScrolled) {
      this.element.scrollTop = 0;
    }
  }

  #row({ event, timeNs, sentence }: StepLine): HTMLElement {
    const time = secondsText(timeNs);
    const click = (): void => this.#menu.show(`Step at ${time}`, row, [details(this.#player, this.#side, { event })]);
    const attributes = { type: "button", "aria-haspopup": "dialog", title: "Show the changes and the source", click };
    const row = h("button", attributes, h("time", {}, time), h("span", {}, sentence));
    return row;
  }
}
