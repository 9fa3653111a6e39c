/** `splitbrain/assert` inside a simulated process. `sim/assert.ts` is what production loads. */
import type { ServiceReport } from "../../service-bridge.ts";
import { framesOf, halt, host } from "../host.ts";
import { extracted } from "../library/format.ts";
import { onReset } from "../reset.ts";

export const counts = { evaluations: 0 };
export const named = new Map<string, { kind: "always" | "sometimes"; name: string; held: number; failed: number }>();
onReset(() => {
  counts.evaluations = 0;
  named.clear();
});

/** Names that contain values would fill the report. */
const MAX_NAMES = 1_000;

function count(kind: "always" | "sometimes", name: string, holds: boolean): void {
  const key = `${kind} ${name}`;
  if (!named.has(key) && named.size < MAX_NAMES) named.set(key, { kind, name, held: 0, failed: 0 });
  const known = named.get(key);
  if (known !== undefined) known[holds ? "held" : "failed"] += 1;
}

/** The condition and the name may come in either order, and a name alone means that the condition is true. */
function read(parts: readonly unknown[]): { readonly holds: boolean; readonly name: string | undefined } {
  const [first, second] = parts;
  const isNameFirst = typeof first === "string" && typeof second !== "string";
  let condition = first;
  if (isNameFirst) condition = parts.length > 1 ? second : true;
  const name = isNameFirst ? first : second;
  const holds = Boolean(typeof condition === "function" ? condition() : condition);
  return { holds, name: typeof name === "string" ? name : undefined };
}

function always(...parts: unknown[]): void {
  counts.evaluations += 1;
  // With one argument, a string is the condition.
  const { holds, name } = read(parts.length === 1 ? [parts[0], ""] : parts);
  if (name) count("always", name, holds);
  if (holds) return;
  const { inspect } = extracted();
  const details = parts[2] === undefined ? "" : ` ${inspect(parts[2], { breakLength: Infinity })}`;
  const error = { message: `${name || "the condition is false"}${details}`, stack: framesOf(new Error()) };
  host.report(JSON.stringify({ type: "violated", error } satisfies ServiceReport));
}

function sometimes(...parts: unknown[]): void {
  const { holds, name } = read(parts);
  if (name === undefined) throw new TypeError('sometimes needs a name: sometimes(isRetry, "a request is retried")');
  count("sometimes", name, holds);
  if (holds) host.sometimes(name);
}

function faultPoint(name: unknown): void {
  if (typeof name !== "string") throw new TypeError('faultPoint needs a name: faultPoint("after-charge")');
  if (host.faultPoint(name)) halt();
}

export const assertions = { always, sometimes, faultPoint };
