/** Explains a wrong read of a multi-value register, if a single missing or replaced value shows the error. */
import type { Operation } from "../history.ts";
import { type Model, valueText } from "../models/model.ts";
import { shown } from "../words.ts";
import { say } from "../sentence.ts";

/** The values that a change names as replaced, and the value that it writes. */
const pairOf = ({ f, input }: Operation): readonly [seen: readonly unknown[], value: unknown] => {
  if (f === "delete") return [Array.isArray(input) ? input : [], undefined];
  const [seen, value] = f === "replace" ? (input as readonly [readonly unknown[] | null, unknown]) : [[], input];
  return [seen ?? [], value];
};

/**
 * `culprit` is the operation whose result is wrong, and `until` has the operations on its key that were invoked
 * before it returned. Returns a sentence with the operations that it names, or undefined if neither simple
 * explanation applies.
 */
export const refuteManyValues: NonNullable<Model["refute"]> = (until, culprit, words) => {
  if (culprit.f !== "read") return undefined;
  const changes = until.filter(({ f }) => f !== "read");
  const found = new Set((culprit.output as readonly unknown[]).map(valueText));
  const done = changes.filter(({ outcome, returned }) => outcome === "ok" && returned < culprit.invoked);
  // A write, or a delete without a list, replaces values without naming them.
  const mayBeCleared = changes.some(({ f, input }) => f === "write" || (f === "delete" && !Array.isArray(input)));
  const replacersOf = (value: unknown): readonly Operation[] =>
    changes.filter((operation) => pairOf(operation)[0].some((seen) => valueText(seen) === valueText(value)));
  const writersOf = (value: unknown): readonly Operation[] =>
    changes.filter((operation) => valueText(pairOf(operation)[1]) === valueText(value));

  // A value that the read lacks, although nothing replaced it.
  for (const change of done.filter(({ f }) => f !== "delete")) {
    const [, value] = pairOf(change);
    if (found.has(valueText(value)) || mayBeCleared || replacersOf(value).length > 0) continue;
    return {
      detail: say`${words.did(culprit)}, although ${words.hadDone(change)}, and ${shown(value)} had not been replaced`,
      operations: [change, culprit],
    };
  }

  // A value that the read returned, although it had been replaced.
  for (const replacer of done) {
    const [replacedValues] = pairOf(replacer);
    const resurrected = replacedValues.find(
      (value) => found.has(valueText(value)) && writersOf(value).every(({ returned }) => returned < replacer.invoked),
    );
    if (resurrected === undefined) continue;
    return {
      detail: say`${words.did(culprit)}, although ${words.hadDone(replacer)}`,
      operations: [...writersOf(resurrected), replacer, culprit],
    };
  }
  return undefined;
};
