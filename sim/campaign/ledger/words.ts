/**
 * Words the entries of a ledger for a hunt, a test and a sweep. It decides nothing: `gaps.ts` says which gaps matter.
 *
 *     Partly checked: skipped progress in 3 runs, because its violations were excused.
 *     Not tested: skipped check (converged); faults (partitions, clock skew); other cluster sizes.
 */
import { checkLabel, whyText } from "../../explain/remarks/checks.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { listOf } from "../../explain/value.ts";
import { ms } from "../../kernel/time.ts";
import { countOf, formatCount, formatDuration } from "../../text/units.ts";
import { effectOf } from "../checks/gap-effects.ts";
import { isLesser, neverChecked } from "./gaps.ts";
import { itemsIn, skippedChecksIn, type CountedGap, type Dimension, type Ledger, type LedgerEntry } from "./ledger.ts";

/** The warnings about the checks that no run made, one for each reason. */
export function neverCheckedRemarks(ledger: Ledger): Remark[] {
  const gaps = neverChecked(ledger).filter((gap) => !isLesser(gap));
  return gaps.flatMap(({ name, reason, detail }) => {
    const names = gaps.filter((gap) => whyText(gap) === whyText({ reason, detail })).map((gap) => gap.name);
    return names[0] === name ? remark("checks.never", names.join(), { names, reason, ...(detail && { detail }) }) : [];
  });
}

/** One entry as a clause, such as "aimed walks, because `random` is set". */
export function entryText({ name, reason, gap }: LedgerEntry): string {
  if (gap !== undefined) return gapText(gap);
  return name === "" ? reason : `${name}, because ${reason}`;
}

/** The entries of the full "Not tested" list: those about the search, then the checks, then the timers and sizes. */
export function untestedEntries(ledger: Ledger): LedgerEntry[] {
  const rank = ({ dimension, gap }: LedgerEntry): number =>
    dimension === "timers" || dimension === "sizes" ? 2 : Number(gap !== undefined);
  return ledger.filter(({ items }) => items !== undefined).sort((a, b) => rank(a) - rank(b));
}

/** The clauses of "Partly checked". */
export const partlyCheckedTexts = (ledger: Ledger): string[] =>
  untestedEntries(ledger)
    .filter(({ dimension, items = [] }) => dimension === "checks" && items.length > 0)
    .map(entryText);

/** This many skipped checks are named even if there is no room. */
const MIN_NAMED_CHECKS = 3;

/** The clauses of the short "Not tested" sentence. Each names at most `maxNamed` items, and counts the others. */
export function untestedClauses(ledger: Ledger, maxNamed = Infinity, maxNamedTimers = Infinity): string[] {
  const items = (dimension: Dimension): string[] => itemsIn(ledger, dimension);
  const named = (noun: string, dimension: Dimension): string[] => namedItems(noun, items(dimension), maxNamed);
  // These names mean something only to the protocol's author.
  const counted = (noun: string, dimension: Dimension, qualifier: string): string[] =>
    namedItems(noun, items(dimension), 0).map((count) => `${count} ${qualifier}`);

  return [
    namedItems("skipped check", skippedChecksIn(ledger), Math.max(maxNamed, MIN_NAMED_CHECKS)),
    items("liveness"),
    namedItems("timer", items("timers"), maxNamedTimers).map((timers) => `faults that outlast the ${timers}`),
    items("sizes"),
    items("searches"),
    named("undeclared guarantee", "undeclared guarantees"),
    named("unreached condition", "conditions"),
    counted("rare condition", "rare conditions", "that no run reached"),
    named("uninterrupted statement", "statements"),
    named("action", "actions"),
    named("fault", "faults"),
    named("ineffective fault", "ineffective faults"),
    named("opt-in fault", "opt-in faults"),
    named("operation", "operations"),
    named("fixed option", "options"),
    named("workload", "workload"),
    items("cluster").length === 0 ? [] : "other cluster sizes",
    counted("code path", "code paths", "that never ran"),
  ].flat();
}

/** Such as "faults (crash, pause and 3 more)", or "5 faults" if none may be named. Empty without items. */
function namedItems(noun: string, items: readonly string[], maxNamed: number): string[] {
  if (items.length === 0) return [];
  if (maxNamed === 0) return [countOf(items.length, noun)];

  const more = items.length > maxNamed ? ` and ${formatCount(items.length - maxNamed)} more` : "";
  return [`${noun}${items.length === 1 ? "" : "s"} (${items.slice(0, maxNamed).join(", ")}${more})`];
}

const MAX_NAMED_GAPS = 3;

/** The "Not tested" sentence of a sweep or a property. If `where` names a place with the full list, it is truncated. */
export function notTestedText(gaps: readonly string[], where?: string, most = MAX_NAMED_GAPS): string | undefined {
  const omitted = where === undefined ? 0 : gaps.length - most;
  const shown = omitted > 0 ? [...gaps.slice(0, most), `${omitted} more in ${where}`] : gaps;
  return gaps.length === 0 ? undefined : `Not tested: ${shown.join("; ")}.`;
}

/** One clause for the checks that share a reason and their runs. */
export function gapTexts(gaps: readonly CountedGap[]): string[] {
  const keyOf = (gap: CountedGap): string => `${whyText(gap)} ${gap.runs} ${gap.withinMs ?? 0}`;
  return [...new Set(gaps.map(keyOf))].map((key) => {
    const group = gaps.filter((gap) => keyOf(gap) === key);
    return untestedText({ ...group[0]!, name: listOf(group.map(checkLabel)), hook: undefined });
  });
}

function runsText({ runs, additional }: CountedGap): string {
  if (additional === "walks") return `the walks of ${countOf(runs, "cluster")}`;
  if (additional === "focused") return countOf(runs, "focused run");
  return `${countOf(runs, "run")}${additional === undefined ? "" : ` with ${additionalText(additional)}`}`;
}

const ADDITIONAL_TEXTS: { readonly [name: string]: string } = { denseLoad: "a dense load", aimedWalks: "aimed walks" };

/** Other additional runs have the name by which `swarm.without` turns them off. */
export const additionalText = (name: string): string => ADDITIONAL_TEXTS[name] ?? name;

function extensionText(gap: CountedGap): string {
  const deadline = `${gap.runs > 1 ? "as much as " : ""}${formatDuration(ms(gap.withinMs ?? 0))}`;
  return `to ${deadline} in ${runsText(gap)}, because ${whyText(gap)}`;
}

/** Completes "Not tested: …". */
const untestedText = (gap: CountedGap): string =>
  effectOf(gap) === "extended" ? `the declared deadline of ${gap.name} (extended ${extensionText(gap)})` : gapText(gap);

/** One gap as a clause, such as "skipped progress in 3 runs, because …". */
function gapText(gap: CountedGap): string {
  const { name, reason } = gap;
  const runs = runsText(gap);
  const why = `because ${whyText(gap)}`;

  if (reason === "endedEarly") return `${runs} ended before their full length, ${why}`;
  if (reason === "fields") return `${name} was not checked at every change, ${why}`;
  if (reason === "discarded") {
    const kind = name === "focused" ? "focused runs" : `additional runs with ${additionalText(name)}`;
    return `${kind}: ${gap.runs} discarded, ${why}`;
  }
  if (effectOf(gap) === "dropped") return `skipped ${checkLabel(gap)} in ${runs}, ${why}`;
  return `extended the deadline of ${name} ${extensionText(gap)}`;
}
