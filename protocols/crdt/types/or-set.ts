/**
 * The observed-remove set: Shapiro et al. (2011), §3.3.5, specification 15. Each addition has a unique tag, and a
 * removal deletes the tags that it has seen. The state-based form keeps removed tags forever, as tombstones. `orswot`
 * avoids them.
 */
import { valuesOf } from "../../../sim/protocol/growing.ts";
import type { Dot } from "../context.ts";
import { union, withEntries } from "../payloads.ts";
import { elementsIn, elementsWhere, survivors, textOf } from "../elements.ts";
import type { DataType } from "../type.ts";

type Tags = { readonly [tag: Dot]: true };
export interface Tagged {
  readonly added: { readonly [element: string]: Tags };
  /** The tombstones: the tags of removed additions. */
  readonly removed: Tags;
}

/** An addition with its tag, or the tags that a removal has seen. */
type Effect =
  | { readonly element: string; readonly tag: Dot }
  | { readonly element: string; readonly seen: readonly Dot[] };

const tagsOf = (tags: readonly Dot[]): Tags => Object.fromEntries(tags.map((tag) => [tag, true]));

function joinTags(a: Tagged, b: Tagged): Tagged {
  const added = union(a.added, b.added, (ours, theirs) => ({ ...ours, ...theirs }));
  return { added, removed: union(a.removed, b.removed) };
}

function applyEffect({ added, removed }: Tagged, effect: Effect): Tagged {
  const { element } = effect;
  const tags = { ...added[element] };
  if ("tag" in effect) tags[effect.tag] = true;
  else for (const tag of effect.seen) delete tags[tag];
  return { added: withEntries(added, [[element, tags]]), removed };
}

function hasLiveTag(tags: Tags, removed: Tags): boolean {
  for (const tag in tags) if (!removed[tag]) return true;
  return false;
}

export const orSet: DataType<Tagged, Effect> = {
  name: "or-set",
  summary:
    "An observed-remove set (OR-Set). A removal affects only the additions that it has seen, so a concurrent addition wins.",
  model: "set",
  isOfElements: true,
  updates: ["add", "remove"],
  initial: { added: {}, removed: {} },
  figure: {
    name: "set.tags",
    harm: "values",
    summary: "The number of tags stored at each read, including tombstones.",
    of: ({ added }) => valuesOf(added).reduce((sum, tags) => sum + Object.keys(tags).length, 0),
  },
  value: ({ added, removed }) => elementsIn(added, (tags) => hasLiveTag(tags, removed)),
  mutate({ added }, { f, value, dot }) {
    const element = textOf(value);
    if (f === "add") return { payload: { added: { [element]: tagsOf([dot]) }, removed: {} } };
    return { payload: { added: {}, removed: { ...added[element] } } };
  },
  join: joinTags,
  prepare({ added }, { f, value, dot }) {
    const element = textOf(value);
    return f === "add" ? { element, tag: dot } : { element, seen: Object.keys(added[element] ?? {}) };
  },
  effect: applyEffect,
  specify: (visible) => elementsWhere(visible, (updates) => survivors(updates, "add", "remove").length > 0),
};
