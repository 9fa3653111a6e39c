/** Arranges a run's facts as a figure: operations in rows, with their counts. */
import { lengthOf } from "../../metrics/outages/outage.ts";
import type { TraceHeader } from "../../trace/event.ts";
import { caughtUpNs } from "../impact.ts";
import { withStatedLength } from "../outages.ts";
import type { Summary } from "../steps/index.ts";
import { markOf, marks, plottedLatency, type DescribedOperation, type FigureFacts } from "./model.ts";
import type { FigureOperation, FigureResult, Mark, MarkCounts, Period, RunFigure } from "./model.ts";
import { valuesOf } from "./values.ts";
import { groupsBy, sideLabel, sidesIn } from "./groups.ts";

const MOST_ROWS = 3;
/** The maximum number of operations that are kept for one mark. Beyond that, they are sampled. */
const MOST_KEPT = 5_000;
const SAMPLED_PERIODS = 400;
/** Fewer latencies have no meaningful median. */
const MIN_FOR_MEDIAN = 5;

export function buildFigure(
  { scenario, protocol, seed, nodes, roles }: TraceHeader,
  facts: FigureFacts,
  result: FigureResult = {},
  summary?: Pick<Summary, "headline" | "kind" | "verdict"> & Partial<Pick<Summary, "focus" | "facts">>,
): RunFigure {
  const byName = groupsBy(facts.operations, ({ name }) => name).sort((a, b) => b[1].length - a[1].length);
  const { labels, rowOf } = rowsBySide(facts) ?? rowsByName(byName.map(([name]) => name));
  const byId = new Map(facts.operations.map((one) => [one.id, one]));
  const operations = facts.operations.map((one): FigureOperation => {
    const related = byId.get(one.discarded?.winner ?? one.stale?.missed ?? -1);
    return { ...one, mark: markOf(one), row: rowOf(one), related };
  });
  const counts = countsOf(operations);
  const lostWrites = Math.max(counts.lost, result.metrics?.["writes.lost"] ?? 0);
  const powers = operations.map((one) => Math.log10(plottedLatency(one))).filter(Number.isFinite);
  const low = Math.floor(powers.reduce((a, b) => Math.min(a, b), powers[0] ?? 6));
  return {
    ...facts,
    ...{ scenario, protocol, seed, nodes, roles, counts },
    headline: summary?.headline ?? "The run has no verdict",
    hasFinding:
      summary !== undefined && summary.kind !== "none" && (summary.kind !== "metric" || summary.verdict === "fail"),
    stated: summary?.facts?.text ? { ...summary.facts, facts: result.facts ?? [] } : undefined,
    violation: violationOf(facts, summary),
    leaderGaps: result.leaderGaps ?? [],
    rows: labels.map((label, row) => ({ label, counts: countsOf(operations.filter((one) => one.row === row)) })),
    operations: groupsBy(operations, ({ mark }) => mark).flatMap(([, alike]) => sampled(alike, facts.endNs)),
    staleEvents: operations.flatMap(({ stale, endEvent }) => (stale ? endEvent : [])).sort((a, b) => a - b),
    isStalenessBound: result.lowerBounds?.["staleness.share"] !== undefined,
    lostWrites,
    caughtUpNs: caughtUpAt(result, facts, lostWrites),
    medians: byName.slice(0, MOST_ROWS).flatMap(([name, alike]) => medianOf(name, alike)),
    outages: (result.outages ?? [])
      .map((outage) => withStatedLength(outage, result.facts))
      .toSorted((a, b) => lengthOf(b) - lengthOf(a)),
    impact: result.impact,
    unsampled: facts.isOutline ? [] : operations,
    decades: [low, Math.ceil(powers.reduce((a, b) => Math.max(a, b), low + 1))],
    values: valuesOf(facts, operations),
  };
}

