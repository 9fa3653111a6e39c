/** Why what was seen of a log cannot be so, where a sentence can say it. */
import type { Operation } from "../history.ts";
import type { Refutation } from "../models/model.ts";
import { same } from "../models/plain.ts";
import { turnsRound } from "./append.ts";
import { count, shown, type Words } from "../words.ts";
import { isWhole, jsonText } from "../whole.ts";
import { say } from "../sentence.ts";

/** An entry that nobody appended, one that is missing where as many had been, or one in the place of another. */
export function refuteLog(until: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  const { f, input, output } = culprit;
  if (f === "append") return elsewhere(until, culprit, words);
  const appends = until.filter((operation) => operation.f === "append");
  const certain = appends.filter(({ returned }) => returned < culprit.invoked);
  const isOne = f === "read" && input !== null;
  const seen = f === "length" ? [] : isOne ? (output === null ? [] : [output]) : (output as readonly unknown[]);
  const strange = seen.find((entry) => !appends.some((append) => same(append.input, entry)));
  if (strange !== undefined) return { detail: say`${words.did(culprit)}${isOne ? "" : `, including ${shown(strange)}`}, which was never appended`, operations: [culprit] };
  const [least, most] = isOne ? (output === null ? [0, input as number] : [Number(input) + 1, Infinity]) : f === "length" ? [output as number, output as number] : [seen.length, seen.length];
  if (certain.length > most) return { detail: say`${words.did(culprit)}, although ${count(certain.length, "append")} had completed before it began`, operations: [...certain, culprit] };
  if (appends.length < least) return { detail: say`${words.did(culprit)}, although at most ${count(appends.length, "entry", "entries")} had been appended by then`, operations: [...appends, culprit] };
  return elsewhere(until, culprit, words) ?? turned(appends, culprit, words);
}

/** Entries by their offsets, as far as an operation tells of them. */
function entriesIn({ f, input, output, outcome }: Operation): readonly (readonly [offset: number, entry: unknown])[] {
  if (outcome !== "ok" || output === null || f === "length") return [];
  if (f === "append") return isWhole(output) && output !== input ? [[output as number, input]] : [];
  return input === null ? (output as readonly unknown[]).map((entry, offset) => [offset, entry]) : [[input as number, output]];
}

/** Another had found, or put, something else at an offset. */
function elsewhere(until: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  const told = new Map(entriesIn(culprit));
  for (const other of until) {
    if (other.returned >= culprit.returned) continue;
    const entry = entriesIn(other).find(([offset, one]) => told.has(offset) && !same(told.get(offset), one));
    if (entry !== undefined) return { detail: say`${words.did(culprit)}, although entry ${entry[0]} was ${shown(entry[1])}: ${words.hadDone(other)}`, operations: [other, culprit] };
  }
  return undefined;
}

/** Two entries are in the other order than they were appended in. */
function turned(appends: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  // Of what was appended twice nobody knows which is which.
  const writes = new Map<string, Operation | undefined>();
  for (const append of appends) writes.set(jsonText(append.input), writes.has(jsonText(append.input)) ? undefined : append);
  const standing = entriesIn(culprit).flatMap(([at, entry]) => {
    const write = writes.get(jsonText(entry));
    return write === undefined ? [] : [{ write, at }];
  });
  const found = turnsRound(standing, words);
  return found && { detail: say`${words.did(culprit)}, ${found.detail}`, operations: [...found.operations, culprit] };
}
