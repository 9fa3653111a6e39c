/** Whether a fault caused an event, decided by running the scenario again without that fault. */
import type { FaultResult, RunResult } from "../../scenario/outcome/result.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { FaultConfig } from "../../world/config.ts";
import type { Evidence } from "./evidence.node.ts";
import type { Rerun } from "./rerun.ts";

/**
 * True if fewer events of its kind occur without the fault. Any fault shifts later events a little, so the other run gets
 * twice the time for them.
 */
export async function isCausedBy(
  event: TraceEvent,
  fault: FaultResult,
  { events, result }: Evidence,
  rerun: Rerun | undefined,
): Promise<boolean> {
  if (event.fault >= 0) return result.faults[event.fault] === fault;
  if (rerun === undefined) return false;
  const isAlike = ({ kind, name, time }: TraceEvent): boolean =>
    kind === event.kind && name === event.name && time >= fault.fromNs;
  let [withFault, without] = [0, 0];
  const count = (one: TraceEvent): void => void (withFault += Number(one.id <= event.id && isAlike(one)));
  events.trace.forEach({ event: count }, 0, events.trace.blockOf(event.id) + 1);
  const { scenario } = rerun;
  const world = { ...scenario.world, faults: withoutOccurrence(scenario.world.faults, fault, result) };
  const sink = { event: (one: TraceEvent): void => void (without += Number(isAlike(one))) };
  await rerun.watched({ ...scenario, world }, [sink], 2 * event.time - fault.fromNs);
  return without < withFault;
}

/** A recurring or event-triggered fault keeps its earlier occurrences, so that both runs are the same until this one. */
export function withoutOccurrence(
  faults: readonly FaultConfig[],
  { fault, name, fromNs: startedNs }: FaultResult,
  { services }: RunResult,
): FaultConfig[] {
  // A late start of services postpones every fault.
  const fromNs = startedNs - (services?.delayNs ?? 0);
  const alike = faults.filter((one) => one.kind === fault && (one.name ?? one.kind) === name);
  const timed = alike.filter(({ start }) => start.type === "at" && start.at[0] <= fromNs && fromNs <= start.at[1]);
  if (timed.length > 0) return faults.filter((one) => !timed.includes(one));
  return faults.map((one) => {
    if (!alike.includes(one) || one.start.type === "at") return one;
    const [from, until] = one.start.between ?? [0, Infinity];
    return { ...one, start: { ...one.start, between: [from, Math.min(until, fromNs - 1)] } };
  });
}
