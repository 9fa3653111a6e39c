/** The real system's names for the nodes and messages that the page shows now. */
import { labelsOf } from "../sim/explain/labels.ts";
import type { Names } from "../sim/explain/names.ts";

let labels = new Map<string, string>();

/** Two systems keep only the labels that they share. */
export function useLabelsOf(headers: readonly Pick<Names, "nodes" | "drawn">[]): void {
  const labelsByRun = headers.map(labelsOf);
  labels = new Map(
    Object.entries(labelsByRun[0] ?? {}).filter(([id, label]) => labelsByRun.every((other) => other[id] === label)),
  );
}

/** `Held (WalAck)` */
export const withLabel = (id: string): string => (labels.has(id) ? `${id} (${labels.get(id)})` : id);

/** A query may use a label in place of its id. A key is the user's own text. */
export function withIds(query: string): string {
  const ids = new Map(Array.from(labels, ([id, label]) => [label, id]));
  const replaced = (term: string): string => term.replace(/\w+(?:-\w+)*/g, (word) => ids.get(word) ?? word);
  return query.replace(/\S+/g, (term) => (/^-?key:/.test(term) ? term : replaced(term)));
}
