/** A spread's time axis. It is linear, unless a few waits would leave no room for the messages between them. */
import { sum } from "../../data/sum.ts";
import type { AxisSegment } from "../figure/mechanism/folds.ts";
import { defeatMessages, type Spread } from "./model.ts";
import { mainLost } from "./words.ts";

/** A wait is folded if it is this many times as long as all shorter ones together. */
const LONG_WAIT = 4;
/** Shares of the axis, for the values before and after. */
const LEAD = 0.12;
const TAIL = 0.17;

function instantsOf({ read, lanes, defeat, fromNs, untilNs }: Spread): number[] {
  const changes = lanes.flatMap((lane) => lane.changes.slice(1));
  const messages = [
    ...changes.map(({ message }) => message),
    ...lanes.flatMap((lane) => [mainLost(lane)[0], lane.unapplied]),
    ...(defeat ? defeatMessages(defeat) : []),
    ...(read?.responses ?? []),
  ];
  const ends = messages.flatMap((one) => (one ? [one.fromNs, one.untilNs] : []));
  const all = new Set([fromNs, untilNs, ...changes.map(({ timeNs }) => timeNs), ...ends]);
  if (read !== undefined) all.add(read.repliedNs);
  return [...all].filter((ns) => fromNs <= ns && ns <= untilNs).sort((a, b) => a - b);
}

/** With a margin at each end. */
export function spreadSegments(spread: Spread): AxisSegment[] {
  const instants = instantsOf(spread);
  const gaps = instants.slice(1).map((ns, at) => ns - instants[at]!);
  const sorted = gaps.toSorted((a, b) => a - b);
  const flightsNs = spread.lanes.flatMap(({ changes }) =>
    changes.flatMap(({ message }) => (message ? message.untilNs - message.fromNs : [])),
  );
  // The quickest message is never a wait.
  const flightNs = flightsNs.length > 0 ? Math.min(...flightsNs) : 0;
  const isLong = (ns: number, at: number): boolean =>
    at > 0 && ns > flightNs && ns > LONG_WAIT * sum(sorted.slice(0, at));
  const longNs = sorted.find(isLong) ?? Infinity;
  const linearNs = sum(gaps.filter((ns) => ns < longNs));
  // A longer time is never narrower.
  const widthOf = (ns: number): number => (ns < longNs ? ns : linearNs * (1 + ns / sorted.at(-1)!));
  const scaleNs = sum(gaps.map(widthOf)) / (1 - LEAD - TAIL);
  const { fromNs, untilNs } = spread;
  const segments: AxisSegment[] = [
    { kind: "margin", fromNs: fromNs - LEAD * scaleNs, untilNs: fromNs, start: 0, end: LEAD },
  ];
  for (const [at, ns] of gaps.entries()) {
    const last = segments.at(-1)!;
    const kind = ns < longNs ? "linear" : "fold";
    const next = { untilNs: instants[at + 1]!, end: last.end + widthOf(ns) / scaleNs };
    if (kind === "linear" && last.kind === kind) segments[segments.length - 1] = { ...last, ...next };
    else segments.push({ kind, fromNs: last.untilNs, start: last.end, ...next });
  }
  return [...segments, { kind: "margin", fromNs: untilNs, untilNs: untilNs + TAIL * scaleNs, start: 1 - TAIL, end: 1 }];
}
