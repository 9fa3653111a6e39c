/** The steps for faults, and for what they did to nodes and their disks. */
import { faultRecord, hasEffect } from "../../faults/kinds.ts";
import type { EventLookup } from "../../trace/lookup.ts";
import { describeEvent } from "../event.ts";
import { describeFault, describeFaultEnd } from "../fault.ts";
import { endpointName } from "../names.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { withGroupNames } from "./groups.ts";
import { describeRestart, describeUnsynced, type Crash } from "./restarts.ts";
import { phasesOf, phaseSteps } from "./script.ts";
import { WEIGHT, type Candidate } from "./step.ts";
import type { FaultOccurrence, Survey } from "./survey.ts";

/** More faults than these are summarized. */
const FEW = 5;

/** `anchor`: the event that the faults are to explain. Those nearest before it weigh most, and for a violation
 * the one whose effects reached it. */
export function faultSteps(survey: Survey, upTo: number, anchor: number | undefined): Candidate[] {
  const faults = [...survey.faults.values()].filter(({ start }) => start.id <= upTo && start.name !== "heal");
  const phases = phasesOf(faults);
  if (phases !== undefined) return phaseSteps(phases, (fault) => faultText(fault, survey, upTo));
  const groups = new Map<string, FaultOccurrence[]>();
  for (const fault of faults) {
    const { name, data } = fault.start;
    const key = Object(data).name ?? (faults.length > FEW ? name : String(fault.start.id));
    groups.set(key, [...(groups.get(key) ?? []), fault]);
  }
  const blamed = anchor === upTo ? survey.influence.wayTo(anchor)?.[0]?.event : undefined;
  const distance = ({ start: { id } }: FaultOccurrence): number => {
    if (anchor === undefined) return id;
    return id === blamed ? -1 : id <= anchor ? anchor - id : id;
  };
  const nearest = (a: FaultOccurrence, b: FaultOccurrence): number => distance(a) - distance(b);
  const shown = [...groups.values()]
    .flatMap((group) => {
      // Faults that begin together are parts of one, such as a power failure on two sets of nodes.
      const fault = group.toSorted(nearest)[0]!;
      const parts = group.filter(({ start }) => start.time === fault.start.time);
      if (parts.length === group.length && parts.length <= 3) return parts.map((part) => ({ fault: part, count: 1 }));
      return [{ fault, count: group.length }];
    })
    .sort((a, b) => nearest(a.fault, b.fault));
  const isMany = shown.length > FEW;
  const steps = shown.slice(0, isMany ? 3 : FEW).map(({ fault, count }, rank): Candidate => {
    const text = `${faultText(fault, survey, upTo)}${count > 1 ? `; one of ${count} such faults` : ""}`;
    const weight = rank === 0 ? WEIGHT.cause + 5 : WEIGHT.fault - rank * (isMany ? 12 : upTo === Infinity ? 7 : 4);
    return { event: fault.start.id, timeNs: fault.start.time, kind: "fault", text, weight };
  });
  return [...steps, ...(isMany ? [overview(faults)] : []), ...healSteps(survey, upTo)];
}

/** Each fault that took effect up to an event, with its length if it had ended by then. */
export function everyFault(survey: Survey, upTo: number): Candidate[] {
  return [...survey.faults.values()]
    .filter(({ start }) => start.id <= upTo && Object(start.data).did !== false)
    .map((fault) => {
      const { id: event, time: timeNs, name } = fault.start;
      return {
        event,
        timeNs,
        kind: name === "heal" ? "recovery" : "fault",
        text: faultText(fault, survey, upTo),
        weight: WEIGHT.fault,
      };
    });
}

