/** A client's operation in a few words, with what came of it. */
import type { Operation } from "../check/index.ts";
import { formatValue, isFlagUpdate } from "./value.ts";

/** What takes nothing and says nothing. */
const MUTE: ReadonlySet<string> = new Set(["acquire", "release", "increment", "decrement"]);

/** Whose values are steps: transactions, and what is sent to and polled from a log of messages. */
const OF_STEPS: ReadonlySet<string> = new Set(["txn", "send", "poll", "exchange"]);

/** Transactions of more steps are told by those that matter, where it is known which do. */
const MANY_STEPS = 6;

/**
 * `write k3 17`, `read k3 → 17`, `cas k3 [17, 20]`, `dequeue → 4`, `r x → [1, 2], append y 3`; without the key where there is but one.
 * `mattering`: of a transaction with many steps only those on these keys.
 */
export function operationText({ f, key, input, output, outcome }: Pick<Operation, "f" | "key" | "input" | "output" | "outcome">, withKey = true, mattering?: ReadonlySet<string>): string {
  if (OF_STEPS.has(f) && (f === "txn" || key === "")) return stepsText((outcome === "ok" ? output : input) ?? input, outcome === "ok", mattering);
  const given = input === null || input === undefined ? "" : ` ${formatValue(input)}`;
  const name = `${f}${withKey && key !== "" ? ` ${key}` : ""}${isFlagUpdate(f) ? "" : given}`;
  // Completions of most changes repeat what was given, or say nothing; a read of something says what it found, be it nothing.
  const isTelling = outcome === "ok" && ((given === "" && !MUTE.has(f)) || f === "read" || (output !== null && output !== undefined && plain(output) !== plain(input)));
  return isTelling ? `${name} → ${formatValue(output ?? null)}` : name;
}

/** Plain data as a text, whole numbers of any size among it. */
function plain(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) => (typeof inner === "bigint" ? `${inner}n` : inner));
}

/** The steps of a transaction; `isDone`: with what they read. */
export function stepsText(steps: unknown, isDone: boolean, mattering?: ReadonlySet<string>): string {
  if (!Array.isArray(steps) || !steps.every(Array.isArray)) return formatValue(steps);
  const all = steps as readonly (readonly unknown[])[];
  const isLeftOut = (step: readonly unknown[] | undefined): boolean => step !== undefined && all.length > MANY_STEPS && mattering?.has(step[1] as string) === false;
  const texts = all.flatMap((step, at) => {
    if (isLeftOut(step)) return isLeftOut(all[at - 1]) ? [] : ["…"];
    const [f, ...told] = step;
    return [f === "r" ? `r ${formatValue(told[0])}${isDone ? ` → ${foundText(told[1])}` : ""}` : [String(f), ...told.map((one) => formatValue(one))].join(" ")];
  });
  return texts.join(", ");
}

/** Of a list that is longer, so many elements tell which one was read: the last. */
const MOST_ELEMENTS = 8;

export function foundText(found: unknown): string {
  const isLong = Array.isArray(found) && found.length > MOST_ELEMENTS;
  return isLong ? formatValue(found.slice(-MOST_ELEMENTS)).replace("[", "[… ") : formatValue(found);
}
