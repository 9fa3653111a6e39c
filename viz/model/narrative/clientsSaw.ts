/** What clients saw of a run in which little else happened: the first operation that failed, and the first answer after an outage. */
import { describeCall } from "../../../sim/explain/event.ts";
import { endpointName } from "../../../sim/explain/names.ts";
import { formatDuration } from "../../../sim/explain/units.ts";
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
  const endsOf = (...wanted: readonly (typeof outcomes)[number][]): Int32Array =>
    end
      .filter(
        (event, at) => event !== NEVER && wanted.includes(outcomes[outcome[at] as number] as (typeof outcomes)[number]),
      )
      .sort();
  const failures = endsOf("fail", "info");
  const failure = failures.length === 0 ? undefined : eventAt(failures[0] as number);
  if (failure === undefined) return [];
  const who = endpointName(failure.node, header);
  const call = describeCall(failure.name, failure.key, failure.data);
  const beats: Beat[] = [
    {
      event: failure.id,
      timeNs: failure.time,
      text:
        failure.kind === "info" ? `${who} gets no response to ${call}` : `${who}'s ${call} fails: ${failure.reason}`,
    },
  ];

  const outage = outages.find(({ endEvent, isOpen }) => !isOpen && endEvent > failure.id);
  if (outage !== undefined)
    beats.push({
      event: outage.endEvent,
      timeNs: eventAt(outage.endEvent)?.time ?? outage.untilNs,
      text: `operations succeed again after ${formatDuration(outage.untilNs - outage.fromNs)}`,
    });
  return beats;
}
