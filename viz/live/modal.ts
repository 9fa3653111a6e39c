/**
 * Makes a dialog that is opened with `show()` modal. `showModal()` makes the rest of the page inert, so the browser
 * restyles and repaints every element when the dialog opens, and again when it closes.
 */
import { h } from "../dom.ts";

const FOCUSABLE = ":is(a[href], button, input, select, summary, [tabindex='0']):not(:disabled)";

/** Returns the backdrop, which must directly follow the dialog. */
export function makeModal(dialog: HTMLDialogElement, signal: AbortSignal): HTMLElement {
  dialog.setAttribute("aria-modal", "true");
  // For Android's back gesture. Not every browser has this attribute, so Escape is also handled below.
  dialog.setAttribute("closedby", "closerequest");
  // The help can open on top.
  const isTopmost = (): boolean => dialog.open && document.querySelector("dialog:modal") === null;
  const onKey = (event: KeyboardEvent): void => {
    if (!isTopmost() || event.isComposing) return;
    if (event.key === "Tab") wrapFocus(dialog, event);
    if (event.key !== "Escape") return;
    event.preventDefault();
    dialog.close();
  };
  const onFocus = ({ target }: FocusEvent): void => {
    if (isTopmost() && !dialog.contains(target as Node)) tabStops(dialog)[0]?.focus();
  };
  document.addEventListener("keydown", onKey, { signal });
  document.addEventListener("focusin", onFocus, { signal });
  // Closing returns the focus to the opener only if the dialog still has it.
  const mousedown = (event: Event): void => event.preventDefault();
  return h("div", { class: "live-backdrop", mousedown, click: () => dialog.close() });
}

function tabStops(dialog: HTMLElement): HTMLElement[] {
  return [...dialog.querySelectorAll<HTMLElement>(FOCUSABLE)].filter((control) => control.checkVisibility());
}

function wrapFocus(dialog: HTMLElement, event: KeyboardEvent): void {
  const stops = event.shiftKey ? tabStops(dialog).toReversed() : tabStops(dialog);
  if (event.target !== stops.at(-1) && event.target !== dialog) return;
  event.preventDefault();
  stops[0]?.focus();
}
