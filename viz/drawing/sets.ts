/** How the replicas of a set differ. */
import { plainText } from "../model/layout/plainText.ts";

/**
 * By replica, such as `lacks 3, 5; also has 9`. A replica lacks an element that at least half of them have, and has any
 * other in addition. Undefined where there is no difference, or no set. Each list names `most` elements, or with 0 is
 * only counted: `2 missing; 1 extra`.
 */
export function setDifferences(values: readonly unknown[], most: number): (string | undefined)[] {
  const sets = values.map((value) => (Array.isArray(value) ? new Set(value.map((one) => plainText(one))) : undefined));
  const present = sets.filter((set) => set !== undefined);
  const all = [...new Set(present.flatMap((set) => [...set]))];
  const common = new Set(all.filter((one) => 2 * present.filter((set) => set.has(one)).length >= present.length));
  const listed = (verb: string, elements: readonly string[]): string[] =>
    elements.length === 0
      ? []
      : [
          `${verb} ${elements.slice(0, most).join(", ")}${elements.length > most ? ` and ${elements.length - most} more` : ""}`,
        ];
  return sets.map((set) => {
    if (set === undefined) return undefined;
    const lacking = [...common].filter((one) => !set.has(one));
    const additional = [...set].filter((one) => !common.has(one));
    if (most === 0) {
      const counts = [
        lacking.length > 0 && `${lacking.length} missing`,
        additional.length > 0 && `${additional.length} extra`,
      ];
      return counts.filter(Boolean).join("; ") || undefined;
    }
    return [...listed("lacks", lacking), ...listed("also has", additional)].join("; ") || undefined;
  });
}
