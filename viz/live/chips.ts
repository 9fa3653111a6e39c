/** A verdict's chip, and its details. */
import { h, icon } from "../dom.ts";
import type { Menu } from "./menu.ts";
import type { CheckView } from "./wire.ts";
import { checkText, GUARANTEE_TEXT, isAllowed, uncheckedReasons, uncheckedText } from "./words.ts";

const ICONS = { pass: "check", fail: "cross", unknown: "minus" } as const;

export function checkChip(check: CheckView, menu: Menu): HTMLElement {
  const { verdict, detail, meaning, items, guarantee } = check;
  const paragraph = (text: string | undefined): HTMLElement[] => (text ? [h("p", {}, text)] : []);
  const click = (): void =>
    menu.show(checkText(check), chip, [
      ...paragraph(meaning),
      ...(items ? [h("ul", { class: "live-invariants" }, ...items.map((item) => h("li", {}, item)))] : []),
      ...paragraph(guarantee && GUARANTEE_TEXT[guarantee].stated),
      ...paragraph(detail),
    ]);
  const style = `live-check is-${verdict}${isAllowed(check) ? " is-allowed" : ""}`;
  const attributes = {
    type: "button",
    class: style,
    "data-check": check.name,
    "aria-haspopup": "dialog",
    title: detail,
    click,
  };
  const chip = h("button", attributes, icon(isAllowed(check) ? "minus" : ICONS[verdict]), checkText(check));
  return chip;
}

/** It stands beside the verdicts, so that they are not taken for all of the protocol's guarantees. */
export function uncheckedChip(names: readonly string[], menu: Menu): HTMLElement {
  const text = uncheckedText(names);
  const click = (): void =>
    menu.show(
      text,
      chip,
      uncheckedReasons(names).map((reason) => h("p", {}, reason)),
    );
  const chip = h("button", { type: "button", class: "live-unchecked", "aria-haspopup": "dialog", click }, text);
  return chip;
}
