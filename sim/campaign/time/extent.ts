/** How far a scenario goes in the two dimensions that `swarm.assumes` bounds. */
import type { TimeNeeds } from "../../explain/remarks/time-bounds.ts";
import { ms } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Failure } from "../jobs/job.ts";
import { LONG_TIMER, OUTAGE_KINDS } from "../long-faults/timers.ts";
import { assumedBounds, type AssumedBounds } from "../swarm/assumptions.ts";
import { isFields, millisecondsOf, type Fields, type SwarmData } from "../swarm/data.ts";
import { timeoutOf } from "../swarm/timescale.ts";
import { readOptions } from "../swarm/written-options.ts";

/** Of a duration that may be negative, or of the larger end of a range. 0 for anything else. */
function signedMs(value: unknown): number {
  const endsMs = String(value)
    .split("..")
    .map((text) => (text.startsWith("-") ? -1 : 1) * (millisecondsOf(text.replace(/^[-+]/, "")) ?? 0));
  return endsMs.reduce((larger, endMs) => (Math.abs(endMs) > Math.abs(larger) ? endMs : larger));
}

/** The largest clock error, and the longest single outage. */
export function extentOf(data: SwarmData): AssumedBounds {
  const outages = (data.faults ?? []).filter((fault) => OUTAGE_KINDS.some((kind) => kind in fault));
  const offsetMs = isFields(data["clocks"]) ? Math.abs(signedMs(data["clocks"]["offset"])) : 0;
  return {
    clockErrorMs: offsetMs + largestSkewMs(data),
    outageMs: Math.max(0, ...outages.map((fault) => signedMs(fault["for"]))),
  };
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
  if (protocol.swarm?.assumes === undefined) return false;

  const bounds = assumedBounds(protocol);
  const extent = extentOf(candidate);
  const earlier = extentOf(before);
  return (["clockErrorMs", "outageMs"] as const).some((key) => extent[key] > Math.max(bounds[key], earlier[key]));
}

/** The clock error that shrinking has left in a failure, and the outage of a run with long faults if it is still long. */
export function timeNeedsOf(
  protocol: AnyProtocol,
  shrunk: SwarmData,
  { longFault }: Pick<Failure, "longFault">,
): TimeNeeds | undefined {
  const { clockErrorMs, outageMs } = extentOf(shrunk);
  const timescaleMs = timeoutOf(protocol, readOptions(protocol, shrunk.options ?? {}), {});
  const isOutageLong = longFault !== undefined && outageMs > LONG_TIMER * timescaleMs;
  if (clockErrorMs === 0 && !isOutageLong) return undefined;

  return {
    ...(clockErrorMs > 0 && { clockErrorNs: Math.round(ms(clockErrorMs)) }),
    ...(isOutageLong && { outageNs: Math.round(ms(outageMs)) }),
    ...(protocol.swarm?.assumes && { assumes: protocol.swarm.assumes }),
  };
}
