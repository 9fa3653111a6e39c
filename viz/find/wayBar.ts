/** The lit way from the fault to what broke, a line a step, above the transcript. */
import { countOf } from "../../sim/text/units.ts";
import { h, iconButton, s, setAttribute, setText } from "../dom.ts";
import { momentText } from "../../sim/text/times.ts";
import type { View } from "../view.ts";
import type { Bar } from "./bars.ts";
import type { WayStep } from "./wire.ts";

export function wayButton({ find }: View): HTMLButtonElement {
  const sign = s(
    "svg",
    {
      viewBox: "0 0 16 16",
      width: 16,
      height: 16,
      fill: "none",
      stroke: "currentColor",
      "stroke-width": 1.5,
      "aria-hidden": "true",
      class: "icon",
    },
    s("path", { d: "M3.5 5.5v3a3 3 0 0 0 3 3h3.5" }),
    s("circle", { cx: 3.5, cy: 3.5, r: 1.8 }),
    s("circle", { cx: 12, cy: 11.5, r: 1.8 }),
  );
  return h(
    "button",
    {
      type: "button",
      class: "icon-button way-button",
      "aria-label": "Causal path",
      title: "Show the causal path to the failure (p)",
      click: () => void find.walk(1),
    },
    sign,
  );
}

function stepItem({ text, timeNs }: WayStep, at: number, click: () => void): HTMLElement {
  const parts = [
    h("b", {}, String(at + 1)),
    h("span", { class: "transcript-time" }, momentText(timeNs)),
    h("span", { class: "transcript-sentence" }, text),
  ];
  return h("li", {}, h("button", { type: "button", class: "way-step", title: text, click }, ...parts));
}

export function wayBar({ find, session }: View): Bar {
  const { way } = find;
  const said = h("p", { role: "status" });
  const walk = h(
    "div",
    { class: "find-tools" },
    iconButton("left", "Previous step", "⇧P", () => void find.walk(-1)),
    iconButton("right", "Next step", "p", () => void find.walk(1)),
  );
  const head = h(
    "div",
    { class: "find-bar is-way" },
    said,
    h(
      "div",
      { class: "find-tools" },
      walk,
      iconButton("cross", "Hide the causal path", "", () => way.putOut()),
    ),
  );
  const list = h("ol", { class: "way-steps", "aria-label": "Causal path to the failure" });
  const element = h("div", {}, head, list);
  let steps: readonly WayStep[] = [];
  let scrolledTo: Element | undefined;
  return {
    element,
    update() {
      element.hidden = !way.isLit && way.problem === undefined;
      walk.hidden = !way.isLit;
      if (steps !== way.steps) {
        steps = way.steps;
        list.replaceChildren(...steps.map((step, at) => stepItem(step, at, () => find.goTo(step.event))));
      }
      const place = way.placeOf(session.event);
      [...list.children].forEach((step, at) =>
        setAttribute(step.firstElementChild as Element, "aria-current", at === place ? "step" : undefined),
      );
      const current = list.children[place];
      if (current !== scrolledTo) current?.scrollIntoView({ block: "nearest" });
      scrolledTo = current;
      setText(
        said,
        way.problem ??
          `${place < 0 ? countOf(steps.length, "step") : `Step ${place + 1} of ${steps.length}`} in the causal path`,
      );
      setAttribute(head, "class", `find-bar is-way${way.problem === undefined ? "" : " is-missing"}`);
      setAttribute(said, "title", way.to);
    },
  };
}
