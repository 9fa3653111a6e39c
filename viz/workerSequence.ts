/** A small run as the rows of a sequence diagram. Only the worker imports this. */
import { describeServiceTimer } from "../sim/explain/services/files.ts";
import { describeEvent, describeSent, faultPhrase, lossText, type Words } from "../sim/explain/event.ts";
import { endpointName, fieldLabel } from "../sim/explain/names.ts";
import type { Summary } from "../sim/explain/steps/index.ts";
import { withReadableTimes } from "../sim/explain/time-fields.ts";
import { formatValue } from "../sim/explain/value.ts";
import type { Trace } from "../sim/trace/decode.ts";
import { TraceEvent, type Change, type TraceHeader } from "../sim/trace/event.ts";
import type { SequenceRow } from "./model/narrative/story.ts";

const MOST_EVENTS = 2_000;
const MOST_ROWS = 40;
/** A diagram of at most this many rows shows all of them. */
const FEW_ROWS = 14;
const MOST_LIFELINES = 7;
const MOST_CHANGES = 3;
/** Segments without a payload, and the timers of an async node's environment. */
const PLUMBING =
  /^(SYN|SYN-ACK|ACK|FIN|RST|fs|tcp|execve|nanosleep|output|faultPoint|ready|wake|setTimeout|setImmediate)$/;
const RESULTS = new Set(["ok", "fail", "info", "mismatch"]);
const NOTED = new Set(["crash", "pause", "resume", "info", "damage", "diskError", "recover"]);

/** The events up to a violation. Undefined if the run has none, or if they do not fit on a screen. */
export function sequenceOf(trace: Trace, summary: Summary, words: Words): SequenceRow[] | undefined {
  const last = summary.steps[summary.focus]?.event;
  if (last === undefined || last > MOST_EVENTS || summary.kind === "metric" || summary.kind === "none")
    return undefined;
  const events: TraceEvent[] = [];
  const changes = new Map<number, Change>();
  trace.forEach(
    {
      event: (event) => void (event.id <= last && events.push(Object.assign(new TraceEvent(), event))),
      annotation: (one) => void (one.type === "change" && changes.set(one.event, one.change)),
    },
    0,
    trace.blockOf(last) + 1,
  );
  const steps = new Set(summary.steps.map(({ event }) => event));
  const context = { events, header: trace.header, words, steps, changes };
  const rows = events.flatMap((event) => rowOf(event, context) ?? []);
  const lifelines = new Set(rows.flatMap(({ from, to }) => [from, to]).filter((endpoint) => endpoint >= 0));
  const hasArrow = rows.some(({ from, to }) => from !== to);
  if (!hasArrow || rows.length > MOST_ROWS || lifelines.size > MOST_LIFELINES) return undefined;
  return rows.length > FEW_ROWS && !hasSchedule(trace.header) ? withoutIdleRows(rows, context) : rows;
}

const hasSchedule = ({ source }: TraceHeader): boolean => source.includes("\nschedule:");

/** Replaces timers that change no state, and types of message that never lead to anything, with one note. */
function withoutIdleRows(rows: SequenceRow[], context: Context): SequenceRow[] {
  const { events, steps } = context;
  const causes = causesOf(
    [
      ...steps,
      ...rows.filter(({ change }) => change !== "").map(({ event }) => event),
      ...events.filter(({ kind }) => RESULTS.has(kind)).map(({ id }) => id),
    ],
    context,
  );
  const isMessage = ({ type }: SequenceRow): boolean => type === "message" || type === "lost";
  const nameOf = ({ event }: SequenceRow): string => events[event]!.name;
  const useful = new Set(rows.filter((row) => isMessage(row) && causes.has(row.event)).map(nameOf));
  const isIdle = (row: SequenceRow): boolean => {
    if (row.type === "message") return !useful.has(nameOf(row)) && !steps.has(row.sent!);
    return events[row.event]!.kind === "timer" && row.change === "" && !steps.has(row.event);
  };
  const [idle, kept] = [rows.filter(isIdle), rows.filter((row) => !isIdle(row))];
  if (idle.length < 2 || !kept.some(isMessage)) return rows;
  const names = new Set(idle.map((row) => (isMessage(row) ? nameOf(row) : "timers")));
  const label = `Not shown: ${idle.length} events that change no state (${[...names].join(", ")})`;
  return [{ type: "note", event: 0, timeNs: 0, from: -1, to: -1, label, change: "" }, ...kept];
}

