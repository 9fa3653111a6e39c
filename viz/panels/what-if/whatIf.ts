/**
 * The "What if" menu. It reruns the scenario beside this run (a "branch"), with a change at the current time or another
 * option. The worker applies the change to the scenario's text. A scenario that only the command line can run is
 * offered as files instead.
 */
import { h, setText, withCode } from "../../dom.ts";
import { continueItem } from "../../live/continue.ts";
import {
  healings,
  isTooLate,
  lossOfMessage,
  nextLuck,
  otherLuck,
  otherOption,
  troublesOfNode,
  WITHOUT_FAULTS,
  withoutMutant,
  type Choice,
} from "../../model/navigation/whatIf.ts";
import type { BranchText, Change, Changed, OptionShown, ScenarioText } from "../../model/wire.ts";
import type { Panel, View } from "../../view.ts";
import { menu } from "../menu.ts";
import { showFiles } from "./whatIfFiles.ts";
import { mutantForm } from "../../step/mutant.ts";

export interface WhatIfActions {
  /** Runs a changed scenario, and shows both runs side by side at the point where they diverge. */
  branch(scenario: BranchText): void;
  saveText(scenario: ScenarioText): void;
}

type Runnable = Exclude<Changed, { readonly problem: string }>;

/** A schedule leaves no room for faults or another seed. */
const HAS_SCHEDULE = "This run follows an explicit schedule. To add a crash or a loss, edit its steps.";

const HAS_ENDED = "The run ends here. Go to an earlier time to add a fault or to reseed.";

/** `form` is where the change was entered, and where an error in it appears. */
type Branch = (change: Change, form?: HTMLElement) => void;

export function whatIfMenu(view: View, actions: WhatIfActions): Panel {
  const { run, session, link } = view;
  const { settings, list, live, fromBeginning, problem, saving, foot } = emptyParts();
  const element = menuOf([settings, list, live, fromBeginning, foot], view);
  let shownKey = "";

  /** Has the worker apply a change, and passes the result to `use`. An error is shown in `place`. */
  const applyChange = async (change: Change | undefined, place: HTMLElement, use: (scenario: Runnable) => void) => {
    const changed = await link.changed(change);
    if (!("problem" in changed)) return use(changed);
    element.open = true;
    showProblem(problem, changed.problem, place);
  };

  const branch: Branch = (change, form = foot) =>
    void applyChange(change, form, (scenario) => {
      // "luck" is a reseed. The next one gets another seed.
      if (change.type === "luck") nextLuck();
      // The menu closes when the branch opens. It stays open to offer the files, if only the command line can run them.
      element.open = scenario.isForCommandLine === true;
      if (!element.open) return actions.branch(scenario);
      void applyChange(undefined, foot, (unchanged) => showFiles(problem, scenario, unchanged, actions.saveText));
    });

  /** Fills the menu. If the run cannot be repeated, it says so instead of offering choices. */
  const fill = async (): Promise<void> => {
    // With no change, the worker returns the scenario as it is.
    const unchanged = await link.changed(undefined);
    const cannotRerun = "problem" in unchanged;
    fromBeginning.hidden = cannotRerun;
    list.hidden = cannotRerun;
    if (cannotRerun) return setText(problem, unchanged.problem);

    settings.replaceChildren(...(unchanged.settings ?? []).map(offer));
    list.hidden = unchanged.hasSchedule === true;
    if (list.hidden) setText(problem, HAS_SCHEDULE);
    if (!list.hidden && !unchanged.isForCommandLine) {
      live.replaceChildren(continueItem(run.story.header, unchanged.source, () => session.timeNs));
    }
    fromBeginning.replaceChildren(...choicesAtStart(unchanged, offer, branch));
    saving.replaceChildren(saveItem(unchanged, actions));
  };
  const offer = ({ title, below, change }: Choice): HTMLElement => item(title, below, () => branch(change));

  element.addEventListener("toggle", () => {
    if (!element.open) return showProblem(problem, "", foot);
    session.playing = false;
    void fill();
    update();
  });

  function update(): void {
    const key = `${session.timeNs} ${session.event} ${session.selectedNode} ${run.nodeOf(session.event)}`;
    if (!element.open || key === shownKey) return;
    shownKey = key;
    list.replaceChildren(...choicesNow(view, offer));
  }
  return { element, update };
}

