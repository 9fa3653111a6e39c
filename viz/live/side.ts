/** One protocol's panel: its name, its verdicts, its cluster, and each node's log or state. */
import { h, iconButton } from "../dom.ts";
import { checkChip, uncheckedChip } from "./chips.ts";
import { StepLog } from "./explain.ts";
import type { Menu } from "./menu.ts";
import { showOptions } from "./options.ts";
import { protocolPicker } from "./picker.ts";
import type { Player } from "./player.ts";
import { renderIfChanged } from "./render.ts";
import { Stage } from "./stage.ts";
import { StatePane } from "./state.ts";
import type { SideView } from "./wire.ts";
import { sideNames } from "./words.ts";

export class SidePanel {
  readonly element: HTMLElement;
  readonly stage: Stage;
  readonly #steps: StepLog;
  readonly #menu: Menu;
  readonly #checks = h("div", { class: "live-checks" });
  readonly #state: StatePane;
  readonly #toggle = h(
    "button",
    {
      type: "button",
      class: "text-button live-state-toggle",
      "aria-expanded": "false",
      click: () => this.#showState(),
    },
    "State",
  );

  constructor(player: Player, menu: Menu, side: number) {
    const { sides } = player.frame!;
    const name = sideNames(sides)[side]!;
    const settings = [sides[side]!.defaults, sides[side]!.settings].filter(Boolean).join(", ");
    this.#menu = menu;
    this.#state = new StatePane(player, side);
    this.#steps = new StepLog(player, menu, side);
    this.stage = new Stage(player, menu, side, (node) => {
      this.#showState(true);
      this.#state.select(node);
    });
    const options: HTMLElement = h(
      "button",
      { type: "button", class: "text-button", click: () => showOptions(player, menu, side, options) },
      "Options",
    );
    const head = h(
      "div",
      { class: "live-side-head" },
      protocolPicker(player, side, "Protocol"),
      options,
      this.#toggle,
      h("span", { class: "live-settings", title: settings }, settings),
      sides.length > 1 && iconButton("cross", `Remove ${name}`, "", () => void player.setSide(side, undefined)),
      this.#checks,
    );
    this.element = h(
      "section",
      { class: "live-side", "aria-label": name },
      head,
      this.stage.element,
      h("div", {}, this.#steps.element, this.stage.messages.legend),
      this.#state.element,
    );
  }

  /** On a phone, in place of the cluster. */
  #showState(isShown?: boolean): void {
    this.#toggle.ariaExpanded = String(this.element.classList.toggle("shows-state", isShown));
  }

  show(view: SideView): void {
    this.stage.show();
    this.#steps.show(view.latest);
    renderIfChanged(this.#checks, view.checks, () => [
      ...view.checks.map((check) => checkChip(check, this.#menu)),
      view.unchecked.length > 0 && uncheckedChip(view.unchecked, this.#menu),
    ]);
    this.#state.show();
  }
}
