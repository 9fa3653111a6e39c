/** Messages as a protocol serves them: an operation on one log, which is its key. */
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
 * `send` of a value, which may return its offset, and `poll`, which returns `[offset, value]` pairs, in the steps that a client of many logs
 * has. Others are as they were.
 */
export function inSteps(operation: Operation): Operation {
  const { f, key, input, output, outcome } = operation;
  if (key === "" || Array.isArray(input)) return operation;
  if (f === "poll" && (input ?? null) === null)
    return { ...operation, input: [["poll"]], output: outcome === "ok" ? [["poll", { [key]: output ?? [] }]] : null };
  if (f !== "send" || (input ?? null) === null) return operation;
  // What repeats the message says nothing of its offset.
  const offset = isWhole(output) && output !== input ? output : null;
  return {
    ...operation,
    input: [["send", key, input]],
    output: outcome === "ok" ? [["send", key, [offset, input]]] : null,
  };
}
