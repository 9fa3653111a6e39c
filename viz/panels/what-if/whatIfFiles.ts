/** What if for services: the changed scenario and the original as files, with the commands that run and compare them. */
import { h } from "../../dom.ts";
import type { ScenarioText } from "../../model/wire.ts";

export function showFiles(
  place: HTMLElement,
  changed: ScenarioText,
  original: ScenarioText,
  save: (scenario: ScenarioText) => void,
): void {
  const button = (name: string, { source }: ScenarioText): HTMLElement =>
    h("button", { type: "button", class: "story-button", click: () => save({ name, source }) }, `${name}.yaml`);
  place.replaceChildren(
    h(
      "span",
      {},
      h("strong", {}, changed.name),
      ". Services need the command line. Save both files beside this run's scenario:",
    ),
    h("span", { class: "what-if-files" }, button("what-if", changed), button("as-is", original)),
    h("code", {}, "npx splitbrain run what-if.yaml"),
    h("code", {}, "npx splitbrain diff as-is.yaml what-if.yaml"),
  );
  place.scrollIntoView({ block: "nearest" });
}
