/** A recorded call in words: its input, what it read, each change, and each output. */
import { lossText } from "../../../../explain/event.ts";
import { listOf } from "../../../../explain/value.ts";
import { formatInstant } from "../../../../text/times.ts";
import { countOf, formatCount, formatDuration } from "../../../../text/units.ts";
import { codeOf, isLost, isRestart, tokensOf, type Call, type Effect } from "./calls.ts";
import type { Lines } from "./lines.ts";
import type { Loop } from "./loops.ts";
import type { Messages } from "./messages.ts";
import { addTo, type Slice } from "./slice.ts";
import type { Failure } from "./start.ts";
import { changeText, entryText, narrowed, operationText, requestText, valueText } from "./values.ts";
import { contains, pathOf, type Write } from "./writes.ts";
import { equal } from "../../../../protocol.ts";

export interface Wording extends Pick<Failure, "protocol" | "events"> {
  readonly slice: Slice;
  readonly messages: Messages;
  /** The position of each shown call among all steps. */
  readonly positions: ReadonlyMap<Call, number>;
  /** The debug log has too many calls to find their lines. */
  readonly lines?: Lines;
  /** For each shown delivery, the timer that did nothing but send its message, and so has no step. */
  readonly timers?: ReadonlyMap<Call, Call>;
}

export type StoryWording = Required<Wording>;

/** Further changes or outputs of one call are counted. */
const MOST_LINES = 30;
/** A call that changes its state and reads more fields shows only the scalars, and the entries that decided it. */
const FEW_READS = 6;
const LONGEST_MESSAGE = 2_000;
const SHORT_MESSAGE = 160;

const withFields = (name: string, fields: object = {}): string =>
  Object.keys(fields).length === 0 ? name : `${name} ${valueText(fields, "", LONGEST_MESSAGE)}`;

const messageText = ({ type, ...fields }: { readonly type: string }): string => withFields(type, fields);

const cited = (text: string, place: string | undefined): string => (place === undefined ? text : `${text} [${place}]`);

/** The line of a change or an output, unless it is the step's own. */
function otherPlace(call: Call, made: Write | Effect, { lines, slice }: Wording): string | undefined {
  const place = lines?.of(call).placeOf(made);
  return place === lines?.of(call).main(slice.need(call)).place ? undefined : place;
}

export function inputPhrase(call: Call, { events }: Wording): string {
  const { hook, entry } = call;
  const [input, from] = call.input;
  const { cause, attempt } = events.at(call.event)!;
  const receives = events.at(cause)?.kind === "duplicate" ? "receives a duplicate of" : "receives";
  if (hook === "onMessage") return `${receives} ${messageText(input)} from ${from}`;
  if (hook === "onRequest" || hook === "onCommand")
    return `${receives} ${requestText(input)}${attempt > 1 ? ` (attempt ${attempt})` : ""}`;
  if (hook === "onOperation") return `invokes ${operationText(input)}`;
  if (hook === "onTimer") return `fires its ${entry} timer${input ? ` for ${input}` : ""}`;
  if (hook === "onStart") return isRestart(call) ? "restarts" : "starts";
  if (hook === "onSynced") return `completes a disk sync${input == null ? "" : ` for ${valueText(input)}`}`;
  if (hook === "onDisconnect") return `loses its connection to ${input}`;
  if (hook === "onPartEvent") return `handles ${input.part}'s event ${withFields(input.event, input.fields ?? {})}`;
  if (hook !== "onAnswer") return `gets the disk error ${valueText(input)}`;
  const { part, question, ...answer } = input;
  return `gets ${part}'s answer to its ${operationText(question)}: ${valueText(answer)}`;
}

