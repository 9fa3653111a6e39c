/**
 * The menu of actions on a node, a client or a message. The simulation pauses while it is open. `side` is the index of
 * one of the compared clusters, and `slot` that of a node in it. An `Offer` is one entry of the menu.
 */
import { h, iconButton, isNarrow, setText } from "../dom.ts";
import type { Field } from "./arguments.ts";
import { messageDetails } from "./explain.ts";
import { makeModal } from "./modal.ts";
import { clientOffers, messageOffers, nodeOffers, type Offer, type OfferGroups } from "./offers.ts";
import type { Player } from "./player.ts";
import type { MessageView } from "./wire.ts";

const LARGEST_NUMBER = 1_000_000;
const LONGEST_TEXT = 40;

export class Menu {
  readonly element = h("dialog", { class: "live-menu" });
  readonly backdrop: HTMLElement;
  readonly #player: Player;

  constructor(player: Player, closed: AbortSignal) {
    const { element } = this;
    this.#player = player;
    this.backdrop = makeModal(element, closed);
    element.addEventListener("close", () => player.hold(this, element.open));
  }

  forNode(side: number, slot: number, anchor: Element): void {
    const frame = this.#player.frame!;
    const groups = this.#groups(nodeOffers(frame, side, slot));
    const note = groups.length > 0 ? undefined : h("p", {}, "This node is not in the cluster now.");
    this.show(frame.sides[side]!.nodes[slot]!.name, anchor, [note, ...groups]);
  }

  forClient(side: number, name: string, anchor: Element): void {
    this.show(name, anchor, this.#groups(clientOffers(this.#player.frame!, side, name)));
  }

  forMessage(side: number, message: MessageView, anchor: Element): void {
    const { from, to, text } = message;
    this.show(`${from} → ${to}`, anchor, [
      h("p", {}, text),
      ...this.#groups(messageOffers(side, message)),
      messageDetails(this.#player, side, message.id),
    ]);
  }

  /** Opens the menu beside `anchor`: on its right if there is room. On a narrow screen the style sheet places it. */
  show(title: string, anchor: Element, contents: readonly (HTMLElement | undefined)[]): void {
    const { element } = this;
    const close = iconButton("cross", "Close", "Esc", () => element.close());
    element.setAttribute("aria-label", title);
    element.replaceChildren(h("div", {}, h("h2", {}, title), ...contents, close));
    element.style.cssText = "";
    this.#player.hold(this, true);
    element.show();
    if (isNarrow()) return;

    const { left, right, top } = anchor.getBoundingClientRect();
    const { offsetWidth, offsetHeight } = element;
    const x = right + offsetWidth + 24 <= innerWidth ? right + 14 : left - offsetWidth - 14;
    element.style.cssText = `left:${Math.max(8, x)}px;top:${Math.max(8, Math.min(top - 24, innerHeight - offsetHeight - 8))}px`;
  }

  #groups(groups: OfferGroups): HTMLElement[] {
    return Object.entries(groups)
      .filter(([, offers]) => offers.length > 0)
      .map(([label, offers]) =>
        h(
          "div",
          { class: `live-choices ${label === "Client" ? "is-calls" : ""}`, role: "group", "aria-label": label },
          h("span", {}, label),
          h("div", {}, ...offers.map((offer) => this.#form(offer))),
        ),
      );
  }

  /** One entry as a form. An `obstacle` is the reason why it is disabled. */
  #form({ label, fields, obstacle, action }: Offer): HTMLElement {
    const controls = obstacle === undefined ? fields.map(controlOf) : [];
    const note = h("p", { role: "status" }, obstacle);
    const submit = (event: Event): void => {
      event.preventDefault();
      const chosen = action(controls.map(({ value }) => value));
      // A string is an error message about the fields' contents.
      if (typeof chosen === "string") {
        setText(note, chosen);
        return;
      }
      void this.#player.send({ do: "act", action: chosen });
      this.element.close();
    };
    return h(
      "form",
      { class: "live-action", submit },
      h("button", { class: "live-button", disabled: obstacle !== undefined }, label),
      ...controls.map((control, at) => h("label", {}, fields[at]!.name, control)),
      note,
    );
  }
}

function controlOf({ choices, initial, placeholder, min }: Field): HTMLInputElement | HTMLSelectElement {
  const options = choices?.map((text, at) =>
    h("option", { value: String(at), selected: String(at) === initial }, text),
  );
  if (options !== undefined) return h("select", { class: "live-select" }, ...options);
  if (min !== undefined) return h("input", { type: "number", min, max: LARGEST_NUMBER, placeholder });
  return h("input", { maxlength: LONGEST_TEXT, autocapitalize: "off", autocomplete: "off", placeholder });
}
