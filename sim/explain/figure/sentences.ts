/**
 * The sentences above a figure, which is a picture of a run. They state the harm in one run, or what a change gained
 * and cost between two runs. `figure.stated` is the summary from the run's report. If it is available, the sentences
 * start with it, and add only what it does not mention.
 *
 * Harm is any bad outcome for clients, such as a lost write or an outage. `counts` has the number of operations with
 * each mark (outcome). A fact is one finding of the report's summary. Items of work are jobs and the like.
 */
import { maxOf } from "../../data/sum.ts";
import { lengthOf } from "../../metrics/outages/outage.ts";
import { byCount, countOf, formatCount, formatDuration } from "../../text/units.ts";
import { outageText } from "../outages.ts";
import type { Mark, RunFigure } from "./model.ts";
import { compareFigures, inOneRun } from "../../record/difference.ts";
import { formatInstant } from "../../text/times.ts";
import { capitalized } from "../../text/capitalized.ts";

/** An unfinished item counts as harm only after this long, because a busy system always has some in progress. */
const MIN_OPEN_NS = 1e9;

const were = (count: number, noun: string): string => `${countOf(count, noun)} ${byCount(count, "was", "were")}`;
const unservedIn = ({ counts }: Totals): number =>
  counts.failed + counts.timedOut + counts.unknown + counts.waiting + counts.delayed;
const totalIn = ({ counts }: RunFigure): number => Object.values(counts).reduce((sum, count) => sum + count);

/**
 * What the clients saw, counted from the figure's marks. It is used only if the report's summary is not available.
 * Empty for a run without operations, or with only a violation.
 */
export function harmSentence(figure: RunFigure): string {
  const { counts, lostWrites, outages } = figure;
  const [longest] = outages;
  const among = outages.length > 1 ? ` (the longest of ${outages.length} outages)` : "";
  const unserved = unservedIn(figure);

  const harms: string[] = [];
  if (lostWrites > 0) harms.push(`${were(lostWrites, "acknowledged write")} lost`);
  if (counts.discarded > 0) harms.push(`${were(counts.discarded, "acknowledged write")} discarded in conflicts`);
  harms.push(...workHarms(figure));

  const operationsWere = were(totalIn(figure), "operation");
  if (longest) harms.push(outageText(longest, "past") + among);
  else if (unserved > 0) harms.push(`${formatCount(unserved)} of ${operationsWere} not served in time`);
  if (counts.refused > 0) harms.push(`${formatCount(counts.refused)} of ${operationsWere} refused`);
  if (counts.stale > 0) harms.push(`${figure.isStalenessBound ? "at least " : ""}${were(counts.stale, "read")} stale`);
  if (harms.length > 0) return harms.map((text) => `${capitalized(text)}.`).join(" ");

  // Beside a violation, a count of served operations would read as reassurance.
  if (totalIn(figure) === 0 || figure.violation !== undefined) return "";
  return `${formatCount(counts.served)} of ${operationsWere} served.`;
}

/** The harm to items of work. Delays are left out if the report's summary already has a fact about them (`late`). */
function workHarms({ work, faults, stated }: RunFigure): string[] {
  const { noun = "", items = [] } = work ?? {};
  const marked = (mark: Mark) => items.filter((item) => item.mark === mark);
  const count = (mark: Mark): number => marked(mark).length;
  const longestNs = (mark: Mark): number => maxOf(marked(mark), ({ sentNs, endNs }) => endNs - sentNs, 0);
  const waited = (mark: Mark): string =>
    `${countOf(count(mark), noun)} waited up to ${formatDuration(longestNs(mark))}`;

  const harms: string[] = [];
  const isLatenessStated = stated?.facts.some(({ kind }) => kind === "late");
  if (count("delayed") > 0 && !isLatenessStated) {
    const firstFaultNs = faults[0]?.fromNs ?? 0;
    const early = marked("delayed").filter(({ endNs }) => endNs < firstFaultNs).length;
    harms.push(waited("delayed") + (early > 0 ? ` (${formatCount(early)} before any fault)` : ""));
  }
  if (longestNs("pending") > MIN_OPEN_NS) harms.push(`${waited("pending")} without completing`);
  if (count("duplicated") > 0) harms.push(`${were(count("duplicated"), noun)} duplicated`);
  if (count("failed") > 0) harms.push(`${countOf(count("failed"), noun)} failed`);
  return harms;
}

