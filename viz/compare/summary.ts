/** The top of a comparison: whether the change helped, both verdicts with the key figures, and where the runs diverge. */
import { countOf } from "../../sim/text/units.ts";
import { h } from "../dom.ts";
import { worstStatus, type RunOutcome, type Status } from "../model/narrative/outcome.ts";
import { figureTable, type Cell } from "../panels/figureTable.ts";
import type { Compared } from "./data.ts";
import { effectOf, type Contrast } from "./effect.ts";
import { differenceText, runNames, type SettingDifference } from "./settings.ts";

const verdictCells: { readonly [Kind in Status]: Cell } = {
  pass: { text: "✓ passed", tone: "good" },
  fail: { text: "✗ failed", tone: "bad" },
  harm: { text: "! expected violation", tone: "warn" },
  unknown: { text: "? unknown", tone: "warn" },
  absent: { text: "expected violation not reproduced" },
};

export interface SummaryOptions {
  readonly a: RunOutcome;
  readonly b: RunOutcome;
  /** The second run was derived from the first with What if. */
  readonly isChange: boolean;
  readonly compared: Compared;
  goToDivergence(): void;
}

export function comparisonSummary({ a, b, isChange, compared, goToDivergence }: SummaryOptions): HTMLElement {
  const { added, differences } = compared;
  const names = runNames(differences);
  const { result, headline, contrasts } = effectOf(
    { ...a, checks: [...a.checks, ...added.a] },
    { ...b, checks: [...b.checks, ...added.b] },
    isChange,
    names,
  );
  const verdicts = [a, b].map((run) => {
    const status = worstStatus(run);
    return status === undefined ? { text: "no verdict" } : verdictCells[status];
  });
  // Verdicts on different expectations cannot be compared.
  const isShared = added.a.length + added.b.length === 0;
  const columns = [
    ...(isShared ? [{ name: "verdict", cells: verdicts }] : []),
    ...contrasts.map((one) => columnOf(one, isChange)),
  ];
  const { parting, twins } = compared;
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
    figureTable("Outcomes of both runs", names, columns),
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
  const named = differences.slice(0, DIFFERENCES_NAMED).map((one) => differenceText(one, LONGEST_VALUE));
  const rest = differences.length > named.length ? `; and ${differences.length - named.length} more` : "";
  const title = differences.map((one) => differenceText(one, Infinity)).join("\n");
  return h(
    "p",
    { class: "compare-settings", title },
    `The runs differ in ${named.join("; ")}${rest}. Each is one seed.`,
  );
}

/** Of two designs, neither is the baseline, so the better figure is marked on either side. */
function columnOf(
  { name, a, b, change }: Contrast,
  isChange: boolean,
): { readonly name: string; readonly cells: readonly Cell[] } {
  if (change === undefined) return { name, cells: [{ text: a }, { text: b }] };
  if (!isChange && change === "worse") return { name, cells: [{ text: a, note: "better", tone: "good" }, { text: b }] };
  return { name, cells: [{ text: a }, { text: b, note: change, tone: change === "better" ? "good" : "bad" }] };
}
