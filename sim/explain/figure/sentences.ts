/** The sentences above a figure: the harm in one run, and what a change gained and cost. */
import { lengthOf } from "../../metrics/outages/outage.ts";
import { byCount, countOf, formatCount, formatDuration } from "../../text/units.ts";
import { outageText } from "../outages.ts";
import type { Mark, RunFigure } from "./model.ts";
import { compareFigures, inOneRun } from "../../record/difference.ts";
import { formatInstant } from "../../text/times.ts";

/** A busy system always has younger items in progress. */
const MIN_OPEN_NS = 1e9;

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
const were = (count: number, noun: string): string => `${countOf(count, noun)} ${byCount(count, "was", "were")}`;
const unservedIn = ({ counts }: Totals): number =>
  counts.failed + counts.timedOut + counts.unknown + counts.waiting + counts.delayed;
const totalIn = ({ counts }: RunFigure): number => Object.values(counts).reduce((sum, count) => sum + count);

/**
 * What the clients saw, counted from the figure's marks. It is only for a figure without facts (`RunFigure.stated`).
 * Empty for a run without operations, or with only a violation.
 */
export function harmSentence(figure: RunFigure): string {
  const { counts, lostWrites, outages } = figure;
  const [longest] = outages;
  const among = outages.length > 1 ? ` (the longest of ${outages.length} outages)` : "";
  const unserved = unservedIn(figure);
  const harms = [
    lostWrites > 0 && `${were(lostWrites, "acknowledged write")} lost`,
    counts.discarded > 0 && `${were(counts.discarded, "acknowledged write")} discarded in conflicts`,
    ...workHarms(figure),
    longest && outageText(longest, "past") + among,
    !longest && unserved > 0 && `${formatCount(unserved)} of ${were(totalIn(figure), "operation")} not served in time`,
    counts.refused > 0 && `${formatCount(counts.refused)} of ${were(totalIn(figure), "operation")} refused`,
    counts.stale > 0 && `${figure.isStalenessBound ? "at least " : ""}${were(counts.stale, "read")} stale`,
  ].filter((text) => typeof text === "string");
  if (harms.length > 0) return harms.map((text) => `${capitalized(text)}.`).join(" ");
  // Beside a violation, that would read as reassurance.
  if (totalIn(figure) === 0 || figure.violation !== undefined) return "";
  return `${formatCount(counts.served)} of ${were(totalIn(figure), "operation")} served.`;
}

/** No fact counts duplicated or failed work. The fact `late` replaces the count of delays. */
function workHarms({ work, faults, stated }: RunFigure): (string | false)[] {
  const { noun = "", items = [] } = work ?? {};
  const count = (mark: Mark): number => items.filter((one) => one.mark === mark).length;
  const longest = (mark: Mark): number =>
    items.reduce((most, one) => Math.max(most, one.mark === mark ? one.endNs - one.sentNs : 0), 0);
  const early = items.filter(({ mark, endNs }) => mark === "delayed" && endNs < (faults[0]?.fromNs ?? 0)).length;
  const waited = (mark: Mark): string => `${countOf(count(mark), noun)} waited up to ${formatDuration(longest(mark))}`;
  const isLatenessStated = stated?.facts.some(({ kind }) => kind === "late");
  return [
    count("delayed") > 0 &&
      !isLatenessStated &&
      waited("delayed") + (early > 0 ? ` (${formatCount(early)} before any fault)` : ""),
    longest("pending") > MIN_OPEN_NS && `${waited("pending")} without completing`,
    count("duplicated") > 0 && `${were(count("duplicated"), noun)} duplicated`,
    count("failed") > 0 && `${countOf(count("failed"), noun)} failed`,
  ];
}

/** The two consecutive reads from different sides that differ most. A register's values have no distance. */
function divergenceText({ values, model }: RunFigure): string {
  if (values === undefined || (model !== "counter" && values.written !== undefined)) return "";
  const reads = values.sides
    .flatMap(({ reads }, side) => reads.map((read) => ({ ...read, side })))
    .sort((a, b) => a.sentNs - b.sentNs);
  const gaps = reads
    .slice(1)
    .map(({ side, value }, at) => (side === reads[at]!.side ? 0 : Math.abs(value! - reads[at]!.value!)));
  const at = gaps.indexOf(gaps.reduce((a, b) => Math.max(a, b), Number.MIN_VALUE));
  if (at < 0) return "";
  const [first, second] = reads
    .slice(at, at + 2)
    .map(
      ({ value, isSize, answeredBy, sentNs }) =>
        `${isSize ? countOf(value!, "element") : value} on ${answeredBy} at ${formatInstant(sentNs)}`,
    );
  return `${values.key} read ${first}, and ${second}.`;
}

