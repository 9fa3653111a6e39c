/**
 * The timeline of a post-mortem: the fault, the first symptom, the fault's detection, the reaction (a new leader), the
 * fault's end, and the recovery. A phase that did not occur is left out.
 *
 * `trouble` is the run's problem, such as a violation or a long wait. `evidence` has the run's trace and result, and
 * its `moments` are the notable events, such as elections. `rerun` repeats the run without the fault, to test whether
 * the fault caused an event.
 */
import { describeEvent, describeFault, formatDuration } from "../../explain/index.ts";
import type { FaultResult } from "../../result/result.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { EventLookup } from "../../trace/lookup.ts";
import { isCausedBy } from "./caused.ts";
import type { Rerun } from "../../diagnose/rerun.ts";
import { isDetection } from "../../metrics/detection.ts";
import type { Evidence } from "./evidence.node.ts";
import type { Trouble } from "../../campaign/hunt/trouble.ts";
import { bisect } from "../../data/bisect.ts";

export interface Phase {
  readonly phase: "fault" | "symptom" | "detection" | "reaction" | "fault ends" | "recovery";
  readonly timeNs: number;
  /** The phase's event, or null if no single event marks it. */
  readonly event: number | null;
  readonly text: string;
}

/** The phases in time order. Without a fault, there is only the symptom. */
export async function phasesOf(
  evidence: Evidence,
  trouble: Trouble | undefined,
  fault: FaultResult | undefined,
  rerun: Rerun | undefined,
): Promise<Phase[]> {
  const phases = symptomPhase(trouble);
  if (fault !== undefined) {
    phases.push(...faultPhases(fault, evidence), ...(await responsePhases(fault, evidence, rerun)));
  }

  // Breaks ties between phases at the same time.
  const order = ["fault", "symptom", "detection", "reaction", "fault ends", "recovery"];
  return phases.sort((a, b) => a.timeNs - b.timeNs || order.indexOf(a.phase) - order.indexOf(b.phase));
}

function symptomPhase(trouble: Trouble | undefined): Phase[] {
  if (trouble?.atNs === undefined) return [];
  return [
    {
      phase: "symptom",
      timeNs: trouble.atNs,
      event: trouble.kind === "wait" ? null : (trouble.event ?? null),
      text: symptomOf(trouble).replace(/\.$/, ""),
    },
  ];
}

/** The fault's start and end, and the recovery from it. */
function faultPhases(fault: FaultResult, { events, header, result, faults }: Evidence): Phase[] {
  const { fromNs, untilNs, recoveryNs, unavailableNs } = fault;
  const span = faults[result.faults.indexOf(fault)]!;
  const startEvent = events.at(span.event);
  // `fault.fault` is the kind. `name` differs from it only if the user named the fault.
  const label = fault.name === fault.fault ? "" : `${fault.name}: `;
  const phases: Phase[] = [
    {
      phase: "fault",
      timeNs: fromNs,
      event: startEvent?.id ?? null,
      text: label + describeFault(fault.fault, startEvent?.data, header.nodes),
    },
  ];

  if (untilNs !== null) {
    phases.push({
      phase: "fault ends",
      timeNs: untilNs,
      event: span.endEvent < Infinity ? span.endEvent : null,
      text: `it lasted ${formatDuration(untilNs - fromNs)}`,
    });
  }
  if (recoveryNs !== null && recoveryNs > 0) {
    phases.push({
      phase: "recovery",
      timeNs: fromNs + recoveryNs,
      event: null,
      text: `operations succeed again, after ${formatDuration(unavailableNs ?? 0)} of outage in total`,
    });
  }
  return phases;
}

/** Detection and reaction. Each is an event that the fault caused, or it is left out. */
async function responsePhases(fault: FaultResult, evidence: Evidence, rerun: Rerun | undefined): Promise<Phase[]> {
  const { events, header, moments, words } = evidence;
  const { fromNs, untilNs, detectionNs } = fault;
  const phases: Phase[] = [];

  const detection = detectionNs === null ? undefined : findEventAt(events, fromNs + detectionNs, isDetection);
  if (detection !== undefined && (await isCausedBy(detection, fault, evidence, rerun))) {
    const text = `${describeEvent(detection, header, words)}, ${formatDuration(detection.time - fromNs)} after the fault`;
    phases.push({ phase: "detection", timeNs: detection.time, event: detection.id, text });
  }

  // The reaction is the first election after the detection, or after the fault's end if that is earlier. Elections
  // within a part of a composed protocol are ignored, because they may be unrelated to the faulty nodes.
  const reactionFromNs = Math.min(phases[0]?.timeNs ?? Infinity, untilNs ?? Infinity);
  const reaction = moments.find(
    ({ kind, part, timeNs }) => kind === "leader" && part === undefined && timeNs >= reactionFromNs,
  );
  if (reaction === undefined) return phases;

  const elected = events.at(reaction.event) as TraceEvent;
  // If the protocol emits no event for the election, a rerun cannot test its cause. It then counts if a detection does.
  const isCaused = elected.kind === "emit" ? await isCausedBy(elected, fault, evidence, rerun) : phases.length > 0;
  if (isCaused) phases.push({ phase: "reaction", timeNs: reaction.timeNs, event: reaction.event, text: reaction.text });
  return phases;
}

/** The first event at exactly this time that matches. */
function findEventAt(
  events: EventLookup,
  timeNs: number,
  matches: (event: TraceEvent) => boolean,
): TraceEvent | undefined {
  const low = bisect(0, events.count, (id) => events.at(id)!.time < timeNs);

  for (let event = events.at(low); event?.time === timeNs; event = events.at(event.id + 1)) {
    if (matches(event)) return event;
  }
  return undefined;
}

/** What went wrong. For a consistency level, `finding` is the message without saying that the scenario expects it. */
export const symptomOf = ({ kind, message, finding = message }: Trouble): string =>
  kind === "level" ? finding : message;
