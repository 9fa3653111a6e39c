/** The link to the manual. Only the site's playground has one; `splitbrain view` and exported pages do not. */
import { h } from "../dom.ts";

export function manualLink(): HTMLElement | undefined {
  const href = document.querySelector('link[rel="help"]')?.getAttribute("href");
  return href ? h("a", { class: "text-button manual-link", href }, "Manual") : undefined;
}
