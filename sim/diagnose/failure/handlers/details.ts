/**
 * The lines under a call's step: what it read, each write, each output, and the loop that it stands for.
 *
 *     read promised = 3
 *     accepted[k1].ballot: 5 → 4
 *     sends Accepted {ballot: 4} to n1 [paxos.ts:74]
 *     persists; sets its retry timer to 50ms
 *
 * A write or an output cites its source line only if that differs from the step's own.
 */
import { lossText } from "../../../explain/event.ts";
import { listOf } from "../../../explain/value.ts";
import { formatInstant } from "../../../text/times.ts";
import { countOf, formatCount } from "../../../text/units.ts";
import { codeOf, isLost, isRestart, type Call, type HandlerEffect } from "./calls.ts";
import { tokensOf } from "./tokens.ts";
import type { Loop } from "./loops.ts";
import { renamed } from "./shown.ts";
import type { Slice } from "./slice.ts";
import { changeText, entryText, narrowed } from "./values.ts";
import { type Write } from "./writes.ts";
import { contains, pathOf, type Entry } from "./entries.ts";
import { equal } from "../../../protocol.ts";
import { effectText, hasPhrase, messageText, outputText, type Wording } from "./words.ts";

/** Further writes or outputs of one call are counted. */
const MAX_LINES = 30;
/** A call that changes its state and reads more fields shows only the scalars, and the entries that decided it. */
const FEW_READS = 6;
const SHORT_MESSAGE_LENGTH = 160;
/** These have no values to show, so they share one line. */
const BRIEF_METHODS = ["persist", "setTimer", "cancelTimer", "disk.sync"];

export function detailsOf(call: Call, loop: Loop | undefined, wording: Wording): string[] {
  return [
    ...readLines(call, wording),
    ...truncated(writeLines(call, wording), "more change"),
    ...truncated(outputLines(call, wording), "more output"),
    ...(loop === undefined ? [] : [loopLine(loop, wording)]),
  ];
}

function truncated(lines: readonly string[], noun: string): readonly string[] {
  if (lines.length <= MAX_LINES) return lines;
  return [...lines.slice(0, MAX_LINES), `and ${countOf(lines.length - MAX_LINES, noun)}`];
}

/** At most one line. It also says if the call changed nothing. */
function readLines(call: Call, { slice, events, protocol }: Wording): string[] {
  if (isRestart(call)) return [];

  const textOf = (entry: Entry): string => entryText(call.before, entry, renamed(protocol, call, entry));
  const values = [...new Set(entriesRead(call, slice).map(textOf))];
  const readsSkewedClock = call.readsClock && call.now !== events.at(call.event)!.time;
  if (readsSkewedClock) values.push(`its clock = ${formatInstant(call.now)}`);

  const phrases: string[] = [];
  if (call.writes.length === 0) phrases.push("no change");
  if (values.length > 0) phrases.push(`read ${values.join(", ")}`);
  return phrases.length === 0 ? [] : [phrases.join("; ")];
}

/** Without the entries that the call wrote, whose old values the lines of its writes show. */
function entriesRead(call: Call, slice: Slice): Entry[] {
  const { before, writes, reads } = call;
  const showsEveryField = writes.length === 0 || reads.size <= FEW_READS;
  const tokens = tokensOf(call);
  const ofUnchangedFields = [...reads]
    .filter((field) => showsEveryField || typeof before[field] !== "object")
    .filter((field) => !writes.some((write) => write.field === field))
    .flatMap((field) => narrowed(before, { field, segments: [] }, tokens));

  const isWritten = (entry: Entry): boolean => writes.some((write) => contains(entry, write) || contains(write, entry));
  const deciding = slice.need(call).deciding.filter((entry) => !isWritten(entry));

  const entries = [...ofUnchangedFields, ...deciding];
  const isInsideAnother = (entry: Entry): boolean =>
    entries.some((outer) => pathOf(outer) !== pathOf(entry) && contains(outer, entry));
  return entries.filter((entry) => !isInsideAnother(entry));
}

function writeLines(call: Call, wording: Wording): string[] {
  const { durable = [] } = codeOf(wording.protocol, call);
  return call.writes.map((write) => {
    let text = changeText(renamed(wording.protocol, call, write));
    if (isLost(write, call)) text += durable.includes(write.field) ? " (lost: not on disk)" : " (lost: volatile)";
    return withPlace(text, placeUnlessOfStep(call, write, wording));
  });
}

interface OutputLine {
  readonly place: string | undefined;
  /** For a message: each receiver, with a note if it did not arrive. */
  readonly receivers: string[];
}

/** Outputs with the same text share a line, such as one message to several nodes. */
function outputLines(call: Call, wording: Wording): string[] {
  if (call.thrown !== undefined) return [`throws ${call.thrown}`];

  const linesByText = new Map<string, OutputLine>();
  const briefPhrases = new Set<string>();
  for (const effect of call.effects.filter(hasPhrase)) {
    if (BRIEF_METHODS.includes(effect.method)) {
      briefPhrases.add(effectText(effect));
      continue;
    }

    const { text, receiver } = describeOutput(call, effect, wording);
    if (!linesByText.has(text)) {
      linesByText.set(text, { place: placeUnlessOfStep(call, effect, wording), receivers: [] });
    }
    if (receiver !== undefined) linesByText.get(text)!.receivers.push(receiver);
  }

  const lines = [...linesByText].map(([text, { place, receivers }]) =>
    withPlace(receivers.length === 0 ? text : `${text} to ${listOf(receivers)}`, place),
  );
  if (briefPhrases.size > 0) lines.push([...briefPhrases].join("; "));
  return lines;
}

/** The text of a `send` lacks its receiver, which is returned apart. */
function describeOutput(call: Call, effect: HandlerEffect, wording: Wording): { text: string; receiver?: string } {
  const { method, args } = effect;
  if (method !== "send" && method !== "reply") return { text: outputText(call, effect, wording) };

  const { send, end } = wording.messages.fateOf(call, effect);
  const loss = end?.kind === "drop" ? ` (${lossText(end.reason)})` : "";
  if (method === "reply") return { text: outputText(call, effect, wording) + loss };

  const [receiver, message] = args;
  const note = send && !end ? " (still in flight)" : loss;
  return { text: `sends ${sentMessageText(message, call, wording)}`, receiver: `${receiver}${note}` };
}

/** The fields of a long message are printed only in the step where it arrives. */
function sentMessageText(message: { readonly type: string }, sender: Call, { positions }: Wording): string {
  const text = messageText(message);
  if (text.length <= SHORT_MESSAGE_LENGTH) return text;

  for (const [call, position] of positions) {
    const receivesIt = call.index > sender.index && equal(call.input[0], message);
    if (receivesIt) return `${message.type} (fields in step ${position + 1})`;
  }
  return text;
}

function loopLine({ turns, isExact }: Loop, { events }: Wording): string {
  const timeOf = ({ event }: Call): string => formatInstant(events.at(event)!.time);
  const count = formatCount(turns.length);
  const repetition = isExact ? `happens ${count} times` : `one of ${count} similar calls`;
  return `${repetition} from ${timeOf(turns[0]!)} to ${timeOf(turns.at(-1)!)}`;
}

function placeUnlessOfStep(call: Call, made: Write | HandlerEffect, { lines, slice }: Wording): string | undefined {
  if (lines === undefined) return undefined;

  const place = lines.of(call).placeOf(made);
  const placeOfStep = lines.of(call).main(slice.need(call)).place;
  return place === placeOfStep ? undefined : place;
}

const withPlace = (text: string, place: string | undefined): string =>
  place === undefined ? text : `${text} [${place}]`;
