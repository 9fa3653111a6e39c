/** The one path in which two versions of a call differ. */
import { equal, Log, SortedMap } from "../../../protocol.ts";
import type { Repeated } from "../../calls/repeat.ts";
import { outputsOf, type HandlerEffect } from "./calls.ts";
import type { Need } from "./slice.ts";
import { briefText } from "../rows/values.ts";
import { valueText } from "./values.ts";
import { effectText } from "./words.ts";
import { writesBetween } from "./writes.ts";
import { contains, isTable, nameOf, pathOf, type Entry } from "./entries.ts";

/** What the failing code does, and what the other version does instead. One of them may do nothing. */
export interface Contrast {
  readonly own: string | undefined;
  readonly other: string | undefined;
}

const SHORT_LIST = 24;
/** For a path and its value, so that a suspect's sentence fits on one line. */
const LONGEST_ENTRY = 56;

/** Descends to the first entry that differs. Returns `path = value` for each side. */
function firstDifference(path: string, name: string, one: unknown, other: unknown): string[] {
  const sides: any[] = [one, other].map((value) => (value instanceof SortedMap ? value.toJSON() : value));
  const isList = sides.every((value): boolean => Array.isArray(value) || value instanceof Log);
  if (isList && sides.some((value) => valueText(value).length > SHORT_LIST)) {
    for (let at = Math.max(...sides.map(({ base = 0 }) => base)); sides.some(({ length }) => at < length); at += 1)
      if (!equal(sides[0].at(at), sides[1].at(at)))
        return firstDifference(`${path}[${at}]`, name, sides[0].at(at), sides[1].at(at));
  }
  const keys = sides.every(isTable) ? Object.keys({ ...sides[0], ...sides[1] }) : [];
  const key = keys.find((field) => !equal(sides[0][field], sides[1][field]));
  if (key !== undefined)
    return firstDifference(path === "" ? key : `${path}.${key}`, key, sides[0][key], sides[1][key]);
  const room = Math.max(SHORT_LIST, LONGEST_ENTRY - path.length);
  return sides.map((value) => `${path} = ${briefText(value, name, room, new Set())}`);
}

const isSame = (one: HandlerEffect, other: HandlerEffect): boolean =>
  one.method === other.method && equal(one.args, other.args);

const onlyIn = (one: Repeated, other: Repeated): HandlerEffect[] =>
  outputsOf(one).filter((effect) => !other.effects.some((made) => isSame(effect, made)));

const outputText = (effect: HandlerEffect): string =>
  effect.method === "send" ? `sends ${effect.args[1].type} to ${effect.args[0]}` : effectText(effect);

function outputContrast(own: HandlerEffect, others: readonly HandlerEffect[]): Contrast {
  const alike = others.filter(({ method, args }) => method === own.method && equal(args[0], own.args[0]));
  const twin = alike.find(({ method, args }) => method === "send" && args[1].type === own.args[1].type);
  if (twin === undefined) return { own: outputText(own), other: alike[0] && outputText(alike[0]) };
  const [sent, correct] = firstDifference("", "", own.args[1], twin.args[1]);
  return { own: `${outputText(own)} with ${sent}`, other: `sends ${correct}` };
}

/** Prefers what the failure needs. Timers are not compared, because another delay only shifts the run. */
export function contrastOf(
  one: Repeated,
  other: Repeated,
  need?: Need,
  keys: readonly string[] = [],
  named = (entry: Entry): Entry => entry,
): Contrast | undefined {
  const entries = writesBetween(other.after, one.after, new Set(keys));
  const outputs = onlyIn(one, other);
  const missing = onlyIn(other, one);
  const neededEntry = entries.find((entry) =>
    [...(need?.writes ?? [])].some((write) => contains(write, entry) || contains(entry, write)),
  );
  const neededOutput = outputs.find(
    (effect) => effect.method === "reply" || [...(need?.effects ?? [])].some((made) => isSame(effect, made)),
  );
  const entry = neededEntry ?? (neededOutput === undefined ? entries[0] : undefined);
  if (entry !== undefined) {
    const [left, correct] = firstDifference(pathOf(named(entry)), nameOf(entry), entry.after, entry.before);
    return { own: `leaves ${left}`, other: `leaves ${correct}` };
  }
  const output = neededOutput ?? outputs[0];
  return output ? outputContrast(output, missing) : missing[0] && { own: undefined, other: outputText(missing[0]) };
}

const timerOf = ({ method, args }: HandlerEffect): unknown[] => [method, args[0], args[method === "setTimer" ? 2 : 1]];

/** A timer that only one version sets or cancels, whatever its delay. A call that gives up may differ in nothing else. */
export function timerContrast(one: Repeated, other: Repeated): Contrast | undefined {
  const onlyOf = ({ effects }: Repeated, rival: Repeated): HandlerEffect | undefined =>
    effects.find(
      (effect) =>
        ["setTimer", "cancelTimer"].includes(effect.method) &&
        !rival.effects.some((made) => equal(timerOf(effect), timerOf(made))),
    );
  const own = onlyOf(one, other);
  const missing = onlyOf(other, one);
  return (own ?? missing) && { own: own && effectText(own), other: missing && effectText(missing) };
}
