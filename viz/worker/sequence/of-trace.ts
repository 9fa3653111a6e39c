/**
 * A protocol's failure as the rows of a sequence diagram. `StoryEvents` chooses the events, and this file words them.
 * A row's `from` and `to` are endpoint numbers until `onEndpoints` turns them into lifelines, and -1 means all of them.
 * Only the worker imports this.
 *
 * A step is one line of the run's summary, and `summary.focus` is the index of the step at which it fails. A step's
 * anchor is the event whose row gets its number. A fold is a row that sums up the messages between two other rows.
 */
import { describeServiceTimer } from "../../../sim/explain/services/files.ts";
import { describeEvent, describeSent, faultPhrase, lossText, type Words } from "../../../sim/explain/event.ts";
import { endpointName } from "../../../sim/explain/names.ts";
import type { Step, Summary } from "../../../sim/explain/steps/index.ts";
import { formatDuration } from "../../../sim/text/units.ts";
import type { Trace } from "../../../sim/trace/decode.ts";
import type { TraceEvent, TraceHeader } from "../../../sim/trace/event.ts";
import { shortNames } from "../../cluster/names.ts";
import { isOfWorkload } from "../../model/indexing/clientLanes.ts";
import type { Lifeline, SequenceRow } from "../../model/narrative/story.ts";
import { describeChange, describeStepChanges, foldText } from "./text.ts";
import { hasSchedule, isArrival, StoryEvents } from "./events.ts";
import { onLifelines, type Diagram } from "./lifelines.ts";

const FAULTS = new Set(["fault", "faultEnd", "crash", "pause", "resume", "info", "damage", "diskError", "recover"]);

/** The steps up to a violation, with the messages that led to them. Undefined if the run has no such story. */
export function sequenceOf(trace: Trace, summary: Summary, words: Words): Diagram | undefined {
  const last = summary.steps[summary.focus]?.event;
  if (last === undefined || summary.kind === "metric" || summary.kind === "none") return undefined;

  const steps = summary.steps.slice(0, summary.focus + 1);
  const events = new StoryEvents(trace, last);
  const anchors = steps.map((step) => events.anchorOf(step));
  const shown = events.around(anchors);

  const rows: SequenceRow[] = [];
  for (const [at, event] of shown.entries()) {
    const before = shown[at - 1];
    const folded = foldText(events.arrivalsBetween(before?.id ?? -1, event.id));
    if (folded !== "") rows.push({ ...noteOn(event, -1), type: "fold", event: before?.id ?? 0, label: folded });

    const anchored = steps.flatMap((step, position) =>
      anchors[position]?.id === event.id ? [{ step, position }] : [],
    );
    const row = rowOf(event, before, events, words);
    // For an event that the protocol emitted, the step's text reads better than the event's own description.
    const firstStep = anchored[0]?.step;
    const labelledRow = event.kind === "emit" && firstStep?.kind === "event" ? { ...row, label: firstStep.text } : row;
    rows.push(...withSteps(labelledRow, anchored, summary));
  }
  return rows.length < 2 ? undefined : { ...onEndpoints(rows, trace.header), routine: events.routineTypes(anchors) };
}

const noteOn = ({ id, time }: TraceEvent, node: number): SequenceRow => ({
  type: "note",
  event: id,
  timeNs: time,
  from: node,
  to: node,
  label: "",
  change: "",
});

