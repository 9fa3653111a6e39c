/** The top of a comparison: whether the change helped, and the settings that differ. */
import { countOf } from "../../sim/text/units.ts";
import { h } from "../dom.ts";
import type { RunOutcome } from "../model/narrative/outcome.ts";
import type { Compared } from "./data.ts";
import type { Effect } from "./effect.ts";
import { differenceText, type SettingDifference } from "./settings.ts";

export interface SummaryOptions {
  readonly a: RunOutcome;
  readonly b: RunOutcome;
  /** The second run was derived from the first with What if. */
  readonly isChange: boolean;
  readonly compared: Compared;
  readonly effect: Effect;
  goToDivergence(): void;
}

export function comparisonSummary({ a, b, isChange, compared, effect, goToDivergence }: SummaryOptions): HTMLElement {
  const { result, headline } = effect;
  const { parting, twins, differences } = compared;
  const divergence =
    parting === undefined
      ? h("p", { class: "compare-divergence" }, `The runs are identical (${countOf(twins.from, "event")}).`)
      : h(
          "p",
          { class: "compare-divergence" },
          h("span", { title: parting.detail }, `${parting.sentence}.`),
          " ",
          h(
            "button",
            { type: "button", class: "link", title: "Key: p", click: goToDivergence },
            "Go to the divergence",
          ),
        );
  return h(
    "div",
    { class: "compare-headline" },
    h("h1", { class: isChange && `is-${result}` }, headline),
    failureLine(a, b),
    differences.length > 0 && differencesLine(differences),
    !differences.some(({ path }) => path === "protocol") && divergence,
  );
}

/** If only one run fails, its failure is what the comparison is about, and may come long after the divergence. */
function failureLine(...runs: readonly [RunOutcome, RunOutcome]): HTMLElement | false {
  const [inA, inB] = runs.map(({ checks }) => checks.find(({ status }) => status === "fail"));
  const failure = inA ?? inB;
  if (failure === undefined || (inA && inB)) return false;
  return h("p", { class: "compare-failure" }, `Run ${inA ? "a" : "b"} fails ${failure.name}: ${failure.finding}`);
}

const DIFFERENCES_NAMED = 4;
const LONGEST_VALUE = 50;

function differencesLine(differences: readonly SettingDifference[]): HTMLElement {
  const named = differences.slice(0, DIFFERENCES_NAMED).map((difference) => differenceText(difference, LONGEST_VALUE));
  const rest = differences.length > named.length ? `; and ${differences.length - named.length} more` : "";
  const title = differences.map((difference) => differenceText(difference, Infinity)).join("\n");
  return h(
    "p",
    { class: "compare-settings", title },
    `The runs differ in ${named.join("; ")}${rest}. Each is one seed.`,
  );
}
