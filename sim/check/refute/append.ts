/** Why a get of appended texts cannot be explained, where a sentence can say it. */
import type { Operation } from "../history.ts";
import type { Refutation } from "../models/model.ts";
import { type Words, shown } from "../words.ts";
import { say } from "../sentence.ts";

/** What was written once, and where it stands in what was returned. */
interface Standing {
  readonly write: Operation;
  readonly at: number;
}

interface StandingText extends Standing {
  readonly text: string;
}

export function refuteAppend(until: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  if (culprit.f !== "get") return undefined;
  const returned = culprit.output as string;
  const writes = until.filter(({ f }) => f !== "get");
  const standing = standingIn(returned, writes);
  const found = outOfNowhere(returned, writes, culprit, words) ?? twice(returned, standing) ?? lacks(returned, writes, culprit, words) ?? turnsRound(apartFrom(standing), words);
  if (found !== undefined) return { detail: say`${words.did(culprit)}, ${found.detail}`, operations: [...found.operations, culprit] };
  return writes.some(({ f }) => f === "put") ? undefined : leavesOff(until, culprit, words);
}

function standingIn(returned: string, writes: readonly Operation[]): StandingText[] {
  const times = new Map<unknown, number>();
  for (const { input } of writes) times.set(input, (times.get(input) ?? 0) + 1);
  return writes.flatMap((write) => {
    const text = write.input as string;
    const at = text === "" || times.get(text) !== 1 ? -1 : returned.indexOf(text);
    return at < 0 ? [] : [{ write, text, at }];
  });
}

/** Those that share no letter with another: of `b` and `ba` in `ba` nobody knows which was written there. */
function apartFrom(standing: readonly StandingText[]): StandingText[] {
  const inOrder = standing.toSorted((a, b) => a.at - b.at);
  let end = 0;
  return inOrder.filter(({ at, text }, position) => {
    const isApart = at >= end && (inOrder[position + 1]?.at ?? Infinity) >= at + text.length;
    end = Math.max(end, at + text.length);
    return isApart;
  });
}

/** A part of it is in no text that was written; or only in one that was put, and so can have nothing before it. */
function outOfNowhere(returned: string, writes: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  const isKnown = new Uint8Array(returned.length);
  for (const text of new Set(writes.filter(({ f }) => f === "append").map(({ input }) => input as string))) {
    for (let at = returned.indexOf(text); at >= 0 && text !== ""; at = returned.indexOf(text, at + 1)) isKnown.fill(1, at, at + text.length);
  }
  const puts = writes.filter(({ f }) => f === "put");
  for (const { input } of puts) if (returned.startsWith(input as string)) isKnown.fill(1, 0, (input as string).length);
  const from = isKnown.indexOf(0);
  if (from < 0) return undefined;
  const to = isKnown.indexOf(1, from);
  const strange = returned.slice(from, to < 0 ? undefined : to);
  const putting = puts.filter(({ input }) => (input as string).includes(strange));
  const when = words.whenWritten(culprit, ({ input }) => input !== "" && strange.includes(input as string));
  const why = putting.length === 0 ? say`, which ${when}` : " after the start, although that value was only put and never appended";
  return { detail: say`with ${shown(strange)}${why}`, operations: putting };
}

/** What was written once, as by a client that asked again, stands there twice; not as a part of other texts. */
function twice(returned: string, standing: readonly StandingText[]): Refutation | undefined {
  const again = standing.find(({ text, at }) => returned.includes(text, at + text.length) && !standing.some((other) => other.text !== text && (other.text.includes(text) || text.includes(other.text))));
  return again && { detail: `with ${shown(again.text)} twice, although it was written only once`, operations: [again.write] };
}

/**
 * A text that had been written before the get began is not there, and no put can have taken it away: those with which it
 * begins had completed before that was written.
 */
function lacks(returned: string, writes: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  const begins = writes.filter(({ f, input }) => f === "put" && returned.startsWith(input as string));
  const latest = begins.reduce((last, put) => Math.max(last, put.returned), -1);
  const lost = writes.find((write) => write.invoked > latest && write.returned < culprit.invoked && !returned.includes(write.input as string));
  if (lost === undefined) return undefined;
  const since = begins.length === 0 ? "" : `, after the put of ${shown(begins[0]!.input)} that the result starts with`;
  return { detail: say`without ${shown(lost.input)}, although ${words.hadDone(lost)}${since}`, operations: [...begins, lost] };
}

/** Two of them are in the other order than they were written in. */
export function turnsRound(standing: readonly Standing[], words: Words): Refutation | undefined {
  let earliest: Operation | undefined;
  for (const { write } of standing.toSorted((a, b) => b.at - a.at)) {
    if (earliest !== undefined && earliest.returned < write.invoked) {
      return { detail: say`with ${shown(write.input)} before ${shown(earliest.input)}, although ${words.hadDone(earliest)}, before ${shown(write.input)} was written`, operations: [earliest, write] };
    }
    if (earliest === undefined || write.returned < earliest.returned) earliest = write;
  }
  return undefined;
}

/** What was returned does not continue what had been returned before the get began. */
function leavesOff(until: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  const returned = culprit.output as string;
  const other = until.find(({ f, outcome, output, returned: end }) => f === "get" && outcome === "ok" && end < culprit.invoked && !returned.startsWith(output as string));
  if (other === undefined) return undefined;
  return { detail: say`${words.did(culprit)}, which does not extend an earlier result: ${words.hadDone(other)}`, operations: [other, culprit] };
}
