import { manyValuesWay } from "../fast/many-values.ts";
import { refuteManyValues } from "../refute/many-values.ts";
import { valueText } from "./model.ts";
import { type Call, listFrom, plainModel } from "./plain.ts";

/** The register's values as texts, sorted. */
type Values = readonly string[];

/**
 * A register that keeps concurrent writes as siblings, as Dynamo's shopping carts do. `replace` has the value `[seen,
 * new]`: it replaces the values that its client had seen, and keeps the others. `write` replaces all values. `delete`
 * removes the values in its list, or all of them if it has no list.
 */
export const mvRegister = plainModel<Values>({
  name: "mv-register",
  summary: "one multi-value register per key, which keeps concurrent writes as siblings: write, replace, delete, read",
  collection: "siblings",
  initial: [],
  changes: {
    write: (_, { input }) => [valueText(input)],
    replace(values, { input }) {
      const [seen, value] = input as readonly [unknown, unknown];
      const removed = new Set((listFrom(seen) as readonly unknown[]).map(valueText));
      return [...new Set([...values.filter((text) => !removed.has(text)), valueText(value)])].sort();
    },
    delete(values, { input }) {
      const removed = Array.isArray(input) ? input.map(valueText) : values;
      return values.filter((text) => !removed.includes(text));
    },
  },
  // `changes` give the state after an update. `looks` say whether a read's result is possible in a state.
  looks: {
    read: (values, { output }) =>
      valueText([...values]) === valueText([...new Set((output as readonly unknown[]).map(valueText))].sort()),
  },
  begin: { from: (value) => listFrom(value)?.map(valueText).sort(), expected: "a list of values" },
  foundNothing: ({ f }) => (f === "read" ? [] : undefined),
  fast: manyValuesWay,
  refute: refuteManyValues,
  misfit,
});

/** What is wrong with the shape of an operation, if anything. `known` means that it has a result. */
function misfit({ f, input, output, known }: Call): string | undefined {
  if (f === "replace" && !(Array.isArray(input) && input.length === 2 && listFrom(input[0]) !== undefined)) {
    return "replace needs the value [seen, new], where seen is a list";
  }
  return f === "read" && known && !Array.isArray(output) ? "read must return a list of all values" : undefined;
}
