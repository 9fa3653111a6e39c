/** The labels of what the page shows now. `dom.ts` applies them to every text that is not code. */
import { labeller, labelsOf, sharedLabels } from "../sim/explain/labels.ts";
import type { Names } from "../sim/explain/names.ts";

let toLabels = labeller({});
let toIds = labeller({});

export function useLabelsOf(headers: readonly Pick<Names, "nodes" | "drawn">[]): void {
  const labels = sharedLabels(headers.map(labelsOf));
  toLabels = labeller(labels);
  toIds = labeller(Object.fromEntries(Object.entries(labels).map(([id, label]) => [label, id])));
}

export const labelled = (text: string): string => toLabels(text);

/** For what the user types. */
export const withIds = (text: string): string => toIds(text);