/** `n2 receives Accept {ballot: 4} from n1, sent in step 2, 41ms earlier` */
export function inputText(call: Call, wording: Wording): string {
  const { events, slice, messages, positions, timers, lines } = wording;
  const event = events.at(call.event)!;
  const origin = slice.originOf(call)?.call;
  const position = origin && positions.get(origin);
  const ageNs = event.time - ((event.kind === "deliver" && events.sendOf(event)) || event).time;
  const timer = timers?.get(call);
  const timerPlace = timer && lines?.of(timer).main(slice.need(timer)).place;
  const when = [
    ...(timer ? [`by its ${timer.entry} timer${timerPlace === undefined ? "" : ` at ${timerPlace}`}`] : []),
    ...(position === undefined ? [] : [`in step ${position + 1}`]),
    ...(ageNs > messages.lateNs ? [`${formatDuration(ageNs)} earlier`] : []),
  ];
  const verb = { onTimer: "set", onSynced: "started", onPartEvent: "emitted" }[call.hook] ?? "sent";
  const node = call.part === undefined ? call.node : `${call.node} (${call.part})`;
  return `${node} ${inputPhrase(call, wording)}${when.length === 0 ? "" : `, ${verb} ${when.join(", ")}`}`;
}

function readLines(call: Call, { slice, events }: Wording): string[] {
  const { before, writes, reads, now } = call;
  if (isRestart(call)) return [];
  const tokens = tokensOf(call);
  const isComplete = writes.length === 0 || reads.size <= FEW_READS;
  const fields = [...reads].filter((field) => isComplete || typeof before[field] !== "object");
  const unchanged = fields.filter((field) => !writes.some((write) => write.field === field));
  const entries = [
    ...unchanged.flatMap((field) => narrowed(before, { field, segments: [] }, tokens)),
    ...slice.need(call).deciding.filter((one) => !writes.some((write) => contains(one, write) || contains(write, one))),
  ];
  const texts = entries
    .filter((one) => !entries.some((other) => pathOf(other) !== pathOf(one) && contains(other, one)))
    .map((entry) => entryText(before, entry));
  const clock = call.readsClock && now !== events.at(call.event)!.time ? [`its clock = ${formatInstant(now)}`] : [];
  const read = texts.length + clock.length === 0 ? [] : [`read ${[...new Set(texts), ...clock].join(", ")}`];
  return writes.length === 0 ? [["no change", ...read].join("; ")] : read;
}

function changeLines(call: Call, { protocol }: Wording): string[] {
  const { durable = [] } = codeOf(protocol, call);
  const loss = (write: Write): string =>
    !isLost(write, call) ? "" : durable.includes(write.field) ? " (lost: not on disk)" : " (lost: volatile)";
  return call.writes.map((write) => changeText(write) + loss(write));
}

export function replyText({ type, value, error, to, ...rest }: { readonly [field: string]: any }): string {
  if (type === "redirect") return `a redirect${to ? ` to ${to}` : ""}`;
  const outcome = type === "ok" ? "ok" : `${type === "fail" ? "failure" : "unknown outcome"} (${error})`;
  return withFields(value === undefined ? outcome : `${outcome}: ${valueText(value)}`, rest);
}

const EFFECTS: { readonly [method: string]: (...args: any[]) => string } = {
  send: (to, message) => `sends ${messageText(message)} to ${to}`,
  sendAs: (_, to, message) => `sends ${messageText(message)} to ${to}`,
  reply: (request, reply) => `answers ${requestText(request)} with ${replyText(reply)}`,
  complete: (operation, reply) =>
    `completes ${operation.f === undefined ? "an operation" : operationText(operation)} with ${replyText(reply)}`,
  invoke: (operation) => `invokes ${operationText(operation)}`,
  forward: (part) => `forwards the request to ${part}`,
  ask: (part, question) => `submits ${operationText(question)} to ${part}`,
  emit: (event, fields) => `emits ${withFields(event, fields)}`,
  persist: (how) => (how?.background ? "persists in the background" : "persists"),
  setTimer: (name, after) => `sets its ${name} timer to ${[...new Set([after].flat())].map(formatDuration).join("..")}`,
  cancelTimer: (name) => `cancels its ${name} timer`,
  "disk.append": (file, entry) => `appends ${valueText(entry)} to the file ${file}`,
  "disk.truncate": (file, length) => `truncates the file ${file} to ${countOf(length, "entry")}`,
  "disk.sync": () => "starts a disk sync",
};

