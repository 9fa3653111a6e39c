/** Words a hunt's ledger for `assertProperty` and `verify`, and its missing evidence for the command line. */
import { notTestedText, propertyGaps } from "../../campaign/checks/report.ts";
import type { LedgerEntry } from "../../campaign/tally/ledger.ts";
import { capitalized } from "../../text/capitalized.ts";
import { countOf } from "../../text/units.ts";
import type { HuntResult } from "./result.ts";

export type Concluded = Pick<HuntResult, "runs" | "ledger" | "checkGaps" | "untested" | "withoutVerdict" | "remarks">;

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

/** What a test that passes prints after its remarks. */
export function passNotices(result: Concluded, isBundled: boolean): string[] {
  const { runs, ledger, untested = [] } = result;
  const untried = untested.flatMap(({ dimension, items }) => (["faults", "searches"].includes(dimension) ? items : []));
  const skipped = ledger.flatMap((entry) => skippedText(entry, result) ?? []);

  return [
    notTestedText(propertyGaps(result, isBundled), "`notTested`") ?? [],
    untried.length === 0 ? [] : `Not tested in ${countOf(runs, "run")}: ${untried.join(", ")}.`,
    skipped.length === 0 ? [] : `Skipped: ${skipped.join("; ")}.`,
  ].flat();
}

/** Such as `progress in 9 of 20 runs, because …`. A check that no run made has its own remark. */
function skippedText(
  { name, status, runs: checkedRuns }: LedgerEntry,
  { runs, ledger }: Concluded,
): string | undefined {
  if (status !== "checked" || checkedRuns >= runs) return undefined;

  const skips = ledger.filter((entry) => entry.name === name && entry.status === "skipped" && !entry.search);
  const reasons = skips.map(({ reason }) => reason);
  const why = [...new Set(reasons)].join(", or ") || "only some of the generated scenarios have that check";
  return `${name} in ${runs - checkedRuns} of ${countOf(runs, "run")}, because ${why}`;
}

/** The warnings about runs without a verdict, of which a pass tolerates a few. */
export const toleratedRuns = ({ ledger }: Concluded): string[] =>
  ledger.flatMap(({ dimension, status, reason }) => (dimension === "runs" && status === "skipped" ? reason : []));
