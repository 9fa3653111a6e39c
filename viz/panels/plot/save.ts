/** Saves a drawing as SVG, with the choices that `export --to svg` has. */
import type { Period } from "../../../sim/explain/figure/model.ts";
import { WIDTH } from "../../../sim/explain/figure/document.ts";
import type { SvgOptions } from "../../../sim/explain/figure/svg.ts";
import { h } from "../../dom.ts";
import { save } from "../../download.ts";

const INCH = 96;

export function saveButton(
  name: string,
  svgOf: (options: SvgOptions) => string,
  rangeInView?: () => Period,
): HTMLElement {
  const limits = { min: WIDTH.least / INCH, max: WIDTH.most / INCH, step: "any", required: true };
  const inches = h("input", { type: "number", value: WIDTH.usual / INCH, ...limits });
  const prose = h("input", { type: "checkbox", checked: true });
  const zoomed = h("input", { type: "checkbox", checked: true });
  const click = (): void => {
    if (!inches.reportValidity()) return;
    const range = zoomed.checked ? rangeInView?.() : undefined;
    const svg = svgOf({ width: Math.round(inches.valueAsNumber * INCH), hasProse: prose.checked, range });
    save(new Blob([svg], { type: "image/svg+xml" }), name, "svg");
    dialog.close();
  };
  const dialog = h(
    "dialog",
    { class: "help save-figure", "aria-label": "Save as SVG", close: () => dialog.remove() },
    h("label", {}, "Width ", inches, " inches"),
    rangeInView && h("label", {}, zoomed, " Only the range in view"),
    h("label", {}, prose, " With the steps as text"),
    h("button", { type: "button", class: "pane-button", click }, "Download"),
    h("button", { type: "button", class: "text-button", click: () => dialog.close() }, "Cancel"),
  );
  return h(
    "button",
    { type: "button", class: "legend-button", click: () => document.body.appendChild(dialog).showModal() },
    "Save SVG",
  );
}