/** The menu's sections. `list` has the changes at the current time, and `live` the link to continue the run live. */
function emptyParts() {
  const problem = h("p", { class: "menu-note", role: "status" });
  const saving = h("div");
  // An error is about what a form held when it was submitted.
  const input = (): void => problem.replaceChildren();
  return {
    settings: h("div", { class: "what-if-settings" }),
    list: h("div"),
    live: h("div"),
    fromBeginning: h("div", { class: "what-if-beginning", input }),
    problem,
    saving,
    /** It stays in view while the choices scroll. */
    foot: h("div", { class: "what-if-foot" }, saving, problem),
  };
}

function showProblem(problem: HTMLElement, text: string, place: HTMLElement): void {
  problem.replaceChildren(...h("p", {}, ...withCode(text)).childNodes);
  place.append(problem);
  if (text !== "") problem.scrollIntoView({ block: "nearest" });
}

function menuOf(parts: readonly HTMLElement[], { closed }: View): HTMLDetailsElement {
  const button = { class: "story-button", title: "Rerun the scenario with a change and compare the outcomes" };
  const element = menu(button, [h("span", {}, "What if…")], parts, closed);
  element.classList.add("what-if");
  return element;
}

function item(title: string, below: string, click: () => void): HTMLElement {
  return h("button", { type: "button", class: "menu-item", click }, h("strong", {}, title), h("span", {}, below));
}

const saveItem = (scenario: ScenarioText, actions: WhatIfActions): HTMLElement =>
  item("Save the scenario", "Download it with all changes, as a file for splitbrain run", () =>
    actions.saveText(scenario),
  );

/** The changes that take effect at the current time. */
function choicesNow({ run, session }: View, offer: (choice: Choice) => HTMLElement): HTMLElement[] {
  if (isTooLate(run, session)) return [h("p", { class: "menu-note" }, HAS_ENDED)];

  const nodeFaults = troublesOfNode(run, session);
  // Reseed, end an active fault, inject a fault into the selected node, or drop the current message.
  const choices = [otherLuck(session), ...healings(run, session), ...nodeFaults, lossOfMessage(run, session)];
  const note = h("p", { class: "menu-note" }, "Select a node to crash or isolate it");
  return [...choices.filter((choice) => choice !== undefined).map(offer), ...(nodeFaults.length === 0 ? [note] : [])];
}

/** The changes that rerun the scenario from the start. */
function choicesAtStart(
  { mutant, mutants = [], options = [], isForCommandLine }: Runnable,
  offer: (choice: Choice) => HTMLElement,
  branch: Branch,
): HTMLElement[] {
  return [
    ...(isForCommandLine === true ? [offer(WITHOUT_FAULTS)] : []),
    ...(mutant === undefined ? [] : [offer(withoutMutant(mutant))]),
    ...(options.length === 0 ? [] : [optionForm(options, branch)]),
    ...(mutant !== undefined || mutants.length === 0 ? [] : [mutantForm(mutants, branch)]),
  ];
}

/** A form for choosing one of the protocol's options, and a new value for it. */
function optionForm(options: readonly OptionShown[], branch: Branch): HTMLElement {
  const optionSelect = h("select", { "aria-label": "Option" }, ...options.map(({ path }) => h("option", {}, path)));
  const summary = h("p", { class: "hint" });
  const place = h("span");
  let value: HTMLSelectElement | HTMLInputElement;

  const choose = (): void => {
    const { of, path, value: chosen, summary: description } = options[optionSelect.selectedIndex] as OptionShown;
    value =
      of === undefined
        ? h("input", { value: chosen, "aria-label": path, spellcheck: "false" })
        : h("select", { "aria-label": path }, ...of.map((choice) => h("option", {}, choice)));
    // For an option with fixed choices (`of`), one that differs from the current value is preselected.
    value.value = of?.find((choice) => choice !== chosen) ?? chosen;
    place.replaceChildren(value);
    setText(summary, `${description} Current value: ${chosen}.`.trim());
  };
  optionSelect.addEventListener("change", choose);
  choose();

  const submit = (event: Event): void => {
    event.preventDefault();
    branch(
      otherOption(options[optionSelect.selectedIndex]?.path ?? "", value.value.trim()),
      event.currentTarget as HTMLElement,
    );
  };
  return h(
    "form",
    { class: "what-if-option", submit },
    h("strong", {}, "Change an option and rerun from the start"),
    h("div", {}, optionSelect, place, h("button", { type: "submit", class: "story-button" }, "Run")),
    summary,
  );
}
