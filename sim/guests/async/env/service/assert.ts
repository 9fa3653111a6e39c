/** `splitbrain/assert` inside a simulated process. `sim/assert.ts` is what production loads. */
import type { ServiceReport } from "../../service-bridge.ts";
import { framesOf, halt, host } from "../host.ts";
import { extracted } from "../library/format.ts";
import { onReset } from "../reset.ts";

export const counts = { evaluations: 0 };
onReset(() => (counts.evaluations = 0));

/** The condition and the name may come in either order, and a name alone means that the condition is true. */
function read(parts: readonly unknown[]): { readonly holds: boolean; readonly name: string | undefined } {
  const [first, second] = parts;
  const isNameFirst = typeof first === "string" && typeof second !== "string";
  const condition = isNameFirst ? (parts.length > 1 ? second : true) : first;
  const name = isNameFirst ? first : second;
  const holds = Boolean(typeof condition === "function" ? condition() : condition);
  return { holds, name: typeof name === "string" ? name : undefined };
}

function always(...parts: unknown[]): void {
  counts.evaluations += 1;
  // With one argument, a string is the condition.
  const { holds, name = "the condition is false" } = read(parts.length === 1 ? [parts[0], ""] : parts);
  if (holds) return;
  const { inspect } = extracted();
  const details = parts[2] === undefined ? "" : ` ${inspect(parts[2], { breakLength: Infinity })}`;
  const error = { message: `${name || "the condition is false"}${details}`, stack: framesOf(new Error()) };
  host.report(JSON.stringify({ type: "violated", error } satisfies ServiceReport));
}

function sometimes(...parts: unknown[]): void {
  const { holds, name } = read(parts);
  if (name === undefined) throw new TypeError('sometimes needs a name: sometimes(isRetry, "a request is retried")');
  if (holds) host.sometimes(name);
}

function faultPoint(name: unknown): void {
  if (typeof name !== "string") throw new TypeError('faultPoint needs a name: faultPoint("after-charge")');
  if (host.faultPoint(name)) halt();
}

export const assertions = { always, sometimes, faultPoint };
