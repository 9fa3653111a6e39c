/**
 * Arranges a run's facts as a figure. Each operation gets a mark, which is how its outcome is drawn, and a row: that
 * of its name, or that of the side of a partition that it was sent to. Counts cover every operation, but a long run
 * keeps only a sample for drawing.
 *
 * `facts` come from `readFacts`, and `model.ts` describes the fields of the result. An outline is the figure of a trace
 * that was too long to read, and has only the operations' times and outcomes.
 */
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
/** The number of time buckets in the grid that `sampled` uses. */
const SAMPLED_PERIODS = 400;
/** Fewer latencies have no meaningful median. */
const MIN_FOR_MEDIAN = 5;

/** `result` adds the run's metrics and outages, and `summary` its verdict and headline. */
export function buildFigure(
  { scenario, protocol, seed, nodes, roles }: TraceHeader,
  facts: FigureFacts,
  result: FigureResult = {},
  summary?: Pick<Summary, "headline" | "kind" | "verdict"> & Partial<Pick<Summary, "focus" | "facts">>,
): RunFigure {
  const byName = groupsBy(facts.operations, ({ name }) => name).sort((a, b) => b[1].length - a[1].length);
  const { labels, rowOf } = rowsBySide(facts) ?? rowsByName(byName.map(([name]) => name));

  const byId = new Map(facts.operations.map((operation) => [operation.id, operation]));
  const operations = facts.operations.map((operation): FigureOperation => {
    // The write that won the conflict, or that a stale read missed.
    const relatedWrite = byId.get(operation.discarded?.winner ?? operation.stale?.missed ?? -1);
    return { ...operation, mark: markOf(operation), row: rowOf(operation), related: relatedWrite };
  });

  const counts = countsOf(operations);
  const lostWrites = Math.max(counts.lost, result.metrics?.["writes.lost"] ?? 0);
  const latencyPowers = operations.map((operation) => Math.log10(plottedLatency(operation))).filter(Number.isFinite);
  // Without any operation, the latency axis starts at 10^6 ns, which is 1 ms.
  const lowestPower = Math.floor(latencyPowers.reduce((a, b) => Math.min(a, b), latencyPowers[0] ?? 6));

  return {
    ...facts,
    ...{ scenario, protocol, seed, nodes, roles, counts },
    headline: summary?.headline ?? "The run has no verdict",
    hasFinding: hasFinding(summary),
    stated: summary?.facts?.text ? { ...summary.facts, facts: result.facts ?? [] } : undefined,
    violation: violationOf(facts, summary),
    leaderGaps: result.leaderGaps ?? [],
    rows: labels.map((label, row) => ({
      label,
      counts: countsOf(operations.filter((operation) => operation.row === row)),
    })),
    operations: groupsBy(operations, ({ mark }) => mark).flatMap(([, sameMark]) => sampled(sameMark, facts.endNs)),
    staleEvents: operations.flatMap(({ stale, endEvent }) => (stale ? endEvent : [])).sort((a, b) => a - b),
    isStalenessBound: result.lowerBounds?.["staleness.share"] !== undefined,
    lostWrites,
    caughtUpNs: caughtUpAt(result, facts, lostWrites),
    medians: byName.slice(0, MOST_ROWS).flatMap(([name, sameName]) => medianOf(name, sameName)),
    outages: (result.outages ?? [])
      .map((outage) => withStatedLength(outage, result.facts))
      .toSorted((a, b) => lengthOf(b) - lengthOf(a)),
    impact: result.impact,
    unsampled: facts.isOutline ? [] : operations,
    // The range of the logarithmic latency axis, as powers of ten of nanoseconds.
    decades: [lowestPower, Math.ceil(latencyPowers.reduce((a, b) => Math.max(a, b), lowestPower + 1))],
    values: valuesOf(facts, operations),
  };
}

/**
 * The figure with only what was in progress during a range. Undefined if its counts would be wrong: the figure is an
 * outline, or some lost writes are not among its operations.
 */
export function excerptOf(figure: RunFigure, range: Period): RunFigure | undefined {
  const { work, values, unsampled, outages } = figure;
  if (figure.isOutline || figure.lostWrites > figure.counts.lost) return undefined;

  const overlaps = (fromNs: number, untilNs = fromNs): boolean => fromNs <= range.untilNs && untilNs >= range.fromNs;
  const within = (items: readonly FigureOperation[]) => items.filter(({ sentNs, endNs }) => overlaps(sentNs, endNs));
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

type FigureSummary = Parameters<typeof buildFigure>[3];

/** Whether the run is about a violation, a level or a check, or about a metric that failed. */
function hasFinding(summary: FigureSummary): boolean {
  if (summary === undefined || summary.kind === "none") return false;
  return summary.kind !== "metric" || summary.verdict === "fail";
}

/** When the replicas caught up, if that was later than the end of the last fault. */
function caughtUpAt({ impact }: FigureResult, { work }: FigureFacts, lostWrites: number): number | undefined {
  // If writes were lost, or the run has background `work` that may be late, "caught up" would wrongly reassure.
  if (lostWrites > 0 || work !== undefined) return undefined;

  const lastGroup = impact?.groups.at(-1);
  const atNs = lastGroup && caughtUpNs(lastGroup);
  return atNs === lastGroup?.untilNs ? undefined : atNs;
}

/** The step that failed, and the message that violated an invariant. Undefined if nothing is violated. */
function violationOf({ steps, trigger }: FigureFacts, summary: FigureSummary): string | undefined {
  const { kind = "none", verdict, focus = -1 } = summary ?? {};
  if (kind === "none" || kind === "metric") return undefined;
  if (verdict !== "fail" && verdict !== "harm") return undefined;

  const failure = steps[focus]?.kind === "harm" ? `Step ${focus + 1}: ${steps[focus].text}.` : "";
  const input =
    kind === "violation" && trigger ? `${trigger.node} was handling ${trigger.type} from ${trigger.from}.` : "";
  return `${failure} ${input}`.trim();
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

/** A row for each name. With too many, the rarest share the row "others". `names` has the most frequent first. */
function rowsByName(names: readonly string[]): Rows {
  const named = names.slice(0, names.length > MOST_ROWS ? MOST_ROWS - 1 : MOST_ROWS).sort();
  return {
    labels: named.length < names.length ? [...named, "others"] : named,
    rowOf: ({ name }) => (named.includes(name) ? named.indexOf(name) : named.length),
  };
}

/**
 * A row for each side of the longest partition. In a leaderless protocol, an operation's outcome depends on the side
 * that it was first sent to. Undefined if the run has a leader, a side got no operation, or an operation went to no
 * side.
 */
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

/** If there are too many operations, keeps the first in each cell of a grid of row, time and latency. */
function sampled(operations: readonly FigureOperation[], endNs: number): readonly FigureOperation[] {
  if (operations.length <= MOST_KEPT) return operations;

  const cellOf = (operation: FigureOperation): string => {
    const period = Math.floor((operation.sentNs / endNs) * SAMPLED_PERIODS);
    const latencyBucket = Math.round(2 * Math.log2(plottedLatency(operation)));
    return `${operation.row} ${period} ${latencyBucket}`;
  };
  return groupsBy(operations, cellOf).map(([, [first]]) => first!);
}
