/**
 * The two-phase set, in which a removed element never returns: Shapiro et al. (2011), §3.3.2. Specification 12 is
 * state-based, and 13 is operation-based.
 */
import { union } from "../payloads.ts";
import { elementsIn, elementsWhere, survivors, textOf } from "../elements.ts";
import type { DataType, Update } from "../type.ts";
import type { Elements } from "./g-set.ts";

export interface TwoPhases {
  readonly added: Elements;
  readonly removed: Elements;
}

/** The delta of an update. A removal has no effect unless the replica has seen the element added. */
function changeOf({ added }: TwoPhases, { f, value }: Update): TwoPhases {
  const element = textOf(value);
  if (f === "add") return { added: { [element]: true }, removed: {} };
  return { added: {}, removed: added[element] ? { [element]: true } : {} };
}

const joined = (a: TwoPhases, b: TwoPhases): TwoPhases => ({
  added: union(a.added, b.added),
  removed: union(a.removed, b.removed),
});

export const twoPhaseSet: DataType<TwoPhases, TwoPhases> = {
  name: "2p-set",
  summary: "A two-phase set (2P-Set). A removed element can never be added again.",
  model: "2p-set",
  isOfElements: true,
  updates: ["add", "remove"],
  initial: { added: {}, removed: {} },
  value: ({ added, removed }) => elementsIn(added, (_, element) => !removed[element]),
  mutate: (set, update) => ({ payload: changeOf(set, update) }),
  join: joined,
  prepare: changeOf,
  effect: joined,
  specify(visible) {
    return elementsWhere(visible, (updates) => {
      const adds = updates.filter(({ f }) => f === "add");
      return adds.length > 0 && survivors(updates, "add", "remove").length === adds.length;
    });
  },
};