/** The finding: a failure first, then what the clients saw, and when the replicas caught up. */
export function leadSentence(figure: RunFigure): string {
  const atNs = figure.violation === undefined ? figure.caughtUpNs : undefined;
  const caughtUp = atNs && `The replicas caught up at ${formatInstant(atNs)}.`;
  return [...findingsOf(figure), divergenceText(figure), caughtUp].filter(Boolean).join(" ");
}

function findingsOf(figure: RunFigure): string[] {
  const { stated, hasFinding, headline } = figure;
  if (stated === undefined) {
    const harm = harmSentence(figure);
    return [hasFinding || harm === "" ? `${headline}.` : "", harm];
  }

  const sentences = [stated.text, ...workHarms(figure), discardedText(figure)];
  return sentences.filter((text) => typeof text === "string").map((text) => `${text}.`);
}

/** The plot marks every write that lost a conflict, and a fact counts only some of them. */
function discardedText({ counts, stated, lostWrites }: RunFigure): string | undefined {
  const part = stated?.facts.find((fact) =>
    fact.kind === "undone" ? fact.causes.every(({ by }) => by !== "retry") : fact.kind === "overwritten",
  );
  // A write that is also lost has the mark of a loss.
  if (part === undefined || lostWrites > 0 || counts.discarded <= part.count) return undefined;

  const harm = part.kind === "undone" ? "undone" : "replaced";
  return `The ${countOf(part.count, `${harm} write`)} ${byCount(part.count, "is", "are")} among ${formatCount(counts.discarded)} that lost a conflict`;
}

export interface Difference {
  readonly isGain: boolean;
  readonly text: string;
}

export type Totals = Pick<RunFigure, "counts" | "lostWrites" | "outages" | "medians" | "isOutline">;

/** What the second run gained and paid, compared with the first. */
export function differencesOf(before: Totals, after: Totals): Difference[] {
  return [
    ...countDifference("lost write", before.lostWrites, after.lostWrites),
    ...countDifference("discarded write", before.counts.discarded, after.counts.discarded),
    ...outageDifference(before, after),
    ...countDifference("unserved operation", unservedIn(before), unservedIn(after)),
    ...(before.isOutline || after.isOutline
      ? []
      : [
          ...countDifference("refused operation", before.counts.refused, after.counts.refused),
          ...countDifference("stale read", before.counts.stale, after.counts.stale),
        ]),
    ...latencyDifferences(before, after),
  ];
}

export function tradeSentences(differences: readonly Difference[]): string[] {
  if (differences.length === 0)
    return ["No clear difference in checks, losses, outages, stale reads or median latency."];
  const listed = (isGain: boolean): string =>
    differences.flatMap((one) => (one.isGain === isGain ? one.text : [])).join("; ") ||
    "nothing that this figure measures";
  return [`Gained: ${listed(true)}.`, `Paid: ${listed(false)}.`];
}

function countDifference(noun: string, before: number, after: number): Difference[] {
  if (!differs("count", before, after)) return [];
  return [{ isGain: after < before, text: `${countOf(after, noun)} instead of ${formatCount(before)}` }];
}

const differs = (type: "count" | "typical", a: number, b: number): boolean =>
  compareFigures({ type, value: a }, { type, value: b }) !== 0;

function outageDifference({ outages: [before] }: Totals, { outages: [after] }: Totals): Difference[] {
  const beforeNs = before === undefined ? 0 : lengthOf(before);
  const afterNs = after === undefined ? 0 : lengthOf(after);
  if (compareFigures(inOneRun(beforeNs), inOneRun(afterNs)) === 0) return [];
  const now = after === undefined ? "no outage" : outageText(after);
  const earlier = before === undefined ? "no outage" : `an outage of ${formatDuration(beforeNs)}`;
  return [{ isGain: afterNs < beforeNs, text: `${now}, instead of ${earlier}` }];
}

function latencyDifferences(before: Totals, after: Totals): Difference[] {
  return after.medians.flatMap(({ name, ns }) => {
    const beforeNs = before.medians.find((one) => one.name === name)?.ns;
    if (beforeNs === undefined || !differs("typical", beforeNs, ns)) return [];
    const text = `the median ${name} takes ${formatDuration(ns)} instead of ${formatDuration(beforeNs)}`;
    return [{ isGain: ns < beforeNs, text }];
  });
}
