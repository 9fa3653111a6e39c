/**
 * Says how well a run supports a claim about one of a protocol's metrics, such as `lag.max < 1s`. The evidence is the
 * number of samples, and what may be missing from them: an interval that never ended, or a gauge that stopped reporting.
 * That is a `gap` if it could change the verdict on the claim, and otherwise a `note`.
 *
 * A `Figure` is what was measured of the metric, and its `cadence` records when the samples came. A claim
 * `isUpperBound` if it limits the metric from above. Missing samples can hide a violation of `lag.max < 1s`, so they
 * are a gap, as they are for a claim about `lag.last`. For `lag.max > 1s` they are only a note.
 */
import type { Evidence } from "../../check/evidence.ts";
import { countOf, formatCount } from "../../text/units.ts";
import type { EventMetric } from "../../protocol/metric.ts";
import { seriesName } from "../labels.ts";
import type { Figure } from "./figure.ts";
import * as gaps from "./gaps.ts";
import { kindOf, unitOf } from "./kind.ts";

/** A metric, or one of its series. */
export interface Measured {
  readonly name: string;
  readonly labels: readonly string[];
  readonly metric: EventMetric;
  readonly figure: Figure;
}

/** From this many samples on, it is suspicious if they stop during a fault. */
const MIN_STREAM_SAMPLES = 10;

/** `sources`: the gauges that a derived gauge is computed from. It is only as fresh as they are. */
export function figureEvidence(
  measured: Measured,
  sources: readonly Measured[],
  claim: gaps.Claim,
  end: gaps.RunEnd,
): Evidence {
  const { metric, figure, name } = measured;
  const kind = kindOf(metric);
  const count = figure.values.count;
  if (kind === "gauge") return { count, noun: "sample", ...gaugeGaps([measured, ...sources], claim, end) };

  const noun = kind === "interval" ? "interval" : "sample";
  // `open` describes the intervals that had not ended. Their true lengths are greater than the measured ones.
  if (figure.open !== undefined) {
    const text = gaps.openText(figure.open);
    const open = { count, noun, isLowerBound: true };
    // Overdue: an open interval is more than twice as long as every one that ended.
    if (gaps.isOverdue(figure.open)) return { ...open, [claim.isUpperBound ? "gap" : "note"]: text };
    return figure.open.longestNs === figure.greatest ? { ...open, note: text } : { count, noun };
  }

  // Without a start event, only intervals that ended are seen. If they stop during a fault, one may be stuck.
  const seesOnlyEnded = kind === "interval" && metric.start === undefined && metric.detects === undefined;
  const isSuspect = seesOnlyEnded && claim.isUpperBound && end.isFaultActive && count >= MIN_STREAM_SAMPLES;
  const sinceNs = isSuspect ? gaps.staleSince(figure.cadence, { ...end, endNs: end.workloadEndNs }) : undefined;
  return { count, noun, gap: sinceNs === undefined ? undefined : gaps.staleText(name, sinceNs, end) };
}

/**
 * Why a statistic with this value is only a lower bound, as a clause. `bounded` describes the samples that the protocol
 * marked as lower bounds. They cannot affect a value below the least of them.
 */
export function whyLowerBound({ open, bounded, values }: Figure, value: number): string | undefined {
  if (open !== undefined && gaps.isOverdue(open)) return gaps.openText(open);
  if (bounded === undefined || value < bounded.least) return undefined;
  return `${formatCount(bounded.count)} of ${countOf(values.count, "measurement")} had not finished`;
}

/** The series of these gauges that went stale first. */
export function firstStale(
  gauges: readonly Measured[],
  end: gaps.RunEnd,
): { readonly name: string; readonly sinceNs: number } | undefined {
  const stale = seriesOf(gauges).flatMap(({ name, figure }) => {
    const sinceNs = gaps.staleSince(figure.cadence, end);
    return sinceNs === undefined ? [] : [{ name, sinceNs }];
  });
  return stale.sort((a, b) => a.sinceNs - b.sinceNs)[0];
}

/** The first of `gauges` is the one that the claim is about, and the others are its sources. */
function gaugeGaps(gauges: readonly Measured[], claim: gaps.Claim, end: gaps.RunEnd): Pick<Evidence, "gap" | "note"> {
  const isLast = claim.metric.endsWith(".last");
  const field = claim.isUpperBound || isLast ? "gap" : "note";

  const stale = firstStale(gauges, end);
  if (stale !== undefined) return { [field]: gaps.staleText(stale.name, stale.sinceNs, end) };
  if (gauges[0]!.figure.isTruncated) return { [field]: `${gauges[0]!.name} has too many series to follow` };
  if (isLast || !claim.isUpperBound) return {};

  // An upper limit may also have been exceeded while the samples were interrupted.
  const limitNs = unitOf(gauges[0]!.metric) === "duration" ? claim.limit : undefined;
  const interruptions = seriesOf(gauges).flatMap(({ name, figure }) => {
    const gap = gaps.interruptionOf(figure.cadence);
    // A series may start late, as that of a new partition does.
    const isLateSeries = gap?.fromNs === 0 && figure.cadence.firstNs !== gauges[0]!.figure.cadence.firstNs;
    return gap === undefined || isLateSeries ? [] : [{ gap, text: gaps.interruptionText(name, gap) }];
  });
  const hiding = interruptions.find(({ gap }) => gaps.couldHide(gap, limitNs, end));
  return hiding === undefined ? { note: interruptions[0]?.text } : { gap: hiding.text };
}

/** Every series of these gauges, with its full name. A gauge with labels has one for each combination of them. */
function seriesOf(gauges: readonly Measured[]): Pick<Measured, "name" | "figure">[] {
  return gauges.flatMap(({ name, labels, figure: parent }) =>
    parent.leaves().map(([childLabels, figure]) => {
      const seriesLabels = [...labels, ...childLabels];
      return { name: seriesLabels.length === 0 ? name : seriesName(name, seriesLabels), figure };
    }),
  );
}
