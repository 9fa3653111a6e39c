import { setWay } from "../fast/set.ts";
import { UNDECIDED } from "../fast/way.ts";
import type { Operation } from "../history.ts";
import { type Model, valueText } from "./model.ts";
import { listFrom, plainModel, same } from "./plain.ts";
import { set } from "./set.ts";

/** The sorted texts of the elements. A removed one keeps its place, with this prefix. */
type Elements = readonly string[];
const REMOVED = "†";

/** `changes` give the state after an update, and `looks` say whether a read's result is possible in a state. */
const sequential = plainModel<Elements>({
  name: "2p-set",
  summary: "one two-phase set per key, in which a removed element never returns: add, remove, read",
  collection: "two-phase set",
  initial: [],
  changes: {
    add(elements, { input }) {
      const element = valueText(input);
      const isKnown = elements.includes(element) || elements.includes(REMOVED + element);
      return isKnown ? elements : [...elements, element].sort();
    },
    remove: (elements, { input }) => elements.map((text) => (text === valueText(input) ? REMOVED + text : text)).sort(),
  },
  looks: {
    read: (elements, { output }) =>
      same(
        elements.filter((element) => !element.startsWith(REMOVED)),
        (output as readonly unknown[]).map(valueText).sort(),
      ),
  },
  begin: { from: (value) => listFrom(value)?.map(valueText).sort(), expected: "a list of elements" },
  foundNothing: set.foundNothing,
  elements: ({ f, input, output }) => (f === "read" ? (output as readonly unknown[]) : [input]),
  // Unless an element is added twice, it behaves like any set.
  fast: { name: setWay.name, judge: (part) => (addsTwice(part) ? UNDECIDED : setWay.judge(part)) },
  refute: (until, culprit, words) => (addsTwice(until) ? undefined : set.refute?.(until, culprit, words)),
});

export const twoPhaseSet: Model = { ...sequential, misfit: set.misfit };

function addsTwice(part: readonly Operation[]): boolean {
  const added = part.filter(({ f }) => f === "add").map(({ input }) => valueText(input));
  return new Set(added).size < added.length;
}
