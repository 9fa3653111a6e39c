/**
 * A call in one line: its node, its input, and what it changed and answered.
 *
 *     n2 gets n1's Accept {n: 34} → na 34 (was 40), va n5    paxos.ts:31
 *
 * The first change and the responses get their room before the message's fields do. What does not fit is left to the
 * steps of `explain`.
 */
import { groupBy } from "../../../data/group-by.ts";
import { ROW_ROOM, VIOLATION_MARK, withoutFile } from "../../../explain/steps/rows.ts";
import { listOf } from "../../../explain/value.ts";
import { shorten } from "../../../text/shorten.ts";
import { formatInstant } from "../../../text/times.ts";
import { effectsOf, isLost, outputsOf, type Call, type HandlerEffect } from "../handlers/calls.ts";
import { renamed, withPart } from "../handlers/shown.ts";
import { answeredBy } from "../handlers/start.ts";
import { requestText } from "../handlers/values.ts";
import { effectText, inputPhrase, replyText, type StoryWording } from "../handlers/words.ts";
import { changesOf, FEW_CHANGES, type RowChange } from "./changes.ts";
import { isDivergence, type Findings, type Focus } from "./focus.ts";
import type { Times } from "./times.ts";
import { briefText, changeText, SHORT_VALUE } from "./values.ts";

/** A message has all its fields or none, and has them only if they are this short. */
const SHORT_FIELDS = 24;
const LONGEST_INPUT = 48;
/** A longer input is shortened, so that the changes and responses keep this much room. */
const LEAST_OUTCOME = 26;

export interface CallLine {
  /** What follows the node's name: `'s election timer fires`, or ` gets n1's Commit {id: 1}`. */
  readonly input: string;
  /** The same for several nodes. */
  readonly pluralInput: string;
  readonly outcome: string;
  /** Only ever a line of the user's own source. */
  readonly place: string | undefined;
  /** Whether `input` leaves out the fields of a message. */
  readonly omitsFields: boolean;
  /** The most important change, if `outcome` has only a part of it. */
  readonly shortenedChange: RowChange | undefined;
  /** Whether `outcome` has neither a change nor a response. */
  readonly isIdle: boolean;
}

export function lineOf(call: Call, findings: Findings, focus: Focus, wording: StoryWording): CallLine {
  const timerMessages = timerMessagesOf(call, findings, focus, wording);
  const changes = timerMessages.length > 0 ? [] : changesOf(call, findings, focus);
  const attempts = findings.stall && focus.central.has(call) ? attemptsOf(call) : timersSet(call, findings, focus);
  const origin = findings.origins.find((found) => found.call === call);
  const responses = [...timerMessages, ...responsesOf(call, findings, focus, wording), ...attempts];
  const isBare = changes.length + responses.length === 0 && !origin?.effects.length;
  const outputs = [...(isBare ? [idleText(call, findings, wording)] : responses), ...(origin?.phrases ?? [])];
  const isIdle = changes.length + responses.length === timerMessages.length;
  const place = placeOf(call, changes, findings, wording);
  const mark = call === focus.violating ? VIOLATION_MARK : "";
  const roomBeside = (input: string, cited = place): number =>
    ROW_ROOM - (mark + call.node + input).length - (cited ? cited.length + 2 : 0);

  const fields = fieldsText(call, findings);
  const essential = [...changes.slice(0, FEW_CHANGES).map(({ text }) => text(Infinity)), ...outputs].join(", ");
  const withFields = inputText(call, "gets", fields, wording);
  const omitsFields = fields !== "" && (fields.length > SHORT_FIELDS || roomBeside(withFields) < essential.length);

  // The name of the source file gives way before the input and the essential changes do.
  const wholeInput = omitsFields ? inputText(call, "gets", "", wording) : withFields;
  const cited = roomBeside(wholeInput) < essential.length ? place && withoutFile(place) : place;
  const longestInput = roomBeside("", cited) - Math.min(LEAST_OUTCOME, essential.length);
  const inputWith = (verb: string): string =>
    shorten(inputText(call, verb, omitsFields ? "" : fields, wording), longestInput);

  const input = inputWith("gets");
  const outcome = outcomeText(changes, outputs, roomBeside(input, cited));
  const shortenedChange = changes.slice(0, 1).find(({ text }) => !outcome.startsWith(text(Infinity)));
  return { input, pluralInput: inputWith("get"), outcome, place, omitsFields, shortenedChange, isIdle };
}

