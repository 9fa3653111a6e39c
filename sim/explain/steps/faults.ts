/**
 * Builds the lines about faults in the explanation of a failure, such as "n2 crashes and loses its unsynced writes to
 * /app/kv.log". A `Step` is one such line with its time. `Survey` has what one pass over the trace collected, and a
 * `FaultOccurrence` is the pair of trace events that start and end a fault.
 *
 * `lastEvent` is the id of the event where the explanation ends. A fault that starts later is left out, and a fault
 * that ends later is shown without its length.
 */
import { hasEffect } from "../../faults/kinds.ts";
import type { EventLookup } from "../../trace/lookup.ts";
import { describeEvent } from "../event.ts";
import { describeFault } from "../fault.ts";
import { endpointName } from "../names.ts";
import { listOf } from "../value.ts";
import { formatDuration } from "../../text/units.ts";
import { withGroupNames } from "../list/groups.ts";
import type { Moment } from "../list/moment.ts";
import { describeRestart, describeUnsynced } from "./restarts.ts";
import { phaseMoments, phasesOf } from "./script.ts";
import type { Step } from "./step.ts";
import type { FaultOccurrence, Survey } from "./survey.ts";

/**
 * If the scenario gives most of its faults a `name`, they are shown in phases: groups of faults by start time. Returns
 * one entry for each phase, or undefined if there are too few named faults.
 */
export function phaseSteps(survey: Survey, lastEvent: number): Moment[] | undefined {
  const phases = phasesOf(
    [...survey.faults.values()].filter(({ start }) => start.id <= lastEvent && start.name !== "heal"),
  );
  return phases && phaseMoments(phases, (fault) => faultText(fault, survey, lastEvent));
}

/** Each fault that took effect up to an event, with its length if it had ended by then. */
export function everyFault(survey: Survey, lastEvent: number): Step[] {
  // A fault that had no effect has `did: false`.
  return [...survey.faults.values()]
    .filter(({ start }) => start.id <= lastEvent && Object(start.data).did !== false)
    .flatMap((fault) => {
      const { id: event, time: timeNs, name } = fault.start;
      const kind = name === "heal" ? "recovery" : "fault";
      return [{ event, timeNs, kind, text: faultText(fault, survey, lastEvent) }, ...clockReset(fault, lastEvent)];
    });
}

/** Setting a clock right is a second jump, in the other direction. */
function clockReset({ start, end }: FaultOccurrence, lastEvent: number): Step[] {
  const { reset, nodes, by, drift } = Object(start.data);
  if (start.name !== "skew" || reset !== true || end === undefined || end.id > lastEvent) return [];

  const clocks = nodes.length === 1 ? `the clock of ${nodes[0]} jumps` : `the clocks of ${listOf(nodes)} jump`;
  const direction = (by ?? drift) > 0 ? "back" : "forward";
  return [{ event: end.id, timeNs: end.time, kind: "fault", text: `${clocks} ${direction}, as the skew ends` }];
}

/** A fault's sentence, with its length if it has ended. For a fault that sends a command, it has the outcome too. */
function faultText({ start, end }: FaultOccurrence, { header, restarts }: Survey, lastEvent: number): string {
  // `name` is the label that the scenario gave this fault, whereas `start.name` is its kind, such as "crash".
  const { name, command } = Object(start.data);
  const crashes = restarts.crashes.filter(({ fault }) => fault === start.fault);
  const isSingleCrash = crashes.length === 1 && crashes[0]!.timeNs === start.time;
  const unsynced = isSingleCrash && describeUnsynced(crashes[0]!);
  const phrase = unsynced
    ? `${endpointName(crashes[0]!.node, header)} crashes and ${unsynced}`
    : withGroupNames(describeFault(start.name, start.data, header.nodes), start.data, header);

  const namedPhrase = name === undefined ? phrase : `${name}: ${phrase}`;
  if (end === undefined || end.id > lastEvent) return namedPhrase;

  const length = formatDuration(end.time - start.time);
  if (command !== undefined) {
    const answerType = Object(end.data).answer?.type;
    if (answerType === "ok") return `${phrase}, which succeeds after ${length}`;
    return `${phrase}, which ${answerType === "fail" ? "fails" : "times out"} after ${length}`;
  }

  if (end.time <= start.time) return namedPhrase;
  return hasEffect(start.name, "shutdown") ? `${namedPhrase}; down for ${length}` : `${namedPhrase}, for ${length}`;
}

/**
 * Sentences for the crashes and restarts that lost state, which may have caused a violation. The key is the id of the
 * event that the sentence describes: the start of the fault, or the restart.
 */
export function lossTexts({ restarts, header, faults }: Survey): Map<number, string> {
  const texts = new Map<number, string>();
  for (const crash of restarts.crashes) {
    const { node, restart, fault, timeNs } = crash;
    const nodeName = endpointName(node, header);
    const start = faults.get(fault)?.start;
    const crashesOnlyThisNode = start?.time === timeNs && Object(start.data).nodes?.length === 1;
    const unsynced = crashesOnlyThisNode && describeUnsynced(crash);
    if (unsynced) texts.set(start.id, `${nodeName} crashes and ${unsynced}`);
    if (restart?.losses.size) texts.set(restart.event, `${nodeName} ${describeRestart(crash)}`);
  }
  return texts;
}

/** One step for the first disk error, with the count of all of them. Empty if there was none. */
export function diskSteps({ diskEvents, header }: Survey, lastEvent: number, events: EventLookup): Step[] {
  const errorEvents = diskEvents.filter((id) => id <= lastEvent);
  const first = events.at(errorEvents[0] ?? -1);
  if (first === undefined) return [];

  const count = errorEvents.length > 1 ? ` (${errorEvents.length} disk errors in all)` : "";
  const text = describeEvent(first, header) + count;
  return [{ event: first.id, timeNs: first.time, kind: "event", text }];
}
