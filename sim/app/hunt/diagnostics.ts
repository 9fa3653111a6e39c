/** Words a hunt's ledger for `assertProperty` and `verify`, and its missing evidence for the command line. */
import { isLesser, neverChecked } from "../../campaign/ledger/gaps.ts";
import { entriesIn, itemsIn, type LedgerEntry } from "../../campaign/ledger/ledger.ts";
import { partlyCheckedTexts, untestedClauses } from "../../campaign/ledger/words.ts";
import { checkLabel, whyText } from "../../explain/remarks/checks.ts";
import { capitalized } from "../../text/capitalized.ts";
import { countOf } from "../../text/units.ts";
import type { HuntResult } from "./result.ts";

export type Concluded = Pick<HuntResult, "runs" | "ledger" | "withoutVerdict" | "remarks">;

const unknownIn = ({ ledger }: Pick<Concluded, "ledger">): LedgerEntry[] =>
  ledger.filter(({ status }) => status === "unknown");

/** Why the absence of failures means nothing, in sentences. Runs without a verdict have their own section. */
export function whyUntested(result: Pick<Concluded, "ledger">): string[] {
  return unknownIn(result)
    .filter(({ dimension }) => dimension !== "runs" && dimension !== "shards")
    .map(({ dimension, reason, remedy = "" }) => {
      const start = dimension === "invariants" ? `In these runs, ${reason}` : capitalized(reason);
      return `${start}. ${remedy}`.trim();
    });
}

/** The message of a test's error if the verdict is unknown. */
export function unknownText(result: Concluded): string {
  const entries = unknownIn(result);
  const reasons = entries.map(({ reason }) => reason).join("; ");
  const remedies = new Set(entries.flatMap(({ remedy }) => remedy ?? []));
  const files = result.withoutVerdict.flatMap(({ seed, scenario }) =>
    scenario === undefined ? [] : `The run with seed ${seed} is in ${scenario}.`,
  );
  return [`No run failed, but ${reasons}.`, ...remedies, ...files].join(" ");
}

/** What a test that passes prints after its remarks: the gaps of a hunt's short report, with every item named. */
export function passNotices(result: Concluded): string[] {
  // `assertProperty` does not record which rules ran, and `verify` prints the same lines.
  const ledger = result.ledger.filter(({ dimension }) => dimension !== "code paths");
  const sentence = (title: string, clauses: readonly string[]): string[] =>
    clauses.length === 0 ? [] : [`${title}: ${clauses.join("; ")}.`];

  return [
    ...sentence("Skipped", skippedTexts(result)),
    ...sentence("Partly checked", partlyCheckedTexts(ledger)),
    ...sentence(`Not tested in ${countOf(result.runs, "run")}`, untestedClauses(ledger)),
  ];
}

/** Such as `progress in 9 of 20 runs, because …`. A test has no `--verbose` to show these reasons. */
function skippedTexts({ runs, ledger }: Concluded): string[] {
  const partlyMade = entriesIn(ledger, "checks", "checked").filter((check) => check.runs < runs);
  const inSomeRuns = partlyMade.map((check) => {
    const skips = entriesIn(ledger, "checks", "skipped").filter(({ name, search }) => name === check.name && !search);
    const reasons = new Set(skips.map(({ reason }) => reason));
    const why = [...reasons].join(", or ") || "only some of the generated scenarios have that check";
    return `${check.name} in ${runs - check.runs} of ${countOf(runs, "run")}, because ${why}`;
  });

  // Any other check that no run made has its own remark.
  const listed = itemsIn(ledger, "guarantees");
  const neverMade = neverChecked(ledger).filter((gap) => isLesser(gap) && listed.includes(checkLabel(gap)));
  return [...inSomeRuns, ...neverMade.map((gap) => `${checkLabel(gap)} in every run, because ${whyText(gap)}`)];
}

/** The warnings about runs without a verdict, of which a pass tolerates a few. */
export const toleratedRuns = ({ ledger }: Concluded): string[] =>
  entriesIn(ledger, "runs", "skipped").map(({ reason }) => reason);
