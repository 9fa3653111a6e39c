/** Wraps an invariant's view so that its states are *readable*: proxies in which a log also reads like an array. */
import { originalOf } from "../../data/readable/original.ts";
import type { StateReader } from "../../data/readable/reader.ts";
import type { NodeId } from "../../protocol.ts";
import type { View } from "./invariant.ts";

const READABLE = Symbol("readable");

/** Undefined for a view of the original states. */
export const readerOf = (view: View<unknown>): StateReader | undefined => Reflect.get(view, READABLE);

/** The same view, whose states are read through `reader`. A state keeps one identity while it is current. */
export function readableView<Shown extends object>(view: View<Shown>, reader: StateReader): View<Shown> {
  // By node: the proxies of its last three states, newest first.
  const latest = new Map<NodeId, { readonly state: Shown; readonly proxy: Shown }[]>();
  const readable = (node: NodeId, state: Shown | undefined): Shown | undefined => {
    if (state === undefined) return undefined;
    const recent = latest.get(node) ?? [];
    const known = recent.find((entry) => entry.state === state);
    if (known !== undefined) return known.proxy;
    const proxy = reader.state(originalOf(state));
    latest.set(node, [{ state, proxy }, ...recent.slice(0, 2)]);
    return proxy;
  };
  return {
    ...view,
    [READABLE as symbol]: reader,
    shown: (node) => readable(node, view.shown(node)),
    before: (node) => readable(node, view.before(node)),
  };
}
