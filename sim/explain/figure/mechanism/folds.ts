/** A time axis that folds a mechanism's long waits, so that 5 ms of messages stay legible after 9 s of silence. */
import { sum } from "../../../data/sum.ts";
import { lengthOf } from "../../../metrics/outages/outage.ts";
import { spreadSegments } from "../../spread/axis.ts";
import type { Period } from "../model.ts";
import { FEW_MISSING, type Mechanism } from "./model.ts";
import { isLong } from "./words.ts";

/** A wait is folded if it is longer than this many typical messages. */
const LONG_WAIT = 6;
/** Shares of the axis. The tail has room for the new role or value. */
const SHARE = { lead: 0.02, tail: 0.13 };
/** How much wider the longest fold is than the longest stretch of messages. A slow message needs room for its name. */
const WIDER = { usual: 0.15, slow: 1 };

/** Time is linear within each. `start` and `end` are shares of the axis. */
export interface AxisSegment extends Period {
  readonly kind: "margin" | "linear" | "fold";
  readonly start: number;
  readonly end: number;
}

function periodsOf(mechanism: Mechanism, flightNs: number) {
  const { messages, syncs, timers, timeNs, operations, cause, isLostElection } = mechanism;
  const isFew = messages.filter(({ role }) => role === "missing").length <= FEW_MISSING;
  const flights = messages.filter(
    ({ role, absence }) => role !== "missing" || absence === "late" || (isFew && absence === "down"),
  );
  const periods = [...flights, ...syncs, ...timers];
  const ends = [
    ...periods.flatMap(({ fromNs, untilNs }) => [fromNs, untilNs]),
    ...operations.flatMap(({ sentNs, endNs, endEvent }) => (endEvent < 0 ? sentNs : [sentNs, endNs])),
  ];
  // A round's last message may arrive only when a partition heals.
  const showsVotes = isLostElection && cause?.type !== "lateElection";
  const shown = [...timers, ...(showsVotes ? flights.filter(({ role }) => role === "path") : [])];
  const endsNs = [...operations.map(({ endNs }) => endNs || 0), ...shown.map(({ untilNs }) => untilNs)];
  const lastNs = Math.max(timeNs, ...endsNs) + LONG_WAIT * flightNs;
  const instants = [...new Set([timeNs, ...ends.filter((ns) => ns <= lastNs)])].sort((a, b) => a - b);
  const joined: { fromNs: number; untilNs: number; kind: AxisSegment["kind"] }[] = [];
  for (const [at, untilNs] of instants.slice(1).entries()) {
    const kind = untilNs - instants[at]! > LONG_WAIT * flightNs ? "fold" : "linear";
    const last = joined.at(-1);
    if (last?.kind === kind) last.untilNs = untilNs;
    else joined.push({ fromNs: instants[at]!, untilNs, kind });
  }
  return joined.length > 0 ? joined : [{ fromNs: timeNs, untilNs: timeNs + flightNs, kind: "linear" as const }];
}

export class FoldedAxis {
  readonly segments: readonly AxisSegment[];
  readonly range: Period;

  constructor(mechanism: Mechanism) {
    if (mechanism.spread !== undefined) {
      this.segments = spreadSegments(mechanism.spread);
      this.range = { fromNs: this.segments[0]!.fromNs, untilNs: this.segments.at(-1)!.untilNs };
      return;
    }
    const missing = mechanism.messages.filter(({ role }) => role === "missing");
    const path = mechanism.messages.filter(({ role }) => role === "path" || role === "heard");
    const flights = (path.length > 0 ? path : mechanism.messages.filter((one) => !missing.includes(one)))
      .map(lengthOf)
      .filter(Boolean)
      .sort((a, b) => a - b);
    const [timer] = mechanism.timers;
    const flightNs = flights[(flights.length - 1) >> 1] ?? Math.max(1_000, timer ? lengthOf(timer) / 5 : 0);
    const periods = periodsOf(mechanism, flightNs);
    const longestNs = Math.max(...periods.map(lengthOf));
    const wider = mechanism.messages.some((one) => isLong(one.slow)) ? WIDER.slow : WIDER.usual;
    const linearNs = Math.max(flightNs, ...periods.filter(({ kind }) => kind === "linear").map(lengthOf));
    // One increasing function gives every width, so a longer time is never narrower.
    const widthOf = (ns: number): number =>
      ns <= linearNs ? ns : linearNs * (1 + (wider * Math.log(ns / linearNs)) / Math.log(longestNs / linearNs));
    const scaleNs = sum(periods.map((one) => widthOf(lengthOf(one)))) / (1 - SHARE.lead - SHARE.tail);
    let end = SHARE.lead;
    const inner = periods.map((one): AxisSegment => {
      const start = end;
      end += widthOf(lengthOf(one)) / scaleNs;
      return { ...one, kind: lengthOf(one) > linearNs ? "fold" : "linear", start, end };
    });
    const { fromNs } = inner[0]!;
    const { untilNs } = inner.at(-1)!;
    this.range = { fromNs: fromNs - SHARE.lead * scaleNs, untilNs: untilNs + SHARE.tail * scaleNs };
    this.segments = [
      { kind: "margin", fromNs: this.range.fromNs, untilNs: fromNs, start: 0, end: SHARE.lead },
      ...inner,
      { kind: "margin", fromNs: untilNs, untilNs: this.range.untilNs, start: end, end: 1 },
    ];
  }

  /** Below 0 or above 1 outside the range. */
  shareOf(timeNs: number): number {
    const one = this.segments.find(({ untilNs }) => timeNs <= untilNs) ?? this.segments.at(-1)!;
    return one.start + ((one.end - one.start) * (timeNs - one.fromNs)) / lengthOf(one);
  }

  timeAt(share: number): number {
    const one = this.segments.find(({ end }) => share <= end) ?? this.segments.at(-1)!;
    return one.fromNs + (lengthOf(one) * (share - one.start)) / (one.end - one.start);
  }
}
