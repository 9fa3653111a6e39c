/** The operations that a violated consistency level is about, for the causal path of `explain` and of the replay. */
import { check, judgedOf, type CheckOptions, type HistoryEvent } from "../../../check/index.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { isEventual } from "../../../check/eventual.ts";
import { FINAL } from "../../../runtime/program.ts";

/** A longer counterexample is shown by its first operation and its last ones. */
const MOST_OPERATIONS = 5;

/** Whether the level was checked with final reads after the run, which its history does not have. */
export const lacksFinalReads = (history: readonly HistoryEvent[], level = ""): boolean =>
  isEventual(level) && !history.some(({ client }) => client.startsWith(FINAL));

/** The event ids of their invocations, the one that cannot be explained last. */
export function counterexampleInvocations(history: readonly HistoryEvent[], options: CheckOptions): number[] {
  if (lacksFinalReads(history, options.consistency)) return [];
  return invocationsOf(check(history, options), history, options.model);
}

/** The same for a history that has been checked. */
export function invocationsOf({ failure }: Verdict, history: readonly HistoryEvent[], model: unknown): number[] {
  const judged = judgedOf(history, typeof model === "string" ? model : undefined);
  const invocations = (failure?.operations ?? []).flatMap((position) => judged[position]?.invokeEvent ?? []);
  return invocations.length > MOST_OPERATIONS
    ? [...invocations.slice(0, 1), ...invocations.slice(1 - MOST_OPERATIONS)]
    : invocations;
}