/** The first change is shortened to fit. A later one is left out instead, unless it is a checked list. */
function outcomeText([first, ...others]: readonly RowChange[], outputs: readonly string[], room: number): string {
  if (first === undefined) return shorten(outputs.join(", "), room);

  const ending = outputs.length === 0 ? "" : `, ${shorten(outputs.join(", "), Math.floor(room / 2))}`;
  const roomForChanges = room - ending.length;
  const texts = [shorten(first.text(roomForChanges), roomForChanges)];
  for (const change of others) {
    const text = change.text(change.isCheckedList ? roomForChanges - [...texts, ""].join(", ").length : Infinity);
    if (!texts.includes(text) && [...texts, text].join(", ").length <= roomForChanges) texts.push(text);
  }
  return texts.join(", ") + ending;
}

/** The line that shrinks a list, or else that of the most important change or of the needed output. */
function placeOf(call: Call, changes: readonly RowChange[], { slice }: Findings, { lines }: StoryWording) {
  // An exception's text has its line.
  if (call.thrown !== undefined) return undefined;

  const writes = changes.map(({ write }) => write);
  // No line lost what a crash took.
  if (writes[0] !== undefined && isLost(writes[0], call)) return undefined;

  const shrinking = writes.filter(({ direction }) => direction === "shortens");
  const neededOutputs = slice.needs.get(call)?.effects ?? [];
  return lines.of(call).userPlaceOf([...shrinking, ...writes, ...neededOutputs, ...outputsOf(call)]);
}

/** Its responses to the failure's operations, all those of a deciding call, and the events that the check saw. */
function responsesOf(
  call: Call,
  { deciders, failure, times }: Findings,
  focus: Focus,
  { messages }: StoryWording,
): string[] {
  const seen = deciders.find((decider) => decider.call === call)?.outputs ?? [];
  const isOfFailure = (effect: HandlerEffect): boolean =>
    !isDivergence(failure) && answeredBy({ effects: [effect] }).some((id) => failure.operations.includes(id));
  // What parts exchange inside a node shows again in the changes that it causes.
  const isDecidingReply = ({ method, args }: HandlerEffect): boolean =>
    method === "reply" && focus.central.has(call) && args[0].client !== call.node;
  const changesChecked = call.writes.some((write) => focus.checked.has(write));

  const texts = new Set<string>();
  for (const effect of outputsOf(call).filter(
    (made) => seen.includes(made) || isOfFailure(made) || isDecidingReply(made),
  )) {
    const { method, args } = effect;
    if (method === "emit" && !changesChecked) texts.add(`emits ${args[0]}`);
    if (method === "complete") texts.add(`returns ${resultText(args[1], times)}`);
    if (method !== "reply") continue;

    const client = call.hook === "onRequest" && args[0].client === call.input[0].client ? "" : ` ${args[0].client}`;
    texts.add(
      messages.isHeld(call, effect) ? "its reply waits for the disk" : `answers${client} ${resultText(args[1], times)}`,
    );
  }
  if (call.thrown !== undefined) texts.add(`throws ${call.thrown}`);
  return [...texts];
}

/**
 * Replicas diverge because of what was sent, or did not arrive. So a timer that changed none of their data shows its
 * messages, which say more than its bookkeeping does, such as the number of a gossip round.
 */