/** Only what was in progress in a range. Undefined if the figure lacks the operations to count that. */
export function excerptOf(figure: RunFigure, range: Period): RunFigure | undefined {
  const { work, values, unsampled, outages } = figure;
  if (figure.isOutline || figure.lostWrites > figure.counts.lost) return undefined;
  const overlaps = (fromNs: number, untilNs = fromNs): boolean => fromNs <= range.untilNs && untilNs >= range.fromNs;
  const within = (all: readonly FigureOperation[]) => all.filter(({ sentNs, endNs }) => overlaps(sentNs, endNs));
  const operations = within(unsampled);
  const counts = countsOf(operations);
  return {
    ...figure,
    ...{ operations, counts, lostWrites: counts.lost, medians: [], stated: undefined },
    outages: outages.filter(({ fromNs, untilNs }) => overlaps(fromNs, untilNs)),
    work: work && { ...work, items: within(work.items) },
    values: values && { ...values, sides: values.sides.map((side) => ({ ...side, reads: within(side.reads) })) },
    caughtUpNs: overlaps(figure.caughtUpNs ?? -1) ? figure.caughtUpNs : undefined,
  };
}

/** Beside a loss or late work, it would read as reassurance. */
function caughtUpAt({ impact }: FigureResult, { work }: FigureFacts, lostWrites: number): number | undefined {
  const last = impact?.groups.at(-1);
  const atNs = last && caughtUpNs(last);
  return atNs === last?.untilNs || lostWrites > 0 || work !== undefined ? undefined : atNs;
}

function violationOf({ steps, trigger }: FigureFacts, summary: Parameters<typeof buildFigure>[3]): string | undefined {
  const { kind = "none", verdict, focus = -1 } = summary ?? {};
  if (kind === "none" || kind === "metric" || (verdict !== "fail" && verdict !== "harm")) return undefined;
  const failure = steps[focus]?.kind === "harm" ? `Step ${focus + 1}: ${steps[focus].text}.` : "";
  const input = kind === "violation" && trigger && `${trigger.node} was handling ${trigger.type} from ${trigger.from}.`;
  return `${failure} ${input || ""}`.trim();
}

function countsOf(operations: readonly FigureOperation[]): MarkCounts {
  const counts = Object.fromEntries(marks.map((mark) => [mark, 0])) as Record<Mark, number>;
  for (const { mark } of operations) counts[mark] += 1;
  return counts;
}

function medianOf(name: string, operations: readonly DescribedOperation[]): RunFigure["medians"] {
  const served = operations.filter(({ fate }) => fate === "served");
  const latencies = Float64Array.from(served, ({ sentNs, endNs }) => endNs - sentNs).sort();
  return served.length < MIN_FOR_MEDIAN ? [] : [{ name, ns: latencies[(served.length - 1) >> 1]! }];
}

interface Rows {
  readonly labels: readonly string[];
  rowOf(operation: DescribedOperation): number;
}

/** `names`: the most frequent first. */
function rowsByName(names: readonly string[]): Rows {
  const own = names.slice(0, names.length > MOST_ROWS ? MOST_ROWS - 1 : MOST_ROWS).sort();
  return {
    labels: own.length < names.length ? [...own, "others"] : own,
    rowOf: ({ name }) => (own.includes(name) ? own.indexOf(name) : own.length),
  };
}

/** Without a leader, an operation's fate depends on the side of the longest partition that it was sent to. */
function rowsBySide(facts: FigureFacts): Rows | undefined {
  const { spans, operations } = facts;
  const sides = sidesIn(facts);
  if (sides === undefined || spans.some(({ type }) => type === "leads")) return undefined;
  const rowOf = ({ attempts }: DescribedOperation): number =>
    sides.findIndex((side) => side.includes(attempts[0]?.node ?? ""));
  const used = new Set(operations.map(rowOf));
  if (used.has(-1) || used.size < sides.length) return undefined;
  return { labels: sides.map(sideLabel), rowOf };
}

function sampled(operations: readonly FigureOperation[], endNs: number): readonly FigureOperation[] {
  if (operations.length <= MOST_KEPT) return operations;
  const cellOf = (one: FigureOperation): string =>
    `${one.row} ${Math.floor((one.sentNs / endNs) * SAMPLED_PERIODS)} ${Math.round(2 * Math.log2(plottedLatency(one)))}`;
  return groupsBy(operations, cellOf).map(([, [first]]) => first!);
}
