/** A client's operation as part of a sentence. */
import type { TraceEvent } from "../../trace/event.ts";
import { describeCall } from "../event.ts";
import { tokensOf, type Mentions } from "../free-text.ts";
import { foundText } from "../operation.ts";
import { formatValue, isFlagUpdate, listOf } from "../value.ts";

const PREPOSITIONS = new Map([
  ["add", "to"],
  ["append", "to"],
  ["enqueue", "to"],
  ["remove", "from"],
]);

export const isDelta = ({ name }: Pick<TraceEvent, "name">): boolean => name === "increment" || name === "decrement";

/** `write k1 = 1`, `increment of k1 by 1`, `add of 2 to cart` */
export function callText(invocation: Pick<TraceEvent, "name" | "key" | "data">): string {
  const { name, key, data } = invocation;
  const preposition = PREPOSITIONS.get(name);
  if (isFlagUpdate(name) && key !== "") return `${name} of ${key}`;
  if (key === "" || data === null) return describeCall(name, key, data);
  if (isDelta(invocation)) return `${name} of ${key} by ${formatValue(data)}`;
  return preposition ? `${name} of ${formatValue(data)} ${preposition} ${key}` : describeCall(name, key, data);
}

/** The keys, values and log position in the fields of events. */
export function mentionsOf(...events: readonly { readonly key?: string; readonly data: unknown }[]): Mentions {
  const fields = events.flatMap(({ key, data }) => [key, ...(Object(data) === data ? Object.values(data!) : [])]);
  // A transaction's step is [f, key, value].
  const texts = fields
    .map((field) => (Array.isArray(field) ? field[1] : field))
    .filter((field) => typeof field === "string");
  const values = events.flatMap(({ key, data }) => (key && data !== null && Object(data) !== data ? String(data) : []));
  const { slot, index = slot } = Object(events[0]?.data);
  const names = [...new Set(texts.flatMap(tokensOf))];
  return { names, values: [...new Set(values)], ...(Number.isInteger(index) && { index }) };
}

/** One step of a transaction: `read` and `k1 = 1`, or `appended` and `3 to k2`. */
function stepWords([f, key, value]: readonly unknown[]): [verb: string, object: string] {
  if (f === "r") return ["read", `${formatValue(key)} = ${foundText(value)}`];
  if (f === "append") return ["appended", `${formatValue(value)} to ${formatValue(key)}`];
  return [f === "w" ? "wrote" : String(f), `${formatValue(key)} = ${formatValue(value)}`];
}

/** `read k1 = 1 and k2 = 2, then wrote k2 = 3` */
export function transactionText(steps: unknown): string {
  if (!Array.isArray(steps) || !steps.every(Array.isArray)) return formatValue(steps);

  // Consecutive steps with the same verb share it.
  const runs: { readonly verb: string; readonly objects: string[] }[] = [];
  for (const step of steps) {
    const [verb, object] = stepWords(step);
    if (runs.at(-1)?.verb === verb) runs.at(-1)!.objects.push(object);
    else runs.push({ verb, objects: [object] });
  }
  return runs.map(({ verb, objects }) => `${verb} ${listOf(objects)}`).join(", then ");
}
