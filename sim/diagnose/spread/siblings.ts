/** Finds the writes that a multi-value register kept beside another: some replica had both values at once. */
import { identityOf, type Write } from "../../record/copies/writes.ts";
import type { FoundDefeat } from "./defeat.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf, originOf, valueIn } from "./holdings.ts";

/** In the order in which they met it. */
export function siblingsOf(history: WriteHistory, write: Write): FoundDefeat[] {
  const ofKey = history.writes.filter(({ key }) => key === write.key);
  const onlyWriteOf = (value: unknown): Write | undefined => {
    const [first, second] = ofKey.filter((candidate) => candidate.value === value);
    return second === undefined ? first : undefined;
  };
  if (onlyWriteOf(write.value) === undefined) return [];

  const found = new Map<unknown, FoundDefeat>();
  for (const state of history.states.get(write.key) ?? []) {
    const list = valueIn(state.entry, history);
    const values = Array.isArray(list) ? list.map(identityOf) : [];
    if (!values.includes(write.value)) continue;

    for (const value of values) {
      const sibling = value === write.value || found.has(value) ? undefined : onlyWriteOf(value);
      const origin = sibling && originOf(holdingsOf(history, sibling));
      if (sibling === undefined || origin === undefined) continue;
      if (hasSeen(history, write, sibling) || hasSeen(history, sibling, write)) continue;

      found.set(value, { winner: sibling, origin, areSiblings: true, meeting: state });
    }
  }
  return [...found.values()];
}

/** A `replace` lists the values that its client had read. A store that keeps one of them has a bug, not a conflict. */
function hasSeen({ invocations }: WriteHistory, write: Write, other: Write): boolean {
  const seen: unknown = write.f === "replace" ? Object(invocations.get(write.id)!.data)[0] : undefined;
  return Array.isArray(seen) && seen.map(identityOf).includes(other.value);
}
