/** The labels of what the page shows now. `dom.ts` applies them to every text that is not code. */
import { changesText, labeller, labelsOf, sharedLabels } from "../sim/explain/labels.ts";
import type { Names } from "../sim/explain/names.ts";

let toLabels = labeller({});
let toIds = labeller({});

export function useLabelsOf(headers: readonly Pick<Names, "nodes" | "drawn">[]): void {
  const labels = sharedLabels(headers.map(labelsOf));
  toLabels = labeller(labels);
  toIds = labeller(Object.fromEntries(Object.entries(labels).map(([id, label]) => [label, id])));
}

export const labelled = (text: string): string => toLabels(text);

/** Returns to the ids if the labels would change a key or a value that the user has entered. */
export function keepAsWritten(own: unknown): void {
  if (changesText(toLabels, own)) useLabelsOf([]);
}

/** For a query. A key is the user's own text, and is never shown under a label. */
export const withIds = (text: string): string =>
  text.replace(/\S+/g, (term) => (/^-?key:/.test(term) ? term : toIds(term)));
