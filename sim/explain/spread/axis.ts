/**
 * The time axis of a spread, which is a figure of how one write travelled between the replicas (`model.ts`).
 *
 * The axis is linear, unless a few long waits would leave no room for the messages between them. Those waits are
 * *folded*, that is, compressed to between one and two times the width of all the linear parts together. With gaps of
 * 1 ms, 2 ms and 5 s between events, the 5 s are drawn as wide as 6 ms.
 *
 * Each replica has a lane, whose `changes` start with the value that it had before the write. `defeat` is a conflict
 * that the write lost. Positions are shares of the axis, from 0 to 1.
 */
import { sum } from "../../data/sum.ts";
import type { AxisSegment } from "../figure/mechanism/folds.ts";
import { defeatMessages, type Spread } from "./model.ts";
import { mainLost } from "./words.ts";

/** A wait is folded if it is this many times as long as all shorter ones together. */
const LONG_WAIT = 4;
/** The margins, as shares of the axis. They have room for the values before and after. */
const LEAD = 0.12;
const TAIL = 0.17;

/** The times at which something is drawn, in order. */
function instantsOf({ read, lanes, defeat, fromNs, untilNs }: Spread): number[] {
  const changes = lanes.flatMap((lane) => lane.changes.slice(1));
  const messages = [
    ...changes.map(({ message }) => message),
    // The first lost message of the commonest kind, and one with the write that arrived before it was applied.
    ...lanes.flatMap((lane) => [mainLost(lane)[0], lane.unapplied]),
    ...(defeat ? defeatMessages(defeat) : []),
    ...(read?.responses ?? []),
  ];
  const ends = messages.flatMap((message) => (message ? [message.fromNs, message.untilNs] : []));
  const instants = new Set([fromNs, untilNs, ...changes.map(({ timeNs }) => timeNs), ...ends]);
  if (read !== undefined) instants.add(read.repliedNs);
  return [...instants].filter((ns) => fromNs <= ns && ns <= untilNs).sort((a, b) => a - b);
}

/** The axis's segments, with a margin at each end. */
export function spreadSegments(spread: Spread): AxisSegment[] {
  const instants = instantsOf(spread);
  const gaps = instants.slice(1).map((ns, index) => ns - instants[index]!);
  const sortedGaps = gaps.toSorted((a, b) => a - b);

  const flightsNs = spread.lanes.flatMap(({ changes }) =>
    changes.flatMap(({ message }) => (message ? message.untilNs - message.fromNs : [])),
  );
  // A gap is not folded unless it is longer than the fastest message's flight.
  const flightNs = flightsNs.length > 0 ? Math.min(...flightsNs) : 0;
  const isLong = (ns: number, index: number): boolean =>
    index > 0 && ns > flightNs && ns > LONG_WAIT * sum(sortedGaps.slice(0, index));
  const shortestFoldNs = sortedGaps.find(isLong) ?? Infinity;

  const linearNs = sum(gaps.filter((ns) => ns < shortestFoldNs));
  // Widths are in nanoseconds of the linear scale. A fold grows with its gap, up to twice `linearNs` for the longest.
  const widthOf = (ns: number): number => (ns < shortestFoldNs ? ns : linearNs * (1 + ns / sortedGaps.at(-1)!));
  const axisWidthNs = sum(gaps.map(widthOf)) / (1 - LEAD - TAIL);

  const { fromNs, untilNs } = spread;
  const segments: AxisSegment[] = [
    { kind: "margin", fromNs: fromNs - LEAD * axisWidthNs, untilNs: fromNs, start: 0, end: LEAD },
  ];

  for (const [index, ns] of gaps.entries()) {
    const last = segments.at(-1)!;
    const kind = ns < shortestFoldNs ? "linear" : "fold";
    const next = { untilNs: instants[index + 1]!, end: last.end + widthOf(ns) / axisWidthNs };
    if (kind === "linear" && last.kind === kind) segments[segments.length - 1] = { ...last, ...next };
    else segments.push({ kind, fromNs: last.untilNs, start: last.end, ...next });
  }
  return [
    ...segments,
    { kind: "margin", fromNs: untilNs, untilNs: untilNs + TAIL * axisWidthNs, start: 1 - TAIL, end: 1 },
  ];
}
