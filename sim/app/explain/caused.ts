/** Whether a fault caused an event, decided by running the scenario again without that fault. */
import type { FaultResult } from "../../result/result.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Evidence } from "./evidence.node.ts";
import type { Rerun } from "../../diagnose/rerun.ts";

/**
 * True if fewer events of its kind occur without the fault. Any fault shifts later events a little, so the other
 * run gets twice the time for them.
 */
export async function isCausedBy(
  event: TraceEvent,
  fault: FaultResult,
  { events, result }: Evidence,
  rerun: Rerun | undefined,
): Promise<boolean> {
  // The trace names the fault for some events, by its index.
  if (event.fault >= 0) return result.faults[event.fault] === fault;
  if (rerun === undefined) return false;
  const isAlike = ({ kind, name, time }: TraceEvent): boolean =>
    kind === event.kind && name === event.name && time >= fault.fromNs;

  let withFault = 0;
  const count = (other: TraceEvent): void => {
    if (other.id <= event.id && isAlike(other)) withFault += 1;
  };
  events.trace.forEach({ event: count }, 0, events.trace.blockOf(event.id) + 1);

  const { scenario } = rerun;
  const world = { ...scenario.world, faults: rerun.faultsWithout([fault], result) };
  let withoutFault = 0;
  const sink = {
    event(other: TraceEvent): void {
      if (isAlike(other)) withoutFault += 1;
    },
  };
  await rerun.watched({ ...scenario, world }, [sink], 2 * event.time - fault.fromNs);
  return withoutFault < withFault;
}
