/** The updates that a read of a counter or a set missed, as scenarios/manual/experiments/measuring.md defines them. */
import { sum, type Operation } from "./recording.ts";

/** The updates of its key that may have taken effect before the read ended. */
const candidates = (operations: readonly Operation[], read: Operation): Operation[] =>
  operations
    .filter(({ f, start }) => f !== "read" && start.key === read.start.key && start.id < read.end.id)
    .filter(({ end }) => end.kind !== "fail" || end.id > read.end.id);

const isAcknowledged = ({ outcome, end }: Operation, read: Operation): boolean =>
  outcome === "ok" && end.id < read.start.id;

export const amountOf = ({ f, start }: Operation): number => (f === "decrement" ? -1 : 1) * (start.data ?? 1);

/** Takes the latest acknowledged updates away, one at a time, until the result is possible. */
export function missedByCounter(operations: readonly Operation[], read: Operation): Operation[] {
  const updates = candidates(operations, read).sort((a, b) => a.end.id - b.end.id);
  return [1, -1].flatMap((sign) => {
    const required = updates.filter((one) => sign * amountOf(one) > 0 && isAcknowledged(one, read));
    const opposite = updates.filter((one) => sign * amountOf(one) < 0);
    const missed: Operation[] = [];
    while (sign * sum([...required, ...opposite].map(amountOf)) > sign * read.end.data) missed.push(required.pop()!);
    return missed;
  });
}

/** An update is missed if it started after every update that would explain the result for its element had ended. */
export function missedBySet(operations: readonly Operation[], read: Operation): Operation[] {
  const updates = candidates(operations, read);
  return updates.filter((update) => {
    const element = update.start.data;
    const explanation = read.end.data?.includes(element) ? "add" : "remove";
    const sources = updates.filter(({ f, start }) => f === explanation && start.data === element);
    return isAcknowledged(update, read) && sources.every((source) => isAcknowledged(source, update));
  });
}
