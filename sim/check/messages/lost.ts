/** Counts the acknowledged messages that a run's final reader did not find. */
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { polledBy, sentBy } from "./partitions.ts";
import { inSteps } from "./plain.ts";

/** Null unless a final reader ended with a poll of all logs that came back empty. */
export function lostMessages(operations: readonly Operation[]): number | null {
  const polls = operations.filter(
    ({ f, client, outcome }) => f === "poll" && outcome === "ok" && client.startsWith("final-"),
  );
  const last = polls.findLast((poll) => poll.key === "" && polledBy(poll).length === 0);
  if (last === undefined) return null;
  const nameOf = ({ key, value }: { readonly key: string; readonly value: unknown }): string =>
    `${key} ${valueText(value)}`;
  const found = new Set<string>();
  for (const poll of polls) for (const message of polledBy(inSteps(poll))) found.add(nameOf(message));
  const due = operations.filter(({ outcome, returned }) => outcome === "ok" && returned < last.invoked);
  return due.reduce((lost, one) => lost + sentBy(inSteps(one)).filter((sent) => !found.has(nameOf(sent))).length, 0);
}
