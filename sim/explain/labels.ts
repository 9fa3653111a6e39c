/**
 * A real system's words for the nodes and messages of its model: `sentinel-1` for `controller-1`. They are only shown.
 * Scenarios, traces and JSON have the ids.
 */
import { roleName, type Names } from "./names.ts";

/** By id. */
export type Labels = { readonly [id: string]: string };

export function labelsOf({ nodes, drawn }: Pick<Names, "nodes" | "drawn">): Labels {
  if (drawn?.keepsIds === true) return {};
  const ofNodes = nodes.map((node) => [
    node,
    node.replace(/^controller(?=-\d+$)/, (role) => roleName(role, { drawn })),
  ]);
  const ofMessages = Object.entries(Object(drawn?.messageNames)).map(([type, label]) => [type, String(label)]);
  return Object.fromEntries([...ofNodes, ...ofMessages].filter(([id, label]) => id !== label));
}

/** The labels that all of the runs have. */
export const sharedLabels = (all: readonly Labels[]): Labels =>
  Object.fromEntries(
    all.flatMap((one) => Object.entries(one)).filter(([id, label]) => all.every((other) => other[id] === label)),
  );

/**
 * Labels replace words in finished sentences, which may quote the user's text. If they would change any string in
 * `own`, a run must be shown with its ids.
 */
export function changesText(label: (text: string) => string, own: unknown): boolean {
  if (typeof own === "string") return label(own) !== own;
  if (typeof own !== "object" || own === null) return false;
  return Object.entries(own).some(([key, value]) => label(key) !== key || changesText(label, value));
}

/** Replaces whole words. */
export function labeller(labels: Labels): (text: string) => string {
  if (Object.keys(labels).length === 0) return (text) => text;
  return (text) => text.replace(/\w+(?:-\w+)*/g, (word) => (Object.hasOwn(labels, word) ? labels[word]! : word));
}
