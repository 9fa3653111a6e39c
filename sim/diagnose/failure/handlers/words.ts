/**
 * The phrases for a recorded call's input and for each of its effects:
 *
 *     n2 receives Accept {ballot: 4} from n1, sent in step 2, 41ms earlier
 *     sends Accepted {ballot: 4} to n1
 *
 * The first is the text of the call's step. `details.ts` builds the lines under it.
 */
import { countOf, formatDuration } from "../../../text/units.ts";
import { isRestart, type Call, type HandlerEffect } from "./calls.ts";
import type { Lines } from "./lines.ts";
import type { Messages } from "./messages.ts";
import type { Slice } from "./slice.ts";
import type { Failure } from "./start.ts";
import { operationText, requestText, valueText } from "./values.ts";

/** What the phrases need to know beyond the call itself. */
export interface Wording extends Pick<Failure, "protocol" | "events"> {
  readonly slice: Slice;
  readonly messages: Messages;
  /** The position of each shown call among all steps. */
  readonly positions: ReadonlyMap<Call, number>;
  /** Unset for the debug log, which has too many calls to find their source lines. */
  readonly lines?: Lines;
  /** For each shown delivery, the timer that did nothing but send its message, and so has no step. */
  readonly timers?: ReadonlyMap<Call, Call>;
}

/** A failure's explanation sets every field, unlike the debug log. */
export type StoryWording = Required<Wording>;

const MAX_MESSAGE_LENGTH = 2_000;

/** By hook: how its input came about. Any other input was "sent". */
const ORIGIN_VERBS: { readonly [hook: string]: string } = {
  onTimer: "set",
  onSynced: "started",
  onPartEvent: "emitted",
};

/** The node, its input, and where that came from. */
export function inputText(call: Call, wording: Wording): string {
  const origin = originPhrases(call, wording);
  const node = call.part === undefined ? call.node : `${call.node} (${call.part})`;
  const text = `${node} ${inputPhrase(call, wording)}`;
  if (origin.length === 0) return text;

  return `${text}, ${ORIGIN_VERBS[call.hook] ?? "sent"} ${origin.join(", ")}`;
}

/** Any of `by its heartbeat timer`, `in step 2` and `41ms earlier`. */
function originPhrases(call: Call, { events, slice, messages, positions, timers, lines }: Wording): string[] {
  const phrases: string[] = [];

  const timer = timers?.get(call);
  if (timer) {
    const place = lines?.of(timer).main(slice.need(timer)).place;
    phrases.push(`by its ${timer.entry} timer${place === undefined ? "" : ` at ${place}`}`);
  }

  const origin = slice.originOf(call)?.call;
  const position = origin && positions.get(origin);
  if (position !== undefined) phrases.push(`in step ${position + 1}`);

  const event = events.at(call.event)!;
  const send = event.kind === "deliver" ? events.sendOf(event) : undefined;
  const delayNs = send === undefined ? 0 : event.time - send.time;
  if (delayNs > messages.lateNs) phrases.push(`${formatDuration(delayNs)} earlier`);
  return phrases;
}

/** The node and its input, without a message's fields. */
export function briefInputText(call: Call, wording: Wording): string {
  if (call.hook !== "onMessage") return `${call.node} ${inputPhrase(call, wording)}`;

  const [message, sender] = call.input;
  return `${call.node} receives ${message.type} from ${sender}`;
}

