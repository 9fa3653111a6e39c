/** Converts operations on a single log, which their key names, to the form that the checker of many logs takes. */
import type { Operation } from "../history.ts";
import { isWhole } from "../whole.ts";
import { shown } from "../words.ts";
import { areSightings, misfit } from "./partitions.ts";

/** What is wrong with the shape of an operation, described in the form in which the protocol or harness gave it. */
export function misfitOf(operation: Operation): string | undefined {
  const steps = inSteps(operation);
  if (steps === operation || operation.f !== "poll") return misfit(steps);
  if (operation.outcome !== "ok" || areSightings(operation.output ?? [])) return undefined;
  const expected = 'a list of [offset, value] pairs with integer offsets, such as [[0, "a"], [1, "b"]]';
  return `poll must return ${expected}, but it returned ${shown(operation.output)}`;
}

/**
 * Rewrites a `send`, which may return its offset, or a `poll`, which returns `[offset, value]` pairs, as a list of
 * steps. A send of "a" to the log k that returned offset 3 gets the input `[["send", "k", "a"]]` and the output
 * `[["send", "k", [3, "a"]]]`. Any other operation is returned as the same object.
 */
export function inSteps(operation: Operation): Operation {
  const { f, key, input, output, outcome } = operation;
  if (key === "" || Array.isArray(input)) return operation;
  if (f === "poll" && (input ?? null) === null) {
    return { ...operation, input: [["poll"]], output: outcome === "ok" ? [["poll", { [key]: output ?? [] }]] : null };
  }
  if (f !== "send" || (input ?? null) === null) return operation;
  // An output that only echoes the message is not an offset.
  const offset = isWhole(output) && output !== input ? output : null;
  return {
    ...operation,
    input: [["send", key, input]],
    output: outcome === "ok" ? [["send", key, [offset, input]]] : null,
  };
}
