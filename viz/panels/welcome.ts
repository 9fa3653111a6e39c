/** What the page shows when it has no run: a tour, scenarios to run here, and how to bring a file. */
import { h, icon, setText, withCode } from "../dom.ts";
import { Pool } from "../edit/pool.ts";
import { withSeed } from "../edit/textOf.ts";
import type { BundledScenario } from "../scenarios.ts";
import type { Problem } from "../start/brought.ts";
import { gallery, scenarioCard } from "../start/gallery.ts";
import { liveOffer } from "../start/liveOffer.ts";
import { manualHint, manualLink } from "../start/manualLink.ts";
import { newScenario } from "../start/newScenario.ts";
import { tourScenarios } from "../start/tour.ts";
import { brand, themeButton, type PageActions } from "./header.ts";

/** A problem to be told above the list: a file that could not be read, a scenario that does not exist. */
export type Notice = Problem;

/** What this page can ask for besides. */
export interface StartActions extends PageActions {
  beginTour(): void;
}

export function welcomePage(actions: StartActions, scenarios: readonly BundledScenario[], notices: readonly Notice[], closed: AbortSignal): HTMLElement {
  const seed = h("input", { type: "number", min: 0, max: Number.MAX_SAFE_INTEGER, step: 1, placeholder: "default",
    "aria-label": "Seed", class: "seed" });
  const edits = h("input", { type: "checkbox" });
  const run = (scenario: BundledScenario): void => {
    if (!seed.reportValidity()) return;
    const chosenSeed = seed.value === "" ? undefined : Number(seed.value);
    if (!edits.checked) return actions.runScenario(scenario, chosenSeed);

    const source = chosenSeed === undefined ? scenario.source : withSeed(scenario.source, chosenSeed);
    actions.edit({ name: scenario.title, source });
  };
  const all = gallery(scenarios, run);
  const found = h("p", { class: "hint", role: "status" });
  const search = h("input", { type: "search", class: "scenario-search", placeholder: `Search ${scenarios.length} scenarios: cassandra, sqs …`, "aria-label": "Search the scenarios" });
  let protocols = {};
  const filter = (): void => {
    const count = all.search(search.value, protocols);
    setText(found, search.value.trim() === "" ? "" : count === 0 ? "No matches" : `${count} found`);
  };
  search.addEventListener("input", filter);
  // Only a worker has the protocols, so their summaries are fetched when the first search begins.
  const addProtocols = async (): Promise<void> => {
    const pool = new Pool(actions.workshop, 1);
    protocols = (await pool.do({ type: "protocols" }).catch(() => undefined)) ?? {};
    pool.close();
    if (search.value !== "") filter();
  };
  search.addEventListener("focus", () => void addProtocols(), { once: true });
  search.addEventListener("keydown", (event) => { if (event.key === "Enter") all.runFirst(); });
  return h(
    "main",
    { class: "welcome" },
    h("div", { class: "welcome-bar" }, brand(), manualLink() ?? manualHint(), themeButton(closed)),
    h("div", { class: "welcome-column" },
      h("h1", {}, "Break a distributed system, ", h("br"), "then replay it event by event."),
      h("p", { class: "lead" }, "Start with a running Raft cluster: crash its leader, partition it, and see what its clients read."),
      ...notices.map((notice) => callout(notice, actions)),
      h("div", { class: "welcome-open" },
        h("a", { class: "primary-button", href: "#live=raft" }, icon("play"), "Open a live cluster"),
        h("button", { type: "button", class: "text-button", click: () => actions.edit(newScenario) }, icon("plus"), "New scenario"),
        h("button", { type: "button", class: "text-button", click: actions.openFile }, icon("folder"), "Open files"),
        h("span", { class: "hint" }, "or drop a trace, scenario or history on this page"),
      ),
      tourSection(actions, scenarios, run),
      liveOffer(),
      h("div", { class: "scenario-find" }, search, found, h("label", { class: "seed-label" }, "Seed", seed), h("label", { class: "edit-label", title: "Open a scenario in the editor instead of running it" }, edits, "Edit before running")),
      all.element,
    ),
  );
}

/** What went wrong; a scenario can be mended at once. */
export function callout({ title, message, scenario }: Notice, { edit }: Pick<PageActions, "edit">): HTMLElement {
  // The first line is a sentence, which wraps. The excerpt below it must keep its columns.
  const [sentence = "", ...excerpt] = message.split("\n");
  const text = [h("p", {}, ...withCode(sentence)), excerpt.length > 0 && h("pre", { tabindex: 0 }, excerpt.join("\n"))];
  return h("div", { class: "callout is-bad", role: "alert" }, h("strong", {}, title), ...text, scenario !== undefined && h("button", { type: "button", class: "text-button", click: () => edit(scenario) }, "Fix it in the editor"));
}

/** The same over a page that has something open. */
export function noticeDialog(notices: readonly Notice[], actions: Pick<PageActions, "edit">): HTMLDialogElement {
  const dialog = h("dialog", { class: "help notices", "aria-label": "Could not be opened", close: () => dialog.remove() },
    h("div", { class: "help-head" }, h("h2", {}, "Could not be opened"), h("button", { type: "button", class: "text-button", click: () => dialog.close() }, "Close")),
    ...notices.map((notice) => callout(notice, { edit: (scenario) => { dialog.close(); actions.edit(scenario); } })));
  return dialog;
}

function tourSection({ beginTour }: StartActions, scenarios: readonly BundledScenario[], run: (scenario: BundledScenario) => void): HTMLElement {
  const cards = tourScenarios.flatMap((id) => scenarios.filter((scenario) => scenario.id === id)).map((scenario) => scenarioCard(scenario, run));
  return h("section", { class: "tour-offer" },
    h("div", { class: "tour-offer-head" }, h("h2", {}, "The tour explains the replay in three runs"), h("button", { type: "button", class: "text-button", click: beginTour }, icon("play"), "Take the tour")),
    h("div", { class: "scenario-cards" }, ...cards));
}

export function loadingPage(what: string): { element: HTMLElement; progress(text: string, share: number): void } {
  const bar = h("div", { class: "progress-bar" });
  const text = h("p", { class: "hint" }, " ");
  const element = h("main", { class: "loading", "aria-busy": "true" }, h("div", { class: "loading-box" }, h("p", { class: "loading-title" }, what), h("div", { class: "progress", role: "progressbar", "aria-label": what }, bar), text));
  return {
    element,
    progress(words, share) {
      text.textContent = words;
      bar.style.width = `${Math.round(share * 100)}%`;
    },
  };
}
