/** Any event of a run as one short line, for transcripts, the terminal and the viewer's inspector. */
import type { TraceEvent } from "../trace/event.ts";
import { describeDisk } from "./disks.ts";
import { crashPhrase, describeFault, describeFaultEnd } from "./fault.ts";
import { endpointName, fieldLabel, isClient, type Names } from "./names.ts";
import { stepsText } from "./operation.ts";
import { withReadableTimes } from "./time-fields.ts";
import { countOf, formatBytes, formatDuration } from "../text/units.ts";
import { describeFields, formatValue, isFlagUpdate, isSameValue } from "./value.ts";
import { describeServerEvent } from "./services/events.ts";
import { describeFileChange, describeServiceTimer } from "./services/files.ts";
import { describeSegment } from "../wire/segments.ts";
import { describeServerTraffic } from "../wire/describe.ts";

/** How a protocol's messages read: the `words` of a protocol. */
export type Words = { readonly [type: string]: ((message: any) => string) | undefined };

/**
 * `n1→n2 AppendEntries term 1 prev 1/2`, `n3 timer election`, `c1 invokes write k3 = 17`. `words` says how the protocol's
 * messages read; without it their fields are listed.
 */
export function describeEvent(event: TraceEvent, names: Names, words: Words = {}): string {
  const who = event.node === -1 ? "" : endpointName(event.node, names);
  switch (event.kind) {
    case "boot":
      return event.incarnation > 1 ? `${who} boots for the ${ordinal(event.incarnation)} time` : `${who} boots`;
    case "crash":
      return `${who} ${crashPhrase(event.reason, event.name, names.protocol)}`;
    case "pause":
      return `${who} pauses`;
    case "resume":
      return `${who} resumes`;
    case "send":
      return `${arrow(event.node, event.peer, names)} ${spaced(...describeSent(event, names, words))}`;
    case "duplicate":
      return `${arrow(event.node, event.peer, names)} ${event.name} duplicated`;
    case "deliver":
      return `${arrow(event.peer, event.node, names)} ${event.name} arrives`;
    case "drop":
      return `${arrow(event.peer, event.node, names)} ${event.name} ${lossText(event.reason)}`;
    case "timer":
      return spaced(who, describeServiceTimer(event) ?? spaced("timer", event.name, event.key));
    case "persist":
      return `${who} persists${event.bytes > 0 ? ` ${formatBytes(event.bytes)}` : ""}`;
    case "write":
      return event.reason === "truncate" ? `${who} truncates ${event.name} to ${formatValue(event.data)}` : `${who} ${describeFileChange(event) ?? `writes ${event.name}: ${formatValue(event.data)}`}`;
    case "synced":
      return `${who} synced`;
    case "emit":
      return describeServerEvent(who, event.name, event.data) ?? spaced(`${who} emits ${event.name}`, emittedFields(event, names));
    case "fault":
      return describeFaultLine(event, names);
    case "faultEnd":
      return `fault: ${faultPhrase(event, names)}`;
    case "end":
      return `the run ends: ${endReasons[event.reason] ?? event.reason}`;
    case "corrupt":
    case "arrive":
    case "packetLoss":
    case "wait":
    case "connect":
    case "disconnect":
      return describeLink(event, who, names);
    case "diskError":
    case "damage":
    case "recover":
      return describeDisk(event, who);
    default:
      return describeOperation(event, who);
  }
}

function emittedFields({ data }: TraceEvent, names: Names): string {
  const fields = withReadableTimes(data);
  if (!Object.hasOwn(Object(fields), "term")) return describeFields(fields, [], ", ");
  const labelled = Object.entries(Object(fields)).map(([field, value]) => [fieldLabel(field, names), value]);
  return describeFields(Object.fromEntries(labelled), [], ", ");
}

const endReasons: { readonly [reason: string]: string } = { duration: "duration reached", stop: "stop event reached" };

const dropReasons: { readonly [reason: string]: string } = {
  loss: "packet loss",
  cut: "partition",
  down: "the receiver is down",
  queue: "the link's queue is full",
  checksum: "bad checksum",
  reset: "connection reset",
  inbox: "the receiver's inbox is full",
  unknown: "unknown to the receiver's version",
};

export const dropReason = (reason: string): string => dropReasons[reason] ?? reason;

/** Why a message did not arrive: `dropped: partition`. */
export function lossText(reason: string): string {
  return `dropped: ${dropReason(reason)}`;
}

function describeLink(event: TraceEvent, who: string, names: Names): string {
  const peer = endpointName(event.peer, names);
  switch (event.kind) {
    case "corrupt":
      return `${arrow(event.node, event.peer, names)} ${event.name} corrupted in flight`;
    case "arrive":
      return `${arrow(event.peer, event.node, names)} ${event.name} waits, ${ordinal(event.queue)} in the inbox`;
    case "wait":
      return `${arrow(event.node, event.peer, names)} ${event.name} waits ${formatDuration(Number(event.data))} for the link, ${ordinal(event.queue)} in its queue`;
    case "packetLoss":
      return `${arrow(event.peer, event.node, names)} ${event.name} awaits a retransmission; packet ` +
        lossText(event.reason);
    case "connect":
      return `${who} reconnects to ${peer}`;
    default:
      return `${who} loses its connection to ${peer}${lostPhrase(event.data)}`;
  }
}

function lostPhrase(data: unknown): string {
  const { length } = ((data ?? {}) as { readonly lost?: readonly number[] }).lost ?? [];
  return length === 0 ? "" : ` (${countOf(length, "message")} lost)`;
}

