/** How far a scenario goes in the two dimensions that `swarm.assumes` bounds. */
import type { TimeNeeds } from "../../explain/remarks/time-bounds.ts";
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Failure } from "../jobs/job.ts";
import { OUTAGE_KINDS } from "../long-faults/timers.ts";
import { calmPeriodNs } from "../swarm/allowance.ts";
import {
  LONG_TIMER,
  assumedBounds,
  type AssumedBounds,
  declaredBounds,
  excludes,
} from "../../scenario/contract/assumptions.ts";
import { nodeNames } from "../swarm/cluster.ts";
import { isFields, millisecondsOf, type Fields, type SwarmData } from "../swarm/data.ts";
import { timeoutOf } from "../swarm/timescale.ts";
import { readOptions } from "../swarm/written-options.ts";
import { endpointsOut, Outages } from "./outages.ts";

/** Of a duration that may be negative, or of the larger end of a range. 0 for anything else. */
function signedMs(value: unknown): number {
  const endsMs = String(value)
    .split("..")
    .map((text) => (text.startsWith("-") ? -1 : 1) * (millisecondsOf(text.replace(/^[-+]/, "")) ?? 0));
  return endsMs.reduce((larger, endMs) => (Math.abs(endMs) > Math.abs(larger) ? endMs : larger));
}

export interface Extent extends AssumedBounds {
  /** The longest outage if those of all nodes count as one. */
  readonly jointOutageMs: number;
}

/** The largest clock error, and the longest outage of one node. Outages within `calmNs` of each other count together. */
export function extentOf(data: SwarmData, nodes: readonly string[] = [], calmNs = 0): Extent {
  const offsetMs = isFields(data["clocks"]) ? Math.abs(signedMs(data["clocks"]["offset"])) : 0;
  const outages = (data.faults ?? []).flatMap((fault) => {
    const endpoints = endpointsOut(fault, nodes);
    const isOutage = OUTAGE_KINDS.some((kind) => kind in fault) || endpoints.length > 0;
    const fromNs = ms(signedMs(fault["at"]));
    const lengthNs = ms(signedMs(fault["for"]));
    return isOutage && lengthNs > 0 ? { endpoints, fromNs, untilNs: fromNs + lengthNs } : [];
  });

  return {
    clockErrorMs: offsetMs + largestSkewMs(data),
    outageMs: longestOutageNs(outages, calmNs) / NS_PER_MS,
    jointOutageMs:
      longestOutageNs(
        outages.map((outage) => ({ ...outage, endpoints: ["all"] })),
        calmNs,
      ) / NS_PER_MS,
  };
}

interface TimedOutage {
  readonly endpoints: readonly string[];
  readonly fromNs: number;
  readonly untilNs: number;
}

function longestOutageNs(timed: readonly TimedOutage[], calmNs: number): number {
  const starts = timed.map((outage) => ({ atNs: outage.fromNs, outage }));
  const ends = timed.map(({ untilNs }) => ({ atNs: untilNs, outage: undefined }));
  const outages = new Outages(calmNs);

  let longestNs = 0;
  for (const { atNs, outage } of [...ends, ...starts].sort((a, b) => a.atNs - b.atNs)) {
    if (outage === undefined) {
      outages.end(atNs);
      continue;
    }
    longestNs = Math.max(longestNs, outage.untilNs - outages.startOf(atNs, outage.endpoints));
    outages.begin(atNs, outage.endpoints);
  }
  return longestNs;
}

const timescaleMsOf = (protocol: AnyProtocol, { options = {} }: SwarmData): number =>
  timeoutOf(protocol, readOptions(protocol, options), {});

/** The extent as the protocol's bounds count it. */
function assumedExtentOf(protocol: AnyProtocol, data: SwarmData): Extent {
  const { outageMs } = assumedBounds(protocol);
  const calmNs = outageMs === Infinity ? 0 : calmPeriodNs(ms(outageMs), timescaleMsOf(protocol, data));
  const extent = extentOf(data, nodeNames(protocol, data), calmNs);
  const isOneAtATime = excludes(protocol, "overlappingOutages");
  return isOneAtATime ? { ...extent, outageMs: extent.jointOutageMs } : extent;
}

/** Faults on the same nodes add up while they overlap, and so do those that leave their error behind. */
function largestSkewMs({ faults = [], version }: SwarmData): number {
  const skews = faults.flatMap((fault) => {
    const { skew } = fault;
    if (!isFields(skew)) return [];

    const fromMs = signedMs(fault["at"]);
    const lengthMs = signedMs(fault["for"]);
    const isUndone = lengthMs > 0 && (skew["reset"] ?? version !== 1) === true;
    const untilMs = isUndone ? fromMs + lengthMs : Infinity;
    return { nodes: String(skew["nodes"]), fromMs, untilMs, errorMs: errorMsOf(skew, lengthMs) };
  });

  const totalsMs = skews.map(({ nodes, fromMs }) =>
    skews
      .filter((other) => other.nodes === nodes && other.fromMs <= fromMs && fromMs < other.untilMs)
      .reduce((sumMs, { errorMs }) => sumMs + errorMs, 0),
  );
  return Math.max(0, ...totalsMs.map(Math.abs));
}

function errorMsOf({ by, drift, stopped }: Fields, lengthMs: number): number {
  if (stopped === true) return -lengthMs;
  if (drift === undefined) return signedMs(by);

  const parts = String(drift).endsWith("ppb") ? 1e9 : 1e6;
  return (lengthMs * Number.parseFloat(String(drift))) / parts;
}

/** Whether `candidate` exceeds one of the protocol's bounds by more than `before` did. */
export function exceedsBounds(protocol: AnyProtocol, candidate: SwarmData, before: SwarmData): boolean {
  if (declaredBounds(protocol) === undefined) return false;

  const bounds = assumedBounds(protocol);
  const extent = assumedExtentOf(protocol, candidate);
  const earlier = assumedExtentOf(protocol, before);
  return (["clockErrorMs", "outageMs"] as const).some((key) => extent[key] > Math.max(bounds[key], earlier[key]));
}

/** The clock error that shrinking has left in a failure, and the outage of a run with long faults if it is still long. */
export function timeNeedsOf(
  protocol: AnyProtocol,
  shrunk: SwarmData,
  { longFault }: Pick<Failure, "longFault">,
): TimeNeeds | undefined {
  const { clockErrorMs, outageMs, jointOutageMs } = assumedExtentOf(protocol, shrunk);
  const boundMs = assumedBounds(protocol).outageMs;
  const needsOverlap = outageMs <= boundMs && jointOutageMs > boundMs;
  const isOutageLong = longFault !== undefined && outageMs > LONG_TIMER * timescaleMsOf(protocol, shrunk);
  if (clockErrorMs === 0 && !isOutageLong && !needsOverlap) return undefined;

  return {
    ...(clockErrorMs > 0 && { clockErrorNs: Math.round(ms(clockErrorMs)) }),
    ...(isOutageLong && { outageNs: Math.round(ms(outageMs)) }),
    ...(needsOverlap && { overlappingNs: Math.round(ms(jointOutageMs)) }),
    ...(declaredBounds(protocol) && { assumes: declaredBounds(protocol) }),
  };
}
