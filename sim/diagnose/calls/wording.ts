/**
 * Describes a handler's call in words. It uses the protocol's own sentence if `sentences` has one, and otherwise
 * says what the call changed and sent: "n2 receives Vote from n1. It changes votes, and sends Append to n1 and n3."
 *
 * A call's `hook` and `entry` name the handler, as in `onMessage.Vote`. `input` has its arguments, and `effects` the
 * methods that it called on its context, such as `send`. `part` is set if it belongs to an embedded protocol.
 */
import { describeCall } from "../../explain/event.ts";
import { shorten } from "../../text/shorten.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { describeFields, formatValue, listOf } from "../../explain/value.ts";
import type { AnyProtocol, Handled, Reply, Request, Sentence, Sentences } from "../../protocol.ts";
import { insideOf } from "../../protocol/parts.ts";
import { changedFields, readable } from "./changes.ts";
import type { HandlerCall } from "./recorder.ts";

const MOST_NAMED = 3;
const LONGEST_FIELDS = 80;
/** The effects that another node, a client or the disk can observe. */
const OUTPUTS = ["send", "reply", "forward", "ask", "complete", "invoke", "disk.append", "disk.truncate"];

/** The arguments of each of a call's effects with this method. */
const argsOf = ({ effects }: HandlerCall, wanted: string) =>
  effects.filter(({ method }) => method === wanted).map(({ args }) => args);
const protocolOrPart = (protocol: AnyProtocol, part: string | undefined): AnyProtocol =>
  protocol.parts?.[part ?? ""] ?? protocol;

/**
 * Runs a protocol's own wording, and returns undefined if that throws. A variant inherits the wording of its base, but
 * may have changed the state or the messages that it expects.
 */
function tryDescribe<Result>(describe: () => Result): Result | undefined {
  try {
    return describe();
  } catch {
    return undefined;
  }
}

/** Whether a message grants or denies a request, if its protocol declares that. `name` includes the part. */
export function grantOf(protocol: AnyProtocol, name: string, message: unknown): boolean | undefined {
  return tryDescribe(() => protocolOrPart(protocol, insideOf(protocol.parts, name)?.part).sentences?.grants?.(message));
}

/** The full description: the call's sentence, then its events or declared consequences, and then its replies. */
export function sentenceOf(call: HandlerCall, protocol: AnyProtocol): string {
  if (call.thrown !== undefined) return `${openingOf(call)}, and crashes: ${call.name} threw ${call.thrown}.`;

  const code = protocolOrPart(protocol, call.part);
  const sentences: Sentences = call.isClient ? {} : (code.sentences ?? {});
  const step = handledOf(call);
  const declared = tryDescribe(() => ownSentence(sentences, step, call));
  const consequences = call.hook === "onStart" ? undefined : tryDescribe(() => sentences.consequences?.(step));
  // The events' generic descriptions are used only if the protocol describes neither the call nor its consequences.
  const events = declared || sentences.consequences ? [] : meaningsOf(call, code);

  const parts = [declared || plainSentence(call, step), ...events, ...(consequences || []), repliesOf(call)];
  const text = parts.filter(Boolean).join(" ");
  return call.part === undefined ? text : `In ${call.part}, ${text}`;
}

export const hasSentences = ({ isClient, part }: HandlerCall, protocol: AnyProtocol): boolean =>
  !isClient && protocolOrPart(protocol, part).sentences !== undefined;

/** The protocol's sentence for this handler, if it has one. */
export function ownSentence(sentences: Sentences, step: Handled, { hook, entry, input }: HandlerCall): Sentence {
  if (hook === "onMessage") return sentences.onMessage?.[entry]?.(step, input[0], input[1]);
  if (hook === "onTimer") return sentences.onTimer?.[entry]?.(step, input[0]);
  if (hook === "onRequest") return sentences.onRequest?.(step, input[0]);
  return hook === "onSynced" || hook === "onStart" ? sentences[hook]?.(step) : undefined;
}

/** The view of a call that a protocol's sentences are given. */
export function handledOf(call: HandlerCall): Handled {
  const { node, nodes, options, before, after, effects } = call;
  const sends = (type: string) => argsOf(call, "send").filter(([, message]) => message.type === type);
  return {
    self: node,
    nodes,
    options,
    before,
    after,
    reply: argsOf(call, "reply")[0]?.[1],
    isIgnored: !effects.some(({ method }) => OUTPUTS.includes(method)) && changedFields(before, after).length === 0,
    sent: (type) => sends(type)[0]?.[1],
    to: (type) => (sends(type).length === 0 ? "" : listOf([...new Set(sends(type).map(([to]) => to))])),
    emitted: (event) => argsOf(call, "emit").flatMap(([name, fields = {}]) => (name === event ? [fields] : [])),
    reached: (mark) => argsOf(call, "sometimes").some(([name]) => name === mark),
    list: listOf,
    count: countOf,
    show: (value) => formatValue(value ?? null),
  };
}

const callText = ({ f, key = "", value = null }: Request): string => describeCall(f, key, value);