function faultText({ start, end }: FaultOccurrence, { header, restarts }: Survey, upTo: number): string {
  const { name, command } = Object(start.data);
  const crashes = restarts.crashes.filter(({ fault }) => fault === start.fault);
  const unsynced = crashes.length === 1 && crashes[0]!.timeNs === start.time && describeUnsynced(crashes[0]!);
  const phrase = unsynced
    ? `${endpointName(crashes[0]!.node, header)} crashes and ${unsynced}`
    : withGroupNames(describeFault(start.name, start.data, header.nodes), start.data, header);
  const { answer } = Object(end?.data);
  if (command !== undefined && end !== undefined && end.id <= upTo) {
    const outcome = answer?.type === "ok" ? "succeeds" : answer?.type === "fail" ? "fails" : "times out";
    return `${phrase}, which ${outcome} after ${formatDuration(end.time - start.time)}`;
  }
  const hasLength = end !== undefined && end.time > start.time;
  const isDown = hasEffect(start.name, "shutdown");
  const length = hasLength ? `${isDown ? "; down" : ","} for ${formatDuration(end.time - start.time)}` : "";
  const isOver = end !== undefined && end.id <= upTo;
  return `${name === undefined ? "" : `${name}: `}${phrase}${isOver ? length : ""}`;
}

function overview(faults: readonly FaultOccurrence[]): Candidate {
  const counts = new Map<string, number>();
  for (const { start } of faults) {
    const noun = faultRecord(start.name)?.noun ?? start.name;
    counts.set(noun, (counts.get(noun) ?? 0) + 1);
  }
  const kinds = [...counts].sort((a, b) => b[1] - a[1]).map(([noun, count]) => `${noun} ×${count}`);
  const { id, time } = faults[0]!.start;
  const text = `a series of ${countOf(faults.length, "fault")} begins: ${kinds.slice(0, 4).join(", ")}${kinds.length > 4 ? " and others" : ""}`;
  return { event: Math.max(0, id - 1), timeNs: time, kind: "fault", text, weight: WEIGHT.fault };
}

/** The last end of a fault, up to an event. */
export function healSteps({ faults, header }: Survey, upTo: number): Candidate[] {
  const ends = [...faults.values()].flatMap(({ start, end }) =>
    end && end.time > start.time && end.id <= upTo && !("answer" in Object(end.data)) ? [end] : [],
  );
  const end = ends.sort((a, b) => a.id - b.id).at(-1);
  if (end === undefined || hasEffect(end.name, "shutdown", "diskDamage")) return [];
  const text = withGroupNames(describeFaultEnd(end.name, end.data), end.data, header);
  return [{ event: end.id, timeNs: end.time, kind: "recovery", text, weight: WEIGHT.context }];
}

/** The last restarts up to an event. One that lost state may be the cause of a violation, above all on a node
 * that the violation names. */
export function restartSteps(
  { restarts, header }: Survey,
  upTo: number,
  isViolation: boolean,
  named: readonly string[] = [],
): Candidate[] {
  const crashes = restarts.crashes.filter(({ restart }) => restart !== undefined && restart.event <= upTo);
  const lossy = isViolation ? crashes.filter(({ restart }) => restart!.losses.size > 0) : [];
  const isNamed = ({ node }: Crash): number => Number(named.includes(endpointName(node, header)));
  lossy.sort((a, b) => isNamed(a) - isNamed(b));
  return (lossy.length > 0 ? lossy.slice(-2).reverse() : crashes.slice(0, 1)).map((crash, rank) => ({
    event: crash.restart!.event,
    timeNs: crash.restart!.timeNs,
    kind: lossy.length > 0 ? "event" : "recovery",
    text: `${endpointName(crash.node, header)} ${isViolation ? describeRestart(crash) : "restarts"}`,
    weight: lossy.length > 0 ? WEIGHT.topic + 5 - 20 * rank : isViolation ? WEIGHT.filler : WEIGHT.context,
  }));
}

export function diskSteps({ diskEvents, header }: Survey, upTo: number, events: EventLookup): Candidate[] {
  const earlier = diskEvents.filter((id) => id <= upTo);
  const first = events.at(earlier[0] ?? -1);
  if (first === undefined) return [];
  const text = `${describeEvent(first, header)}${earlier.length > 1 ? ` (${earlier.length} disk errors in all)` : ""}`;
  return [{ event: first.id, timeNs: first.time, kind: "event", text, weight: WEIGHT.effect }];
}