/** What a client asks, as it stands in its invocation: `write k3 = 17`, `cas k3 1 → 2`, `read k3`, `txn: r k1, append k2 4`; `isDone`: with what a transaction read. */
export function describeCall(f: string, key: string, value: unknown, isDone = false): string {
  if (f === "txn" && key === "" && Array.isArray(value)) return `txn: ${stepsText(value, isDone)}`;
  const target = key === "" ? f : `${f} ${key}`;
  if (f === "cas" && Array.isArray(value) && value.length === 2) return `${target} ${formatValue(value[0])} → ${formatValue(value[1])}`;
  // The first of the pair is what the client had read. As a list, the two would look like siblings.
  const isReplace = f === "replace" && Array.isArray(value) && value.length === 2;
  if (isReplace && value[0] === null) return `${target} = ${formatValue(value[1])}`;
  if (isReplace && Array.isArray(value[0])) return `${target} ${formatValue(value[0])} → ${formatValue(value[1])}`;
  const hasValue = value !== null && value !== undefined && !isFlagUpdate(f);
  return hasValue ? `${target} = ${formatValue(value)}` : target;
}

/** A success with both its argument and its result: `c1 send k1 = 123 ok, at offset 122`. Undefined without an argument. */
export function describeResult(invocation: TraceEvent, completion: TraceEvent, names: Names): string | undefined {
  const { name, key, data } = invocation;
  if (completion.kind !== "ok" || data === null || Array.isArray(data)) return undefined;
  const done = `${endpointName(completion.node, names)} ${describeCall(name, key, data)} ok`;
  if (completion.data === null || isSameValue(completion.data, data)) return done;
  const isOffset = name === "send" && typeof completion.data === "number";
  return `${done}, ${isOffset ? "at offset" : "returns"} ${formatValue(completion.data)}`;
}

function describeOperation(event: TraceEvent, who: string): string {
  const call = describeCall(event.name, event.key, event.data, event.kind === "ok");
  if (event.kind === "invoke") return `${who} invokes ${call}`;
  // What a send returns is an offset, and only its invocation has the value.
  if (event.kind === "ok" && event.name === "send" && event.key !== "")
    return `${who} send ${event.key} ok → ${formatValue(event.data)}`;
  if (event.kind === "ok") return event.name === "read" && event.data === null ? `${who} ${call} = null ok` : `${who} ${call} ok`;
  return event.kind === "fail" ? `${who} ${call} fails: ${failureText(event.reason)}` : `${who} ${call} outcome unknown: ${event.reason}`;
}

const failureText = (reason: string | undefined): string => (reason === "mismatch" ? "compare-and-set failed" : (reason ?? "no reason given"));

/** A verb, which is empty between nodes, and the contents. */
export function describeSent(event: TraceEvent, names: Names, words: Words): readonly [string, string] {
  // A client that is a program sends and gets messages, as nodes do.
  const { type } = (event.data ?? {}) as { readonly type?: unknown };
  const isMessage = type === event.name || event.name.endsWith(`/${type}`); // Of a part: config/AppendEntries.
  if (!isMessage && isClient(event.node, names)) return ["requests", describeRequest(event)];
  if (!isMessage && isClient(event.peer, names)) return [type === "redirect" ? "" : "replies", describeReply(event)];
  return ["", describeMessage(event, words)];
}

function describeMessage(event: TraceEvent, words: Words): string {
  const traffic = describeServerTraffic(event.name, event.data);
  if (traffic !== undefined) return traffic;
  const inWords = words[event.name];
  if (inWords === undefined) return describeSegment(event.name, event.data) ?? spaced(event.name, describeFields(withReadableTimes(event.data), ["type"]));
  const text = inWords(event.data);
  return text.startsWith(event.name) ? text : spaced(event.name, text);
}

function describeRequest(event: TraceEvent): string {
  const request = (event.data ?? {}) as { readonly key?: string; readonly value?: unknown; readonly hedge?: boolean };
  const call = describeCall(event.name, request.key ?? event.key, request.value);
  if (event.attempt <= 1) return call;
  return `${call} (attempt ${event.attempt}${request.hedge === true ? ", hedged" : ""})`;
}

function describeReply(event: TraceEvent): string {
  const reply = (event.data ?? {}) as { readonly type?: string; readonly value?: unknown; readonly error?: string; readonly to?: string };
  if (reply.type === "redirect") return reply.to === undefined ? "redirects to another node" : `redirects to ${reply.to}`;
  if (reply.type === "fail") return `with an error: ${failureText(reply.error)}`;
  return reply.value === undefined ? "ok" : `ok: ${formatValue(reply.value)}`;
}

/** `fault partition: n3, n2 | n1, n4, n5`; other faults with their phrase. */
function describeFaultLine(event: TraceEvent, names: Names): string {
  const { name } = (event.data ?? {}) as { readonly name?: string };
  const called = name === undefined ? `fault ${event.name}` : `fault ${event.name} “${name}”`;
  return `${called}: ${faultPhrase(event, names)}`;
}

/** Of a `fault` or a `faultEnd` event. */
export const faultPhrase = ({ kind, name, data }: TraceEvent, { nodes }: Names): string =>
  kind === "fault" ? describeFault(name, data, nodes) : describeFaultEnd(name, data);

function arrow(from: number, to: number, names: Names): string {
  return `${endpointName(from, names)}→${endpointName(to, names)}`;
}

function spaced(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" ");
}

function ordinal(count: number): string {
  const last = count % 10;
  if (last > 3 || last === 0 || (count % 100 > 10 && count % 100 < 14)) return `${count}th`;
  return `${count}${["st", "nd", "rd"][last - 1]}`;
}