/** The given events, and all that led to them. */
function causesOf(effects: readonly number[], { events }: Context): Set<number> {
  const found = new Set(effects);
  for (const id of found) if ((events[id]?.cause ?? -1) >= 0) found.add(events[id]!.cause);
  return found;
}

interface Context {
  readonly events: readonly TraceEvent[];
  readonly header: TraceHeader;
  readonly words: Words;
  readonly steps: ReadonlySet<number>;
  readonly changes: ReadonlyMap<number, Change>;
}

function rowOf(event: TraceEvent, { events, header, words, steps, changes }: Context): SequenceRow | undefined {
  const { id, kind, node, name, time: timeNs } = event;
  const change = describeChange(header, changes.get(id));
  if (kind === "deliver" || kind === "drop") {
    const sent = events.find(
      (one) => one.message === event.message && (one.kind === "send" || one.kind === "duplicate"),
    );
    if (sent === undefined || PLUMBING.test(name)) return undefined;
    const text = sent.kind === "send" ? describeSent(sent, header, words)[1] : `${name} duplicated`;
    const label = kind === "drop" ? `${text} (${lossText(event.reason)})` : text;
    const type = kind === "drop" ? "lost" : "message";
    return { type, event: id, sent: sent.id, timeNs, from: event.peer, to: node, label, change };
  }
  const text = describeEvent(event, header, words);
  const own = node < 0 ? text : text.slice(endpointName(node, header).length + 1);
  const note = { event: id, timeNs, from: node, to: node, change };
  if (kind === "fault" || kind === "faultEnd") {
    // A crash or a pause has its row on the node's lifeline.
    const isOnLifeline = events.some((one) => one.cause === id && /^(crash|boot|pause|resume)$/.test(one.kind));
    return isOnLifeline ? undefined : { ...note, type: "fault", label: faultPhrase(event, header) };
  }
  if (NOTED.has(kind))
    return { ...note, type: "fault", label: own, ...(event.cause >= 0 && event.fault >= 0 && { sent: event.cause }) };
  if (kind === "boot") return event.incarnation > 1 ? { ...note, type: "note", label: "restarts" } : undefined;
  if (kind === "write" && name === "fs" && Object(event.data).op === "write")
    return { ...note, type: "note", label: "writes to a file" };
  if (kind === "synced" && hasSchedule(header)) return { ...note, type: "note", label: "disk synced" };
  if (kind === "timer" && PLUMBING.test(name)) return change === "" ? undefined : { ...note, type: "note", label: "" };
  const isStep = steps.has(id) && node >= 0 && kind === "emit";
  const hasEffect = kind === "timer" && (change !== "" || events.some((one) => one.cause === id));
  const label = hasEffect ? (describeServiceTimer(event) ?? `${`${name} ${event.key}`.trim()} timer`) : own;
  return isStep || hasEffect ? { ...note, type: "note", label } : undefined;
}

/** `role = leader, term = 2`. Plain values come first, because they are short. */
function describeChange(header: TraceHeader, change: Change = {}): string {
  const parts = Object.entries(change).flatMap(([field, one]): string[] => {
    const shown = (name: string, value: unknown): string =>
      `${name} = ${formatValue(Object(withReadableTimes({ [field]: value }))[field], 24)}`;
    if (one.type === "record")
      return Object.entries(one.set).map(([key, value]) => shown(`${field}[${key}]`, Object(value).value ?? value));
    if (one.type === "log") return [`${field} length = ${one.from + one.entries.length}`];
    return one.value === undefined ? [] : [shown(fieldLabel(field, header), one.value)];
  });
  const first = ["role", fieldLabel("term", header), "currentTerm", "voted"];
  const rank = (part: string): number => (first.some((one) => part.startsWith(one)) ? 0 : /[[{]/.test(part) ? 2 : 1);
  const hasPlain = parts.some((part) => !part.includes("{"));
  return parts
    .filter((part) => !hasPlain || !part.includes("{"))
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, MOST_CHANGES)
    .join(", ");
}