/** Quotes the two consecutive reads from different sides of a partition whose values differ most. */
function divergenceText({ values, model }: RunFigure): string {
  if (values === undefined) return "";
  // The difference between two values of a register means nothing.
  const isRegister = model !== "counter" && values.written !== undefined;
  if (isRegister) return "";

  const reads = values.sides
    .flatMap(({ reads }, side) => reads.map((read) => ({ ...read, side })))
    .sort((a, b) => a.sentNs - b.sentNs);
  const differences = reads
    .slice(1)
    .map(({ side, value }, at) => (side === reads[at]!.side ? 0 : Math.abs(value! - reads[at]!.value!)));

  // `Number.MIN_VALUE` is just above 0, so nothing is found if all the differences are 0.
  const widestGapIndex = differences.indexOf(differences.reduce((a, b) => Math.max(a, b), Number.MIN_VALUE));
  if (widestGapIndex < 0) return "";

  const [first, second] = reads
    .slice(widestGapIndex, widestGapIndex + 2)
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

/**
 * The plot marks every write that lost a conflict, but the report's summary counts only some of them. This sentence
 * explains the difference: "The 2 replaced writes are among 9 that lost a conflict".
 */
function discardedText({ counts, stated, lostWrites }: RunFigure): string | undefined {
  const fact = stated?.facts.find((fact) =>
    fact.kind === "undone" ? fact.causes.every(({ by }) => by !== "retry") : fact.kind === "overwritten",
  );
  // A write that is also lost is marked as lost, not as discarded, so the two counts could not be compared.
  if (fact === undefined || lostWrites > 0 || counts.discarded <= fact.count) return undefined;

  const harm = fact.kind === "undone" ? "undone" : "replaced";
  return `The ${countOf(fact.count, `${harm} write`)} ${byCount(fact.count, "is", "are")} among ${formatCount(counts.discarded)} that lost a conflict`;
}

export interface Difference {
  readonly isGain: boolean;
  readonly text: string;
}

export type Totals = Pick<RunFigure, "counts" | "lostWrites" | "outages" | "medians" | "isOutline">;

/** What the second run gained and paid, compared with the first. */
export function differencesOf(before: Totals, after: Totals): Difference[] {
  // An outline is a reduced figure, with only the operations' times and outcomes.
  const hasDetails = !before.isOutline && !after.isOutline;
  return [
    ...countDifference("lost write", before.lostWrites, after.lostWrites),
    ...countDifference("discarded write", before.counts.discarded, after.counts.discarded),
    ...outageDifference(before, after),
    ...countDifference("unserved operation", unservedIn(before), unservedIn(after)),
    ...(hasDetails ? countDifference("refused operation", before.counts.refused, after.counts.refused) : []),
    ...(hasDetails ? countDifference("stale read", before.counts.stale, after.counts.stale) : []),
    ...latencyDifferences(before, after),
  ];
}

/** One sentence for the gains and one for the costs, or a single sentence if there is no difference. */
export function tradeSentences(differences: readonly Difference[]): string[] {
  if (differences.length === 0) {
    return ["No clear difference in checks, losses, outages, stale reads or median latency."];
  }

  const listed = (isGain: boolean): string => {
    const texts = differences.filter((difference) => difference.isGain === isGain).map(({ text }) => text);
    return texts.join("; ") || "nothing that this figure measures";
  };
  return [`Gained: ${listed(true)}.`, `Paid: ${listed(false)}.`];
}

function countDifference(noun: string, before: number, after: number): Difference[] {
  if (!differs("count", before, after)) return [];
  return [{ isGain: after < before, text: `${countOf(after, noun)} instead of ${formatCount(before)}` }];
}

const differs = (type: "count" | "typical", a: number, b: number): boolean =>
  compareFigures({ type, value: a }, { type, value: b }) !== 0;

/** Compares the longest outages of the two runs. */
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
    const beforeNs = before.medians.find((median) => median.name === name)?.ns;
    if (beforeNs === undefined || !differs("typical", beforeNs, ns)) return [];
    const text = `the median ${name} takes ${formatDuration(ns)} instead of ${formatDuration(beforeNs)}`;
    return [{ isGain: ns < beforeNs, text }];
  });
}