/** `before` is the event of the previous row. */
function rowOf(event: TraceEvent, before: TraceEvent | undefined, events: StoryEvents, words: Words): SequenceRow {
  const { header } = events;
  const { kind, node, name } = event;
  const note = { ...noteOn(event, node), change: describeChange(header, events.changeAt(event.id)) };

  if (kind === "send") {
    return { ...note, type: "message", to: event.peer, label: describeSent(event, header, words)[1] };
  }
  if (isArrival(event)) {
    const sent = events.sendOf(event);
    const text = sent === undefined ? name : describeSent(sent, header, words)[1];
    // A message's row is placed at its arrival. If other rows came since it was sent, its label may say how long ago.
    const isLate = sent !== undefined && before !== undefined && sent.id < before.id && !hasSchedule(header);
    const remarks = [
      kind === "drop" && lossText(event.reason),
      isLate && events.isSlow(event.time - sent.time) && `sent ${formatDuration(event.time - sent.time)} earlier`,
    ].filter(Boolean);
    const label = remarks.length === 0 ? text : `${text} (${remarks.join(", ")})`;
    return { ...note, type: kind === "drop" ? "lost" : "message", from: event.peer, label };
  }

  if (kind === "fault" || kind === "faultEnd") {
    return { ...noteOn(event, soleTargetOf(event, header)), type: "fault", label: faultPhrase(event, header) };
  }
  // `incarnation` counts the node's boots, from 1.
  if (kind === "boot") return { ...note, label: event.incarnation > 1 ? "restarts" : "starts" };
  if (kind === "synced") return { ...note, label: "disk synced" };
  if (kind === "timer") {
    return { ...note, label: describeServiceTimer(event) ?? `${`${name} ${event.key}`.trim()} timer` };
  }

  const text = describeEvent(event, header, words);
  // The row is on the node's lifeline already, so its name is removed from the start of the text.
  const subject = node < 0 ? "" : `${endpointName(node, header)} `;
  const label = text.startsWith(subject) ? text.slice(subject.length) : text;
  return { ...note, type: FAULTS.has(kind) ? "fault" : "note", label };
}

/** -1 unless the fault affects exactly one node. */
function soleTargetOf({ node, data }: TraceEvent, { nodes }: TraceHeader): number {
  const targets: unknown = Object(data).nodes;
  return Array.isArray(targets) && targets.length === 1 ? nodes.indexOf(targets[0]) : node;
}

/** The first step numbers the row itself. Further steps of the same event, and a violation, follow it as notes. */
function withSteps(row: SequenceRow, steps: readonly { step: Step; position: number }[], summary: Summary) {
  const isInvariant = (position: number): boolean => summary.kind === "violation" && position === summary.focus;
  const rows = steps.map(({ step, position }, at): SequenceRow => {
    const change = describeStepChanges(step.changes ?? []);
    const numbered = { step: position, event: step.event };
    const note = { ...row, ...numbered, type: "note" as const, from: row.to, change };
    if (isInvariant(position)) return { ...note, label: "invariant violated" };
    if (at === 0) return { ...row, ...numbered, change: change || row.change };
    return { ...note, label: change ? "" : step.text };
  });
  return steps.length === 0 || isInvariant(steps[0]!.position) ? [row, ...rows] : rows;
}

/** Clients come first. The rows then refer to positions among the lifelines. */
function onEndpoints(rows: readonly SequenceRow[], header: TraceHeader): Diagram {
  const { nodes, roles } = header;
  const isClient = (endpoint: number): boolean => endpoint >= nodes.length;
  const endpoints = [...new Set(rows.flatMap(({ from, to }) => [from, to]))]
    .filter((endpoint) => endpoint >= 0)
    .toSorted((a, b) => Number(isClient(b)) - Number(isClient(a)) || a - b);
  const { sequence, lifelines } = onLifelines(rows, endpoints, (endpoint): Lifeline => {
    const name = shortNames(nodes)[endpoint] ?? endpointName(endpoint, header);
    if (isClient(endpoint)) {
      return { name, detail: isOfWorkload(name) || name === "operator" ? "client" : "final reads" };
    }
    const role = roles?.[endpoint] ?? "";
    return { name, detail: name.startsWith(role) ? "" : role, node: nodes[endpoint]! };
  });
  // Below an arrow, a change of state needs the name of the receiver whose state it is.
  const withOwner = (row: SequenceRow): SequenceRow =>
    row.change === "" || row.from === row.to ? row : { ...row, change: `${lifelines[row.to]!.name}: ${row.change}` };
  return { sequence: sequence.map(withOwner), lifelines };
}
