/** How the replicas of a set differ. */
import { plainText } from "../model/layout/plainText.ts";

/**
 * Describes how each replica's set differs from the common elements: those that at least half of the replicas have.
 * The result has one text for each of `values`, such as `without 3, 5; with 9`, or undefined where there is no
 * difference or no set. A list names up to `mostNamed` elements. With 0 they are only counted: `differs in 3`.
 *
 * The text must not say that a replica is behind, because it may be the first to have applied a remove.
 */
export function setDifferences(values: readonly unknown[], mostNamed: number): (string | undefined)[] {
  const sets = values.map((value) =>
    Array.isArray(value) ? new Set(value.map((element) => plainText(element))) : undefined,
  );
  const present = sets.filter((set) => set !== undefined);
  const union = [...new Set(present.flatMap((set) => [...set]))];
  const common = new Set(
    union.filter((element) => 2 * present.filter((set) => set.has(element)).length >= present.length),
  );
  const listed = (preposition: string, elements: readonly string[]): string[] =>
    elements.length === 0
      ? []
      : [
          `${preposition} ${elements.slice(0, mostNamed).join(", ")}${elements.length > mostNamed ? ` and ${elements.length - mostNamed} more` : ""}`,
        ];
  return sets.map((set) => {
    if (set === undefined) return undefined;
    const lacking = [...common].filter((element) => !set.has(element));
    const additional = [...set].filter((element) => !common.has(element));
    if (mostNamed === 0) {
      const count = lacking.length + additional.length;
      return count === 0 ? undefined : `differs in ${count}`;
    }
    return [...listed("without", lacking), ...listed("with", additional)].join("; ") || undefined;
  });
}
