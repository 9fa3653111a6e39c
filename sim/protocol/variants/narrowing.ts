/** An extension's `inherited`, which drops an invariant of its base, or hides some nodes from it. */
import type { AnyProtocol, Invariant, View } from "../../protocol.ts";
import { originalOf } from "../../data/readable/original.ts";
import { derivedFrom } from "../invariants/check-record.ts";
import { filteredView } from "../parts/invariants.ts";

/** By name: false drops the invariant, and a predicate selects the nodes that it sees. */
export type Narrowing<Shown = any> = { readonly [invariant: string]: false | ((node: Shown) => boolean) };

export function narrowedInvariants(base: AnyProtocol, narrowing: Narrowing, extension: string): Invariant[] {
  const { invariants = [] } = base;
  const names = invariants.map(({ name }) => name);
  for (const [name, choice] of Object.entries(narrowing)) {
    const place = `${extension}: inherited[${JSON.stringify(name)}]`;
    if (!names.includes(name)) {
      throw new TypeError(`${place} is no invariant of ${base.name}, which has: ${names.join(", ") || "none"}`);
    }
    if (choice !== false && typeof choice !== "function") {
      throw new TypeError(`${place} must be false, or a function that selects nodes: (node) => !node.isWitness`);
    }
    // Each scenario creates the instances again, with their invariants.
    if (base.instances !== undefined && name.includes("/")) {
      throw new TypeError(`${place} belongs to a part with instances, whose invariants cannot be changed`);
    }
  }

  return invariants.flatMap((invariant) => {
    const choice = Object.hasOwn(narrowing, invariant.name) ? narrowing[invariant.name]! : undefined;
    if (choice === undefined) return invariant;
    return choice === false ? [] : onlyOn(invariant, choice);
  });
}

/** To the invariant, the other nodes look as if they had never booted. */
function onlyOn(invariant: Invariant, isSeen: (node: object) => boolean): Invariant {
  const views = new WeakMap<View<any>, View<any>>();
  const narrow = (view: View<any>): View<any> => {
    if (!views.has(view)) {
      views.set(
        view,
        filteredView(view, (shown) => (shown && isSeen(originalOf(shown)) ? shown : undefined)),
      );
    }
    return views.get(view)!;
  };
  const isHidden = (node: string, view: View<any>): boolean =>
    view.nodes.includes(node) && narrow(view).shown(node) === undefined;

  const { onChange, onClientChange, onEvent, onReply, onEnd } = invariant;
  // Its form for other rules would see every node again.
  const { followsRules: _followsRules, ...wrapper }: { -readonly [Key in keyof Invariant]: Invariant[Key] } = invariant;
  if (onChange) {
    wrapper.onChange = (memory, node, view) =>
      isHidden(node, view) ? undefined : onChange.call(invariant, memory, node, narrow(view));
  }
  if (onReply) {
    wrapper.onReply = (memory, node, request, reply, view) =>
      isHidden(node, view) ? undefined : onReply.call(invariant, memory, node, request, reply, narrow(view));
  }
  if (onEvent) {
    const checks = Object.entries(onEvent).map(([event, check]): [string, typeof check] => [
      event,
      (memory, source, fields, view) =>
        isHidden(source, view) ? undefined : check(memory, source, fields, narrow(view)),
    ]);
    wrapper.onEvent = Object.fromEntries(checks);
  }
  if (onClientChange) wrapper.onClientChange = onClientChange.bind(invariant);
  if (onEnd) wrapper.onEnd = (memory, view) => onEnd.call(invariant, memory, narrow(view));
  return derivedFrom(invariant, wrapper);
}
