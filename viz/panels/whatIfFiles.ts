/** What if for services: the changed scenario and the original as files, with the commands that run and compare them. */
import { h } from "../dom.ts";
import type { ScenarioText } from "../model/wire.ts";

export function filesToRun(
  changed: ScenarioText,
  original: ScenarioText,
  save: (scenario: ScenarioText) => void,
): HTMLElement[] {
  const button = (name: string, { source }: ScenarioText): HTMLElement =>
    h("button", { type: "button", class: "story-button", click: () => save({ name, source }) }, `${name}.yaml`);
  return [
    h("span", {}, "Services do not run in a browser. Save both files next to the scenario of this run:"),
    h("span", { class: "what-if-files" }, button("what-if", changed), button("as-is", original)),
    h("code", {}, "npx splitbrain run what-if.yaml"),
    h("code", {}, "npx splitbrain diff as-is.yaml what-if.yaml"),
  ];
}
