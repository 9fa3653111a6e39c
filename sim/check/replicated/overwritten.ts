/**
 * `eventual(causal)` for a register: the final value comes from a write that no other write certainly saw. If a client
 * reads 1 and then writes 2, a final read of 1 is a violation. A "source" is a write of the value that was read.
 */
import type { Operation } from "../history.ts";
import { foundBy, type Model, writtenBy } from "../models/model.ts";
import type { Words } from "../words.ts";
import type { WrongValue } from "./final-value.ts";
import { inSession } from "./visibility.ts";
import { say } from "../sentence.ts";

/** A counterexample if every write of the value that was read was seen by a session that then wrote again. */
export function overwritten(
  part: readonly Operation[],
  read: Operation,
  model: Model,
  words: Words,
): WrongValue | undefined {
  const value = foundBy(model.access!(read));
  const writes = part.filter((operation) => writtenBy(model.access!(operation)) !== undefined);
  const sources = writes.filter((write) => writtenBy(model.access!(write)) === value);

  // A read shows that its session saw a particular write only if nothing else can have produced the value.
  const isUnique = sources.length === 1 && value !== model.initial;
  const sightings = isUnique ? part.filter((operation) => foundBy(model.access!(operation)) === value) : [];

  // Each source needs a session that wrote or saw it, and then completed another write before the read.
  let proof: readonly [source: Operation, sight: Operation, write: Operation] | undefined;
  for (const source of sources) {
    const sightingBefore = (write: Operation) =>
      [source, ...sightings].find((operation) => inSession(operation, write));
    const write = writes.find(
      (operation) =>
        operation !== source && operation.returned < read.invoked && sightingBefore(operation) !== undefined,
    );
    if (write === undefined) return undefined;
    proof = [source, sightingBefore(write)!, write];
  }

  if (proof === undefined) return undefined;
  const [, sighting, laterWrite] = proof;
  const detail = say`${words.did(read)}, although ${words.hadDone(laterWrite)}, after ${words.hadDone(sighting)}`;
  return { symptom: "resurrected", detail, operations: [...proof, read] };
}