export const effectText = ({ method, args }: Effect): string => EFFECTS[method]!(...args);

export function outputText(call: Call, effect: Effect, { messages }: Wording): string {
  if (!messages.isHeld(call, effect)) return effectText(effect);
  const [request, reply] = effect.args;
  return `has not answered ${requestText(request)}: its reply (${replyText(reply)}) waits for the disk`;
}

/** Without a message's fields. */
export function briefInputText(call: Call, wording: Wording): string {
  const [input, from] = call.input;
  return `${call.node} ${call.hook === "onMessage" ? `receives ${input.type} from ${from}` : inputPhrase(call, wording)}`;
}

/** The fields of a long message are printed only where it arrives. */
function sentText(message: { readonly type: string }, sender: Call, { positions }: Wording): string {
  const text = messageText(message);
  if (text.length <= SHORT_MESSAGE) return text;
  const arrival = [...positions].find(([{ index, input }]) => index > sender.index && equal(input[0], message));
  return arrival === undefined ? text : `${message.type} (fields in step ${arrival[1] + 1})`;
}

/** Equal messages share a line, and so do the effects that have no values. */
function outputLines(call: Call, wording: Wording): string[] {
  const { messages } = wording;
  if (call.thrown !== undefined) return [`throws ${call.thrown}`];
  const receivers = new Map<string, string[]>();
  const places = new Map<string, string | undefined>();
  const brief = new Set<string>();
  for (const effect of call.effects.filter(({ method }) => Object.hasOwn(EFFECTS, method))) {
    const { method, args } = effect;
    const { send, end } = method === "send" || method === "reply" ? messages.fateOf(call, effect) : ({} as never);
    const loss = end?.kind === "drop" ? ` (${lossText(end.reason)})` : "";
    if (["persist", "setTimer", "cancelTimer", "disk.sync"].includes(method)) {
      brief.add(effectText(effect));
      continue;
    }
    const text =
      method === "send" ? `sends ${sentText(args[1], call, wording)}` : outputText(call, effect, wording) + loss;
    if (method === "send") addTo(receivers, text, `${args[0]}${send && !end ? " (still in flight)" : loss}`);
    else receivers.set(text, []);
    if (!places.has(text)) places.set(text, otherPlace(call, effect, wording));
  }
  const lines = [...receivers].map(([text, to]) =>
    cited(to.length === 0 ? text : `${text} to ${listOf(to)}`, places.get(text)),
  );
  return brief.size === 0 ? lines : [...lines, [...brief].join("; ")];
}

function loopLine({ turns, isExact }: Loop, { events }: Wording): string {
  const timeOf = (at: number): string => formatInstant(events.at(turns.at(at)!.event)!.time);
  const count = formatCount(turns.length);
  return `${isExact ? `happens ${count} times` : `one of ${count} similar calls`} from ${timeOf(0)} to ${timeOf(-1)}`;
}

const counted = (lines: readonly string[], noun: string): readonly string[] =>
  lines.length <= MOST_LINES
    ? lines
    : [...lines.slice(0, MOST_LINES), `and ${countOf(lines.length - MOST_LINES, noun)}`];

export const detailsOf = (call: Call, loop: Loop | undefined, wording: Wording): string[] => [
  ...readLines(call, wording),
  ...counted(
    changeLines(call, wording).map((line, at) => cited(line, otherPlace(call, call.writes[at]!, wording))),
    "more change",
  ),
  ...counted(outputLines(call, wording), "more output"),
  ...(loop === undefined ? [] : [loopLine(loop, wording)]),
];
