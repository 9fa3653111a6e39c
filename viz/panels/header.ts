/** Which run this is, how it was judged, and what else may be opened. */
import { formatCount, formatDuration } from "../../sim/text/units.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import { h, icon, iconButton, s } from "../dom.ts";
import { currentTheme, onThemeChange, toggleTheme } from "../theme.ts";
import type { Panel, View } from "../view.ts";
import type { BundledScenario } from "../scenarios.ts";
import type { EditActions } from "../edit/actions.ts";
import { textOfRun } from "../edit/textOf.ts";
import { manualLink } from "../start/manualLink.ts";
import { newScenario } from "../start/newScenario.ts";
import { menu } from "./menu.ts";
import { verdicts } from "./verdict/verdicts.ts";
import type { WhatIfActions } from "./what-if/whatIf.ts";

/** What the header can ask of the page. */
export interface PageActions extends WhatIfActions, EditActions {
  openFile(): void;
  runScenario(scenario: BundledScenario, seed?: number): void;
  /** Runs what is on the screen once more, all of its settings included; left out where its protocol is not at hand here. */
  runAgain?(seed: number): void;
  /** Set if the run is one cell of an experiment. */
  readonly runExperiment?: (() => void) | undefined;
  showHelp(): void;
  home(): void;
  /** Where the run was made in the page: saves its trace as a file. */
  saveTrace?(): void;
  /** Where `view` serves the trace: the start of a command that debugs that file. */
  readonly debugTrace?: string | undefined;
}

export function brand(home?: () => void): HTMLElement {
  const mark = s("svg", { viewBox: "0 0 32 32", width: 22, height: 22, "aria-hidden": "true", class: "mark" }, s("path", { d: "M14.2 4a12 12 0 0 0 0 24z" }), s("path", { d: "M17.8 4a12 12 0 0 1 0 24z" }));
  if (home === undefined) return h("span", { class: "brand" }, mark, "Splitbrain");
  return h("button", { type: "button", class: "brand", title: "All bundled scenarios", "aria-label": "Splitbrain: all bundled scenarios", click: home }, mark);
}

export function themeButton(until: AbortSignal): HTMLButtonElement {
  const button = iconButton("moon", "", "t", toggleTheme);
  const show = (): void => {
    const isDark = currentTheme() === "dark";
    button.replaceChildren(icon(isDark ? "sun" : "moon"));
    button.setAttribute("aria-label", isDark ? "Light theme" : "Dark theme");
    button.title = isDark ? "Light theme (t)" : "Dark theme (t)";
  };
  onThemeChange(show, until);
  show();
  return button;
}

export function headerPanel(
  view: View,
  actions: PageActions,
  scenarios: readonly BundledScenario[],
  sequenceButton: HTMLElement | undefined,
): Panel {
  const { run } = view;
  const { header } = run.story;
  const element = h(
    "header",
    { class: "header" },
    brand(actions.home),
    h("div", { class: "header-main" },
      h("div", { class: "run-title" },
        h("h1", { title: header.scenario }, header.scenario),
        h("p", { class: "run-facts" }, ...facts(view).slice(0, 3)),
      ),
      verdicts(view),
      actions.runExperiment &&
        h("button", { type: "button", class: "link", click: actions.runExperiment }, "Run the whole experiment"),
    ),
    h("div", { class: "header-actions" },
      sequenceButton,
      scenarioMenu(actions, scenarios, header, view.closed),
      manualLink(),
      moreMenu(actions, view),
    ),
  );
  return { element, update() {} };
}

function facts(view: View): HTMLElement[] {
  const { header, result } = view.run.story;
  const { twins = 0 } = header;
  const count = (number: number, what: string) => `${formatCount(number)} ${what}${number === 1 ? "" : "s"}`;
  const parts = [
    result?.mutant === undefined ? header.protocol : `${header.protocol}, mutant ${result.mutant}`,
    header.host === "real" ? "real processes, not repeatable" : `seed ${header.seed}`,
    count(header.nodes.length - twins, "node") + (twins === 0 ? "" : ` and ${count(twins, "twin")}`),
    count(header.clients.filter((name) => name !== "operator" && name !== "test" && !name.startsWith("final-")).length, "client"),
    formatDuration(view.run.endNs),
    count(view.run.count, "event"),
  ];
  return parts.map((part) => h("span", {}, part));
}

const item = (title: string, below: string | Node, run: () => void): HTMLElement =>
  h("button", { type: "button", class: "menu-item", click: run }, h("strong", {}, title), h("span", {}, below));

function moreMenu({ openFile, saveTrace, showHelp }: PageActions, view: View): HTMLElement {
  const { digest } = view.run.story;
  const title = "A hash of all events. The same scenario and seed always give the same digest";
  const copy = (text: string): void => void navigator.clipboard?.writeText(text);
  const items = [
    h("p", { class: "menu-note run-counts" }, ...facts(view).slice(3)),
    item("Open a file (o)", "A trace, scenario or history. You can also drop it on the page", openFile),
    ...(saveTrace === undefined ? [] : [item("Save the trace", "Download this run as a file", saveTrace)]),
    item("Copy the digest", h("code", { class: "digest", title }, digest), () => copy(digest)),
    item("Switch the theme (t)", "Light or dark", toggleTheme),
    item("Keyboard shortcuts (?)", "For playing, stepping, zooming and searching", showHelp),
  ];
  const button = [icon("dots"), h("span", {}, "More")];
  return menu({ class: "text-button", title: "More: files, digest, theme and shortcuts" }, button, items, view.closed);
}

function scenarioMenu(actions: PageActions, scenarios: readonly BundledScenario[], header: TraceHeader, until: AbortSignal): HTMLElement {
  const { scenario, seed } = header;
  const items: HTMLElement[] = [];
  if (actions.runAgain !== undefined) items.unshift(item("Rerun with the next seed", `${scenario}, seed ${seed + 1}`, () => actions.runAgain?.(seed + 1)));
  if (header.source !== "") {
    items.unshift(
      item("Edit this scenario", "Change the scenario and run it in a new tab", () => actions.edit(textOfRun(header))),
      item("Try other seeds", "Run many seeds to see how often it fails, and how", () => actions.edit(textOfRun(header), true)),
    );
  }
  items.push(item("New scenario", "Start from a small Raft cluster", () => actions.edit(newScenario)));
  const list = menu({ class: "text-button", title: "Run a scenario in the browser" }, [icon("play"), h("span", {}, "Run")], items, until);
  // The many are made when somebody looks.
  const add = (): void => list.querySelector(".menu-list")?.append(...scenarios.map((each) => item(each.title, each.id, () => actions.runScenario(each))));
  list.addEventListener("toggle", add, { once: true });
  return list;
}
