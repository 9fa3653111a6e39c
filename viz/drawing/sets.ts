/** How the replicas of a set differ. */
import { plainText } from "../model/layout/plainText.ts";

/**
 * By replica, such as `without 3, 5; with 9`, compared with the elements that at least half of them have. The words must
 * not say that it is behind, because it may be the first to have applied a remove. Undefined where there is no
 * difference, or no set. Each list names `most` elements, or with 0 they are only counted: `differs in 3`.
 */
export function setDifferences(values: readonly unknown[], most: number): (string | undefined)[] {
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
          `${preposition} ${elements.slice(0, most).join(", ")}${elements.length > most ? ` and ${elements.length - most} more` : ""}`,
        ];
  return sets.map((set) => {
    if (set === undefined) return undefined;
    const lacking = [...common].filter((element) => !set.has(element));
    const additional = [...set].filter((element) => !common.has(element));
    if (most === 0) {
      const count = lacking.length + additional.length;
      return count === 0 ? undefined : `differs in ${count}`;
    }
    return [...listed("without", lacking), ...listed("with", additional)].join("; ") || undefined;
  });
}
