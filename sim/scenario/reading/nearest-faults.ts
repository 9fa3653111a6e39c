/**
 * Suggests the kinds of fault that an unknown name may mean. Each kind has phrases that users may call it, and a name
 * is compared with those word by word.
 */
import { mapValues } from "../../data/records.ts";
import { wordsForFault } from "../../faults/words.ts";
import { closest, oneOf } from "./diagnostics.ts";
import { parse } from "yaml";
import { faultExample } from "./examples.ts";
import type { FaultKind } from "./shape.ts";
import { FAULT_WORDS } from "./usual-words.ts";
import { flowText } from "./written.ts";

const MAX_SUGGESTIONS = 3;
/** A misspelt word counts for less than half a phrase, so that `remove` finds "remove node" before "recover". */
const MISSPELT_WEIGHT = 0.4;

/** `["slow", "disk"]` for `slowDisk` or `slow-disk`. */
export const wordsOf = (name: string): string[] =>
  name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? [];

/**
 * A score from 0 to 1: the largest share of words that the name has in common with one of the kind's phrases. `remove`
 * scores 0.5 against "remove node".
 */
function similarity(name: string, kind: string): number {
  const given = wordsOf(name);
  const shares = [kind, ...wordsForFault(kind)].map(wordsOf).map((phrase) => {
    if (phrase.join("") === given.join("")) return 1;

    // A word of more than four letters also matches a misspelling, which `closest` finds.
    const common = phrase.filter((word) => (word.length > 4 ? closest(word, given) : given.includes(word)));
    const exact = common.filter((word) => given.includes(word)).length;
    return (exact + MISSPELT_WEIGHT * (common.length - exact)) / Math.max(phrase.length, given.length);
  });
  return Math.max(...shares);
}

/**
 * The kind for which this name is a synonym, such as `skew` for `clock`. Undefined for none, several, or a
 * misspelling.
 */
export function kindCalled(name: string, kinds: readonly string[]): string | undefined {
  const exact = kinds.filter((kind) =>
    wordsForFault(kind).some((phrase) => wordsOf(phrase).join("") === wordsOf(name).join("")),
  );
  return exact.length === 1 && closest(name, exact) === undefined ? exact[0] : undefined;
}

/** The kinds that tie for the best score, if any resembles the name. */
export function nearestFaults(name: string, kinds: readonly string[]): string[] {
  const ranked = kinds
    .map((kind) => ({ kind, score: similarity(name, kind) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score);
  return ranked.filter(({ score }) => score === ranked[0]?.score).map(({ kind }) => kind);
}

/** The hint for an item of `faults` whose `name` is none of `kinds`. `meant` is left out: the message suggests it. */
export function faultHint(name: string, kinds: readonly string[], meant?: string): string {
  const nearest = nearestFaults(name, kinds)
    .filter((kind) => kind !== meant)
    .slice(0, MAX_SUGGESTIONS)
    .map((kind) => `\`${kind}\``);
  const listHint = "`splitbrain list faults` lists all faults";
  return nearest.length === 0 ? listHint : `${meant === undefined ? "try" : "or try"} ${oneOf(nearest)}; ${listHint}`;
}

const TIMING = ["at", "every", "when", "for"];
const DURATION = /^[-+]?\d[\d.]*(us|ms|s|m|h)(\.\.\w+)?$/;
const SHARE = /^\d[\d.]*%$/;
/** Whether a value looks like a node or a selector, or a list of them. */
const isTarget = (value: unknown): boolean =>
  [value].flat().every((item) => typeof item === "string" && /^[a-z]/i.test(item));

/**
 * Rewrites a fault that the user called `name` as a valid one of `kind`, for a hint. It starts from the kind's example,
 * and puts in the user's times, targets and amounts, which it recognizes by their form: `n2`, `2s` or `10%`.
 */
export function rewrittenFault(
  item: Record<string, unknown>,
  name: string,
  kind: string,
  definition: FaultKind,
): string {
  const { at, for: _, ...example } = parse(faultExample(kind, definition));
  // An example without a time has nothing to adapt.
  if (at === undefined) return flowText(example);

  // Sort what the user wrote into times, targets and other values. The fault's parameters may be nested under its name.
  const times = Object.entries(item).filter(([key]) => TIMING.includes(key) && !(key === "for" && definition.instant));
  const userFields = { ...item, ...(typeof item[name] === "object" && item[name]) };
  const values = Object.entries(userFields).flatMap(([key, value]) =>
    TIMING.includes(key) || FAULT_WORDS.has(key) ? [] : [value],
  );
  const targets = values.filter(isTarget);
  const linkEnds = targets.length === 1 ? targets.flat() : targets;

  const defaultStart = times.every(([key]) => key === "for") && { at };
  const withTimes = (fault: object): string => flowText({ ...defaultStart, ...Object.fromEntries(times), ...fault });

  // A link that is cut in both directions is written as `flaky` with a loss of 100%.
  const cutsLink = kind === "flaky" && wordsOf(name).some((word) => word === "cut" || word === "link");
  if (cutsLink) {
    const link = [linkEnds[0] ?? "n1", linkEnds[1] ?? (linkEnds.length === 0 ? "n2" : "rest")];
    const loss = values.find((value) => SHARE.test(String(value))) ?? "100%";
    return withTimes({ flaky: { link, loss } });
  }

  // For each parameter of the example, prefer a value of the same form that the user wrote.
  const valueFor = (key: string, exampleValue: unknown): unknown => {
    if (key === "from") return linkEnds[0] ?? exampleValue;
    if (key === "to") return linkEnds[1] ?? "rest";
    if (typeof exampleValue === "string" && isTarget(exampleValue)) {
      return targets[0] ?? (key === "nodes" ? "all" : exampleValue);
    }
    const form = [DURATION, SHARE].find((pattern) => pattern.test(String(exampleValue)));
    return values.find((value) => typeof value === "string" && form?.test(value)) ?? exampleValue;
  };
  const params =
    definition.params.type === "fields"
      ? mapValues(example[kind], (sample, key) => valueFor(key, sample))
      : valueFor(kind, example[kind]);
  const losesDisk = kind === "crash" && /wipe|amnesia|(disk|data)loss/i.test(name);
  return withTimes({ ...example, [kind]: params, ...(losesDisk && { lose: "disk" }) });
}