function timerMessagesOf(call: Call, { failure }: Findings, { checked }: Focus, { messages }: StoryWording): string[] {
  const changesData = call.writes.some((write) => checked.has(write));
  if (!isDivergence(failure) || call.hook !== "onTimer" || changesData) return [];

  const sends = outputsOf(call).filter(({ method }) => method === "send");
  const receiverText = (send: HandlerEffect): string => {
    const [receiver] = send.args;
    return messages.fateOf(call, send).end?.kind === "drop" ? `${receiver} (dropped)` : receiver;
  };
  const sendsByType = groupBy(sends, ({ args: [, message] }) => message.type);
  return [...sendsByType].map(([type, ofType]) => `sends ${type} to ${listOf(ofType.map(receiverText))}`);
}

/** A stall goes on by what each call sends, and by the timers that it keeps from firing. */
function attemptsOf(call: Call): string[] {
  const types = new Set(effectsOf(call, "send").map(([, message]) => message.type));
  const timers = new Set(effectsOf(call, "setTimer").map(([name]) => name));
  if (call.hook === "onTimer") timers.delete(call.entry);

  const sends = types.size === 0 ? [] : [`sends ${listOf([...types])}`];
  return [...sends, ...[...timers].map((name) => `sets ${name} timer`)];
}

/** A timer that decided the check depends on when it was set, as a value depends on its write. */
function timersSet(call: Call, { slice, stall }: Findings, { central }: Focus): string[] {
  if (stall !== undefined) return [];

  const timers = [...central].filter(
    (timer) => timer.hook === "onTimer" && timer.name !== call.name && slice.originOf(timer)?.call === call,
  );
  return [...new Set(timers.map(({ entry }) => `sets ${entry} timer`))];
}

function resultText({ type, value, error, to }: { readonly [field: string]: unknown }, times: Times): string {
  return type === "ok" && value !== undefined
    ? briefText(value, "", SHORT_VALUE, times)
    : replyText({ type, error, to });
}

/** For a call that shows neither a change nor a response: whatever else it did. */
function idleText(call: Call, { times }: Findings, { protocol }: StoryWording): string {
  const outputs = outputsOf(call);
  const sent = new Set(outputs.filter(({ method }) => method === "send").map(({ args }) => args[1].type));
  if (sent.size > 0) return `sends ${[...sent].join(", ")}`;

  const [write] = call.writes;
  if (write !== undefined) return changeText(renamed(protocol, call, write), LONGEST_INPUT, times);
  return outputs[0] === undefined ? "no change" : effectText(outputs[0]);
}

/** Empty unless the input is a message with fields. */
function fieldsText({ hook, input }: Call, { times }: Findings): string {
  if (hook !== "onMessage") return "";
  const { type: _, ...fields } = input[0];
  return Object.keys(fields).length === 0 ? "" : ` ${briefText(fields, "", Infinity, times)}`;
}

function inputText(call: Call, verb: string, fields: string, wording: StoryWording): string {
  const [input, sender] = call.input;
  const { time, attempt } = wording.events.at(call.event)!;
  const readsSkewedClock = call.readsClock && call.now !== 0 && call.now !== time;
  const clock = readsSkewedClock ? ` (its clock: ${formatInstant(call.now)})` : "";

  switch (call.hook) {
    case "onTimer":
      return `'s ${withPart(call, call.entry)} timer fires${input ? ` for ${input}` : ""}${clock}`;
    case "onMessage":
      return ` ${verb} ${sender}'s ${input.type}${fields}${arrivalText(call, wording)}${clock}`;
    case "onRequest":
    case "onCommand":
      return ` gets ${shorten(requestText(input), LONGEST_INPUT)}${attempt > 1 ? ` (attempt ${attempt})` : ""}${clock}`;
    default:
      return ` ${shorten(inputPhrase(call, wording), LONGEST_INPUT)}`;
  }
}

function arrivalText(call: Call, { messages }: StoryWording): string {
  const { sentNs, isLate, isDuplicate, overtakes, overtakenBy } = messages.arrivalOf(call);
  if (isDuplicate) return " again";
  if (isLate || overtakenBy) return ` (sent at ${formatInstant(sentNs)})`;
  return overtakes ? " out of order" : "";
}