function openingOf({ node, hook, entry, input: [first, second] }: HandlerCall): string {
  switch (hook) {
    case "onMessage":
      return `${node} receives ${entry} from ${second}`;
    case "onTimer":
      return `${node} handles its ${entry} timer`;
    case "onRequest":
    case "onCommand":
      return `${node} receives “${callText(first)}” from ${first.client}`;
    case "onOperation":
      return `${node} starts “${callText(first)}”`;
    case "onStart":
      return `${node} starts`;
    case "onSynced":
      return `${node} completes a disk sync`;
    case "onDisconnect":
      return `${node} loses its connection to ${first}`;
    case "onPartEvent":
      return `${node} handles the event ${first.event} of ${first.part}`;
    case "onAnswer":
      return `${node} receives an answer from ${first.part}`;
    default:
      return `${node} handles a disk error`;
  }
}

/** For a handler without a sentence: its input, the fields that it changed, and its outputs. */
function plainSentence(call: HandlerCall, step: Handled): string {
  if (step.isIgnored) return `${openingOf(call)}. Its state does not change.`;

  const fields = changedFields(call.before, call.after);
  const types = new Set(argsOf(call, "send").map(([, { type }]) => type));
  const otherOutputs = call.effects.filter(
    ({ method }) => OUTPUTS.includes(method) && !["send", "reply"].includes(method),
  );

  const actions: string[] = [];
  const hasManyFields = fields.length > MOST_NAMED + 1;
  // A long list of internal fields says less than what the handler sent.
  const omitsFields = hasManyFields && types.size + otherOutputs.length > 0;
  if (fields.length > 0 && !omitsFields) {
    const named = hasManyFields
      ? [...fields.slice(0, MOST_NAMED), `${fields.length - MOST_NAMED} more fields`]
      : fields;
    actions.push(`changes ${listOf(named)}`);
  }
  for (const type of types) actions.push(`sends ${type} to ${step.to(type)}`);
  const outputTexts = new Set(otherOutputs.map(({ method, args }) => EFFECTS[method]!(...args)));
  actions.push(...[...outputTexts].slice(0, MOST_NAMED));

  const last = actions.pop();
  if (last === undefined) return `${openingOf(call)}.`;
  return `${openingOf(call)}. It ${actions.length === 0 ? "" : `${actions.join(", ")}, and `}${last}.`;
}

/** A protocol without sentences still says what its events mean, such as "A broker truncates its log." */
function meaningsOf(call: HandlerCall, { events = {} }: AnyProtocol): string[] {
  const emitted = new Map(argsOf(call, "emit").map(([name, fields]) => [name, fields]));
  return [...emitted].slice(0, MOST_NAMED - 1).map(([name, fields]) => {
    const description = Object.hasOwn(events, name) ? events[name]! : "";
    // Its first sentence, without the full stop.
    const meaning = /^.*?(?=\.(\s|$))/.exec(description)?.[0];
    const values = shorten(describeFields(readable(fields), [], ", "), LONGEST_FIELDS);
    return `${meaning ?? `It emits ${name}`}${values === "" ? "" : ` (${values})`}.`;
  });
}

function repliesOf(call: HandlerCall): Sentence {
  const replies = argsOf(call, "reply");
  if (replies.length > MOST_NAMED) return `It replies to ${replies.length} requests.`;
  return replies.length > 0 && `It ${listOf(replies.map(([request, reply]) => replyText(request, reply)))}.`;
}

function replyText({ client, f }: Request, reply: Reply): string {
  if (reply.type === "redirect") return `redirects ${client} to ${reply.to ?? "another node"}`;
  if (reply.type === "fail") return `fails ${client}'s ${f} (${reply.error})`;
  return reply.value === undefined
    ? `acknowledges ${client}'s ${f}`
    : `returns ${formatValue(reply.value)} to ${client}`;
}

const EFFECTS: { readonly [method: string]: (...args: any[]) => string } = {
  reply: replyText,
  forward: (part) => `forwards the request to ${part}`,
  ask: (part, { f }) => `submits ${f} to ${part}`,
  invoke: () => "starts an operation",
  complete: ({ f = "operation" }, { type }) => `completes its ${f} (${type})`,
  persist: () => "persists its durable state",
  setTimer: (name, after) => `sets the ${name} timer to ${[...new Set([after].flat())].map(formatDuration).join("..")}`,
  cancelTimer: (name) => `cancels the ${name} timer`,
  emit: (event, fields) => `emits ${event} ${describeFields(readable(fields), [], ", ")}`.trim(),
  "disk.append": (file) => `appends to the file ${file}`,
  "disk.truncate": (file) => `truncates the file ${file}`,
  "disk.sync": () => "starts a disk sync",
};

/** Describes each of a call's effects, in order. Equal messages are listed once, with all their receivers. */
export function effectTexts(call: HandlerCall, protocol: AnyProtocol): string[] {
  const { words, sometimes } = protocolOrPart(protocol, call.part);
  const receivers = new Map<string, string[]>();
  for (const { method, args } of call.effects) {
    const [first, message] = args;
    if (method === "send") {
      const fields = (): string => `${message.type} ${describeFields(readable(message), ["type"])}`.trim();
      const text = `sends “${tryDescribe(() => words?.[message.type]?.(message)) ?? fields()}”`;
      receivers.set(text, [...(receivers.get(text) ?? []), first]);
    } else if (method === "sometimes") receivers.set(`marks “${sometimes?.[first] ?? first}”`, []);
    else if (Object.hasOwn(EFFECTS, method)) receivers.set(EFFECTS[method]!(...args), []);
  }
  return [...receivers].map(([text, to]) => (to.length === 0 ? text : `${text} to ${listOf(to)}`));
}
