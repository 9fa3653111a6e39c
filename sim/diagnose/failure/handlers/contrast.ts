/**
 * Describes one difference between two versions of a handler's call: the failing code, and another version that was
 * given the same input. For example, one `leaves commitIndex = 5`, and the other `leaves commitIndex = 3`.
 *
 * A `Repeated` is the result of running the call again: the state `after` it, and its `effects`, such as sends,
 * replies and timers. An entry is one place in the state, such as `nextIndex.n2`.
 */
import { equal, Log, SortedMap } from "../../../protocol.ts";
import type { Repeated } from "../../calls/repeat.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { outputsOf, type HandlerEffect } from "./calls.ts";
import type { Need } from "./slice.ts";
import { briefText, logEntryName } from "../rows/values.ts";
import { valueText } from "./values.ts";
import { effectText } from "./words.ts";
import { writesBetween } from "./writes.ts";
import { contains, isTable, nameOf, pathOf, type Entry } from "./entries.ts";

/* oxlint-disable id-denylist -- `own` is a field of an exported type. */

/** What the failing code does (`own`), and what the other version does instead. One of them may do nothing. */
export interface Contrast {
  readonly own: string | undefined;
  readonly other: string | undefined;
}

/** A list whose text is at most this long is shown whole. */
const SHORT_LIST = 24;
/** The most characters for a path and its value, so that the report's sentence fits on one line. */
const LONGEST_ENTRY = 56;

/** Descends to the first entry that differs. Returns `path = value` for each side. `name` is the path's last field. */
function firstDifference(path: string, name: string, failing: unknown, other: unknown): string[] {
  const sides: any[] = [failing, other].map((value) => (value instanceof SortedMap ? value.toJSON() : value));
  const isList = sides.every((value): boolean => Array.isArray(value) || value instanceof Log);
  if (isList && sides.some((value) => valueText(value).length > SHORT_LIST)) {
    // A compacted log has no entries below its base.
    const firstIndex = Math.max(...sides.map(({ base = 0 }) => base));
    for (let index = firstIndex; sides.some(({ length }) => index < length); index += 1) {
      const [failingItem, otherItem] = sides.map((list) => list.at(index));
      if (equal(failingItem, otherItem)) continue;

      const itemPath = failing instanceof Log ? logEntryName(path, index) : `${path}[${index}]`;
      return firstDifference(itemPath, name, failingItem, otherItem);
    }
  }

  const keys = sides.every(isTable) ? Object.keys({ ...sides[0], ...sides[1] }) : [];
  const key = keys.find((field) => !equal(sides[0][field], sides[1][field]));
  if (key !== undefined) {
    return firstDifference(path === "" ? key : `${path}.${key}`, key, sides[0][key], sides[1][key]);
  }

  const room = Math.max(SHORT_LIST, LONGEST_ENTRY - path.length);
  return sides.map((value) => `${path} = ${briefText(value, name, room, new Set())}`);
}

const isSame = (effect: HandlerEffect, other: HandlerEffect): boolean =>
  effect.method === other.method && equal(effect.args, other.args);

/** The outputs of one version that the other lacks. */
const onlyIn = (version: Repeated, other: Repeated): HandlerEffect[] =>
  outputsOf(version).filter((effect) => !other.effects.some((otherEffect) => isSame(effect, otherEffect)));

const outputText = (effect: HandlerEffect): string =>
  effect.method === "send" ? `sends ${effect.args[1].type} to ${effect.args[0]}` : effectText(effect);

/**
 * Contrasts one output of the failing code with `others`, the outputs that only the other version has. If both send
 * the same type of message to the same node, it shows the first field in which the messages differ.
 */
function outputContrast(output: HandlerEffect, others: readonly HandlerEffect[]): Contrast {
  const alike = others.filter(({ method, args }) => method === output.method && equal(args[0], output.args[0]));
  const sameMessage = alike.find(({ method, args }) => method === "send" && args[1].type === output.args[1].type);
  if (sameMessage === undefined) return { own: outputText(output), other: alike[0] && outputText(alike[0]) };
  const [failingField, otherField] = firstDifference("", "", output.args[1], sameMessage.args[1]);
  return { own: `${outputText(output)} with ${failingField}`, other: `sends ${otherField}` };
}

/**
 * The difference to show, or undefined if there is none. `need` has the writes and outputs that the failure depends
 * on. The order of preference is: a needed state entry, a needed output or a reply, an entry of a
 * `checked` field, any state entry, any output,
 * and an output that only the other version has. Timers are not compared, because another delay only shifts the
 * run.
 *
 * `keys` lists names that are keys of a table and not fields, such as node names. `named` may rename an entry for
 * display.
 */
export function contrastOf(
  failing: Repeated,
  other: Repeated,
  need?: Need,
  keys: readonly string[] = [],
  named = (entry: Entry): Entry => entry,
  checked: State = {},
): Contrast | undefined {
  // In these entries, `before` is the other version's value, and `after` is the failing code's.
  const entries = writesBetween(other.after, failing.after, new Set(keys));
  const outputs = onlyIn(failing, other);
  const missing = onlyIn(other, failing);

  const neededEntry = entries.find((entry) =>
    [...(need?.writes ?? [])].some((write) => contains(write, entry) || contains(entry, write)),
  );
  const neededOutput = outputs.find(
    (effect) =>
      effect.method === "reply" || [...(need?.effects ?? [])].some((otherEffect) => isSame(effect, otherEffect)),
  );

  const otherEntry = entries.find((entry) => named(entry).field in checked) ?? entries[0];
  const entry = neededEntry ?? (neededOutput === undefined ? otherEntry : undefined);
  if (entry !== undefined) {
    const [failingText, otherText] = firstDifference(pathOf(named(entry)), nameOf(entry), entry.after, entry.before);
    return { own: `leaves ${failingText}`, other: `leaves ${otherText}` };
  }

  const output = neededOutput ?? outputs[0];
  if (output) return outputContrast(output, missing);
  return missing[0] && { own: undefined, other: outputText(missing[0]) };
}

/** Identifies a timer effect by its method, name and data, without the delay. */
const timerOf = ({ method, args }: HandlerEffect): unknown[] => [method, args[0], args[method === "setTimer" ? 2 : 1]];

/**
 * A timer that only one version sets or cancels, whatever its delay. This may be the only difference, as when one
 * version schedules a retry and the other gives up.
 */
export function timerContrast(failing: Repeated, other: Repeated): Contrast | undefined {
  const timerOnlyIn = ({ effects }: Repeated, otherVersion: Repeated): HandlerEffect | undefined =>
    effects.find(
      (effect) =>
        ["setTimer", "cancelTimer"].includes(effect.method) &&
        !otherVersion.effects.some((otherEffect) => equal(timerOf(effect), timerOf(otherEffect))),
    );
  const extra = timerOnlyIn(failing, other);
  const missing = timerOnlyIn(other, failing);
  return (extra ?? missing) && { own: extra && effectText(extra), other: missing && effectText(missing) };
}
