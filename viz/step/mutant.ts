/** Opens a mutant beside the correct protocol. */
import { h } from "../dom.ts";
import { withoutMutant } from "../model/navigation/whatIf.ts";
import type { Change, MutantShown, ScenarioText } from "../model/wire.ts";
import type { View } from "../view.ts";

const withMutant = (mutant: string): Change => ({
  type: "option",
  name: `with ${mutant}`,
  path: "mutant",
  value: mutant,
});

/** Stays empty unless the run has a mutant, or its scenario catches one, and this page can rerun it. */
export function mutantOffer({ link, run }: View, branch: (scenario: ScenarioText) => void): HTMLElement {
  const element = h("div", { class: "mutant-offer" });
  const offer = async (label: string, change: Change): Promise<void> => {
    const click = async (): Promise<void> => {
      const changed = await link.changed(change);
      if ("problem" in changed) element.replaceChildren(changed.problem);
      else branch(changed);
    };
    if ("problem" in (await link.changed(undefined))) return;
    element.append(h("button", { type: "button", class: "link", click }, label));
  };
  const injected = run.story.result?.mutant;
  const absent = run.story.summary?.absentBug?.name;
  if (injected !== undefined) void offer("Compare with the correct protocol", withoutMutant(injected).change);
  else if (absent !== undefined) void offer("Compare with the mutant", withMutant(absent));
  return element;
}

/** For the menu "What if". */
export function mutantForm(
  mutants: readonly MutantShown[],
  branch: (change: Change, form: HTMLElement) => void,
): HTMLElement {
  const options = mutants.map(({ name, isNamed }) => h("option", { selected: isNamed }, name));
  const summary = h("p", { class: "hint" });
  const change = (): void => summary.replaceChildren(mutants[which.selectedIndex]!.summary);
  const which = h("select", { "aria-label": "Mutant", change }, ...options);
  change();
  const button = h(
    "button",
    { type: "button", class: "story-button", click: () => branch(withMutant(which.value), form) },
    "Inject",
  );
  const form: HTMLElement = h(
    "div",
    { class: "what-if-mutant" },
    h("strong", {}, "Inject a known bug"),
    h("div", {}, which, button),
    summary,
  );
  return form;
}
