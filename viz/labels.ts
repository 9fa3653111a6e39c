/**
 * The real system's names ("labels") for the nodes and messages that the page shows now, by the protocol's own names
 * ("ids"). The page has one set of labels, which `useLabelsOf` replaces when it shows other runs.
 */
import { labelsOf } from "../sim/explain/labels.ts";
import type { Names } from "../sim/explain/names.ts";

let labels = new Map<string, string>();

/** Takes the labels from the runs' headers. Of several runs, it keeps only the labels on which they all agree. */
export function useLabelsOf(headers: readonly Pick<Names, "nodes" | "drawn">[]): void {
  const labelsByRun = headers.map(labelsOf);
  labels = new Map(
    Object.entries(labelsByRun[0] ?? {}).filter(([id, label]) => labelsByRun.every((other) => other[id] === label)),
  );
}

/** An id with its label, if it has one: `Held (WalAck)`. */
export const withLabel = (id: string): string => (labels.has(id) ? `${id} (${labels.get(id)})` : id);

/**
 * Replaces the labels in a filter with their ids. A `key:` term is left alone, because a key is the user's own
 * text.
 */
export function withIds(query: string): string {
  const ids = new Map(Array.from(labels, ([id, label]) => [label, id]));
  const replaced = (term: string): string => term.replace(/\w+(?:-\w+)*/g, (word) => ids.get(word) ?? word);
  return query.replace(/\S+/g, (term) => (/^-?key:/.test(term) ? term : replaced(term)));
}
