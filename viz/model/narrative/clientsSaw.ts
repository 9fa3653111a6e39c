/** What clients saw of a run in which little else happened: the first operation that failed, and the first answer after an outage. */
import { describeCall } from "../../../sim/explain/event.ts";
import { endpointName } from "../../../sim/explain/names.ts";
import { formatDuration } from "../../../sim/text/units.ts";
import type { Outage } from "../../../sim/metrics/outages/outage.ts";
import type { TraceEvent, TraceHeader } from "../../../sim/trace/event.ts";
import type { Beat } from "./beats.ts";
import type { OperationColumns } from "../indexing/indexer.ts";
import { NEVER } from "../indexing/intervals.ts";
import { outcomes } from "./story.ts";

export function clientsSaw(
  { end, outcome }: OperationColumns,
  outages: readonly Outage[],
  header: TraceHeader,
  eventAt: (event: number) => TraceEvent | undefined,
): Beat[] {
  const isFailure = (at: number): boolean => ["fail", "info"].includes(outcomes[outcome[at]!]!);
  const first = end.reduce((least, event, at) => (isFailure(at) ? Math.min(least, event) : least), NEVER);
  const failure = first === NEVER ? undefined : eventAt(first);
  if (failure === undefined) return [];
  const { id, time, kind, node, name, key, data, reason } = failure;
  const [who, call] = [endpointName(node, header), describeCall(name, key, data)];
  const text = kind === "info" ? `${who} gets no response to ${call}` : `${who}'s ${call} fails: ${reason}`;
  const ends = outages.filter(({ endEvent, isOpen }) => !isOpen && endEvent > id).slice(0, 1);
  const recoveries = ends.map(({ endEvent: event, fromNs, untilNs }) => {
    const again = `operations succeed again after ${formatDuration(untilNs - fromNs)}`;
    return { event, timeNs: eventAt(event)?.time ?? untilNs, text: again };
  });
  return [{ event: id, timeNs: time, text }, ...recoveries];
}