/** What follows the node's name, such as `fires its election timer`. */
export function inputPhrase(call: Call, { events }: Wording): string {
  const [input, sender] = call.input;
  const { cause, attempt } = events.at(call.event)!;
  const receives = events.at(cause)?.kind === "duplicate" ? "receives a duplicate of" : "receives";

  switch (call.hook) {
    case "onMessage":
      return `${receives} ${messageText(input)} from ${sender}`;
    case "onRequest":
    case "onCommand":
      return `${receives} ${requestText(input)}${attempt > 1 ? ` (attempt ${attempt})` : ""}`;
    case "onOperation":
      return `invokes ${operationText(input)}`;
    case "onTimer":
      return `fires its ${call.entry} timer${input ? ` for ${input}` : ""}`;
    case "onStart":
      return isRestart(call) ? "restarts" : "starts";
    case "onSynced":
      return `completes a disk sync${input == null ? "" : ` for ${valueText(input)}`}`;
    case "onDisconnect":
      return `loses its connection to ${input}`;
    case "onPartEvent":
      return `handles ${input.part}'s event ${withFields(input.event, input.fields ?? {})}`;
    case "onAnswer": {
      const { part, question, ...answer } = input;
      return `gets ${part}'s answer to its ${operationText(question)}: ${valueText(answer)}`;
    }
    default:
      return `gets the disk error ${valueText(input)}`;
  }
}

/** By the method of `ctx`: the phrase for its arguments. Other methods are not shown. */
const EFFECT_PHRASES: { readonly [method: string]: (...args: any[]) => string } = {
  send: (to, message) => `sends ${messageText(message)} to ${to}`,
  sendAs: (_, to, message) => `sends ${messageText(message)} to ${to}`,
  reply: (request, reply) => `answers ${requestText(request)} with ${replyText(reply)}`,
  complete: (operation, reply) =>
    `completes ${operation.f === undefined ? "an operation" : operationText(operation)} with ${replyText(reply)}`,
  invoke: (operation) => `invokes ${operationText(operation)}`,
  forward: (part) => `forwards the request to ${part}`,
  ask: (part, question) => `submits ${operationText(question)} to ${part}`,
  emit: (event, fields) => `emits ${withFields(event, fields)}`,
  persist: (options) => (options?.background ? "persists in the background" : "persists"),
  setTimer: (name, delay) => `sets its ${name} timer to ${delayText(delay)}`,
  cancelTimer: (name) => `cancels its ${name} timer`,
  "disk.append": (file, entry) => `appends ${valueText(entry)} to the file ${file}`,
  "disk.truncate": (file, length) => `truncates the file ${file} to ${countOf(length, "entry")}`,
  "disk.sync": () => "starts a disk sync",
};

export const hasPhrase = ({ method }: HandlerEffect): boolean => Object.hasOwn(EFFECT_PHRASES, method);

export const effectText = ({ method, args }: HandlerEffect): string => EFFECT_PHRASES[method]!(...args);

/** As `effectText`, but a reply that never left its node is not called an answer. */
export function outputText(call: Call, effect: HandlerEffect, { messages }: Wording): string {
  if (!messages.isHeld(call, effect)) return effectText(effect);

  const [request, reply] = effect.args;
  return `has not answered ${requestText(request)}: its reply (${replyText(reply)}) waits for the disk`;
}

/** Such as `ok: 7`, `failure (not found)` or `a redirect to n2`. */
export function replyText({ type, value, error, to, ...otherFields }: { readonly [field: string]: any }): string {
  if (type === "redirect") return to ? `a redirect to ${to}` : "a redirect";

  let text = "ok";
  if (type === "fail") text = `failure (${error})`;
  else if (type !== "ok") text = `unknown outcome (${error})`;
  if (value !== undefined) text += `: ${valueText(value)}`;
  return withFields(text, otherFields);
}

export const messageText = ({ type, ...fields }: { readonly type: string }): string => withFields(type, fields);

function withFields(name: string, fields: object = {}): string {
  return Object.keys(fields).length === 0 ? name : `${name} ${valueText(fields, "", MAX_MESSAGE_LENGTH)}`;
}

/** `50ms`, or `150ms..300ms` for a range whose ends differ. */
function delayText(delayNs: number | readonly number[]): string {
  const distinctEnds = new Set([delayNs].flat());
  return [...distinctEnds].map(formatDuration).join("..");
}
