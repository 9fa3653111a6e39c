/**
 * A time axis that folds a mechanism's long waits, so that 5 ms of messages stay legible after 9 s of silence.
 *
 * The axis is a list of segments between two margins. A linear segment is as wide as its time, and a fold is
 * compressed logarithmically. Positions are shares of the axis, from 0 to 1.
 *
 * A mechanism is the messages, syncs and timers that led to one event. A message's `role` is `path` if it is in the
 * chain of causes, `heard` if it set the timer that fired, and `missing` if it was awaited and did not arrive in time.
 * `absence` then says why.
 */
import { sum } from "../../../data/sum.ts";
import { lengthOf } from "../../../metrics/outages/outage.ts";
import { spreadSegments } from "../../spread/axis.ts";
import type { Period } from "../model.ts";
import { FEW_MISSING, type Mechanism } from "./model.ts";
import { isLong } from "./words.ts";

/** A wait is folded if it is longer than this many typical messages. */
const LONG_WAIT = 6;
/** The left and right margins, as shares of the axis. The right one has room for a label with a new role or value. */
const MARGIN_SHARE = { lead: 0.02, tail: 0.13 };
/**
 * How much wider the longest fold is than the longest linear segment: 15%, or 100% if a slow message needs room for
 * its name.
 */
const FOLD_EXTRA_WIDTH = { usual: 0.15, slow: 1 };

/** Time is linear within each. `start` and `end` are shares of the axis. */
export interface AxisSegment extends Period {
  readonly kind: "margin" | "linear" | "fold";
  readonly start: number;
  readonly end: number;
}

/** Divides the mechanism's time into long waits and busy periods. `flightNs` is a typical message's time in flight. */
function periodsOf(mechanism: Mechanism, flightNs: number) {
  const { messages, syncs, timers, timeNs, operations, cause, isLostElection } = mechanism;
  const areFewMissing = messages.filter(({ role }) => role === "missing").length <= FEW_MISSING;
  // A missing message affects the axis only if it arrived late, or if its receiver was down and few are missing.
  const flights = messages.filter(
    ({ role, absence }) => role !== "missing" || absence === "late" || (areFewMissing && absence === "down"),
  );
  const periods = [...flights, ...syncs, ...timers];
  const boundariesNs = [
    ...periods.flatMap(({ fromNs, untilNs }) => [fromNs, untilNs]),
    ...operations.flatMap(({ sentNs, endNs, endEvent }) => (endEvent < 0 ? sentNs : [sentNs, endNs])),
  ];

  // The axis ends soon after the event, its operations and timers, and a lost election's votes. Later arrivals are
  // left out, because a round's last message may arrive only when a partition heals.
  const showsVotes = isLostElection && cause?.type !== "lateElection";
  const mustShow = [...timers, ...(showsVotes ? flights.filter(({ role }) => role === "path") : [])];
  const endsNs = [...operations.map(({ endNs }) => endNs || 0), ...mustShow.map(({ untilNs }) => untilNs)];
  const lastNs = Math.max(timeNs, ...endsNs) + LONG_WAIT * flightNs;
  const instants = [...new Set([timeNs, ...boundariesNs.filter((ns) => ns <= lastNs)])].sort((a, b) => a - b);

  // A long gap between two consecutive instants is a fold. Neighbouring gaps of the same kind are joined.
  const joined: { fromNs: number; untilNs: number; kind: AxisSegment["kind"] }[] = [];
  for (const [index, untilNs] of instants.slice(1).entries()) {
    const kind = untilNs - instants[index]! > LONG_WAIT * flightNs ? "fold" : "linear";
    const last = joined.at(-1);
    if (last?.kind === kind) last.untilNs = untilNs;
    else joined.push({ fromNs: instants[index]!, untilNs, kind });
  }
  return joined.length > 0 ? joined : [{ fromNs: timeNs, untilNs: timeNs + flightNs, kind: "linear" as const }];
}

/**
 * The median time in flight of the path's messages, or else of all that are not missing. Without any, a fifth of the
 * first timer, and at least 1 µs.
 */
function typicalFlightNs({ messages, timers: [timer] }: Mechanism): number {
  const path = messages.filter(({ role }) => role === "path" || role === "heard");
  const measured = path.length > 0 ? path : messages.filter(({ role }) => role !== "missing");
  const flightsNs = measured
    .map(lengthOf)
    .filter(Boolean)
    .sort((a, b) => a - b);
  return flightsNs[(flightsNs.length - 1) >> 1] ?? Math.max(1_000, timer ? lengthOf(timer) / 5 : 0);
}

export class FoldedAxis {
  readonly segments: readonly AxisSegment[];
  readonly range: Period;

  constructor(mechanism: Mechanism) {
    // The drawing of how one write spread between the replicas has its own segments.
    if (mechanism.spread !== undefined) {
      this.segments = spreadSegments(mechanism.spread);
      this.range = { fromNs: this.segments[0]!.fromNs, untilNs: this.segments.at(-1)!.untilNs };
      return;
    }

    const flightNs = typicalFlightNs(mechanism);
    const periods = periodsOf(mechanism, flightNs);
    const longestNs = Math.max(...periods.map(lengthOf));
    const wider = mechanism.messages.some((message) => isLong(message.slow))
      ? FOLD_EXTRA_WIDTH.slow
      : FOLD_EXTRA_WIDTH.usual;
    const longestLinearNs = Math.max(flightNs, ...periods.filter(({ kind }) => kind === "linear").map(lengthOf));

    // Widths are linear up to the longest busy period, and logarithmic beyond it, so a longer time is never narrower.
    const widthOf = (ns: number): number =>
      ns <= longestLinearNs
        ? ns
        : longestLinearNs * (1 + (wider * Math.log(ns / longestLinearNs)) / Math.log(longestNs / longestLinearNs));
    const axisWidthNs =
      sum(periods.map((period) => widthOf(lengthOf(period)))) / (1 - MARGIN_SHARE.lead - MARGIN_SHARE.tail);

    let end = MARGIN_SHARE.lead;
    const inner = periods.map((period): AxisSegment => {
      const start = end;
      end += widthOf(lengthOf(period)) / axisWidthNs;
      return { ...period, kind: lengthOf(period) > longestLinearNs ? "fold" : "linear", start, end };
    });

    const { fromNs } = inner[0]!;
    const { untilNs } = inner.at(-1)!;
    this.range = {
      fromNs: fromNs - MARGIN_SHARE.lead * axisWidthNs,
      untilNs: untilNs + MARGIN_SHARE.tail * axisWidthNs,
    };
    this.segments = [
      { kind: "margin", fromNs: this.range.fromNs, untilNs: fromNs, start: 0, end: MARGIN_SHARE.lead },
      ...inner,
      { kind: "margin", fromNs: untilNs, untilNs: this.range.untilNs, start: end, end: 1 },
    ];
  }

  /** The position of a time on the axis. It is below 0 or above 1 outside the range. */
  shareOf(timeNs: number): number {
    const segment = this.segments.find(({ untilNs }) => timeNs <= untilNs) ?? this.segments.at(-1)!;
    return segment.start + ((segment.end - segment.start) * (timeNs - segment.fromNs)) / lengthOf(segment);
  }

  /** The inverse of `shareOf`. */
  timeAt(share: number): number {
    const segment = this.segments.find(({ end }) => share <= end) ?? this.segments.at(-1)!;
    return segment.fromNs + (lengthOf(segment) * (share - segment.start)) / (segment.end - segment.start);
  }
}
