/**
 * The extra condition of `eventual(causal)` for registers, by its definition: a final read must not return a value that
 * was certainly overwritten. If a client reads 1 and then writes 2, a final read of 1 violates it.
 */
import type { Operation } from "../history.ts";
import { foundBy, type Model, writtenBy } from "../models/model.ts";

/** Whether, for each write of the value that was read, a session that knew of it completed another write. */
export function returnsOverwritten(read: Operation, operations: readonly Operation[], model: Model): boolean {
  const value = foundBy(model.access!(read));
  const part = operations.filter((operation) => model.part(operation) === model.part(read));
  const writes = part.filter((operation) => writtenBy(model.access!(operation)) !== undefined);
  const sources = writes.filter((write) => writtenBy(model.access!(write)) === value);

  // An operation knows of a write if it is that write, or found a value that only that write can have produced.
  const knows = (operation: Operation, source: Operation): boolean =>
    operation === source ||
    (sources.length === 1 && value !== model.initial && foundBy(model.access!(operation)) === value);
  const writesAfter = ({ client, returned }: Operation, source: Operation): boolean =>
    writes.some(
      (write) =>
        write !== source && write.client === client && returned < write.invoked && write.returned < read.invoked,
    );

  return (
    sources.length > 0 &&
    sources.every((source) => part.some((operation) => knows(operation, source) && writesAfter(operation, source)))
  );
}
