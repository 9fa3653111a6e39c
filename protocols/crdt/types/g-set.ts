/** The grow-only set: Shapiro et al. (2011), specification 11. */
import { union, withEntries } from "../payloads.ts";
import { elementsIn, elementsWhere, textOf } from "../elements.ts";
import type { DataType } from "../type.ts";

export interface Elements {
  readonly [element: string]: true;
}

export const gSet: DataType<Elements, string> = {
  name: "g-set",
  resembles: ["Akka Distributed Data"],
  summary: "A grow-only set (G-Set).",
  model: "set",
  updates: ["add"],
  initial: {},
  value: (elements) => elementsIn(elements, () => true),
  mutate: (_, { value }) => ({ payload: { [textOf(value)]: true } }),
  join: (a, b) => union(a, b),
  prepare: (_, { value }) => textOf(value),
  effect: (elements, element) => withEntries(elements, [[element, true]]),
  specify: (visible) => elementsWhere(visible, () => true),
};
