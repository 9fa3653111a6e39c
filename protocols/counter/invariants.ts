import type { Breach, Invariant, View } from "../../sim/protocol.ts";

export interface Shown {
  /** The counter's value, by key. */
  readonly sums: Readonly<Record<string, number>>;
}
/** By key: the operations that were acknowledged to clients. */
type Told = Record<string, Set<number>>;

function check(told: Told, view: View<Shown>): Breach | undefined {
  const node = view.nodes[0]!;
  const sums = view.shown(node)?.sums;
  // Negated so that a corrupt count, which is not a number, fails too.
  const key = sums && Object.keys(told).find((name) => !((sums[name] ?? 0) >= told[name]!.size));
  return key === undefined
    ? undefined
    : {
        message: `${node}'s count for ${key} is ${JSON.stringify(sums![key] ?? 0)}, but the acknowledged increments add up to ${told[key]!.size}`,
        nodes: [node],
      };
}

export const nothingCountedIsForgotten: Invariant<Shown, Told> = {
  name: "nothing counted is forgotten",
  summary:
    "The primary's count for a key is at least the number of acknowledged increments, whichever version it runs.",
  begin: () => ({}),
  onChange: (told, node, view) => (node === view.nodes[0] && view.isUp(node) ? check(told, view) : undefined),
  onReply(told, _, { f, key, operation }, { type }, view) {
    if (f !== "increment" || type !== "ok") return undefined;
    (told[key] ??= new Set()).add(operation);
    return check(told, view);
  },
};
