/**
 * Delta debugging (Zeller, Hildebrandt 2002, “Simplifying and isolating failure-inducing input”, IEEE TSE 28(2)), by
 * complements alone: parts are taken out, larger ones first.
 */

/** A list with no more parts than this for each probe is tried in full. */
const PARTS_PER_PROBE = 3;
const MOST_AHEAD = 16;

/** `later` gives the lists that are tried next if this one does not pass. */
type Test<Item> = (rest: readonly Item[], later?: () => (readonly Item[])[]) => Promise<boolean>;

/** The last parts, where a surplus usually is, and others at even distances. */
const probed = (count: number, probes: number): number[] => [count - 1, count - 2, count - 3, ...Array.from({ length: probes - 3 }, (_, at) => Math.floor((at * count) / (probes - 3)))];

/**
 * Takes items out as long as the rest passes the test. In the end no single one can be taken out, if the test is always
 * answered. `parts`: the whole is not cut into more of them, where single items are too many to be tried one by one.
 * `probes`: of many parts, so many are tried first, and the others only if one of those can be taken out.
 */
export async function fewest<Item>(all: readonly Item[], passes: Test<Item>, parts = Infinity, probes = Infinity): Promise<readonly Item[]> {
  if (all.length === 0) return all;
  if (await passes([], () => [all.slice(Math.ceil(all.length / 2))])) return [];
  let items = all;
  for (let size = Math.ceil(items.length / 2); ; size = Math.ceil(size / 2)) {
    const before = items.length;
    const count = Math.ceil(items.length / size);
    const isProbed = count > PARTS_PER_PROBE * probes;
    const rests = (isProbed ? probed(count, probes) : []).map((part) => items.toSpliced(part * size, size));
    for (const [at, rest] of rests.entries())
      if (items.length === before && (await passes(rest, () => rests.slice(at + 1)))) items = rest;
    for (let from = 0; from < items.length && (!isProbed || items.length < before); ) {
      const rest = [...items.slice(0, from), ...items.slice(from + size)];
      const later = (): Item[][] =>
        Array.from({ length: Math.min(MOST_AHEAD, Math.ceil((items.length - from) / size) - 1) }, (_, at) =>
          items.toSpliced(from + (at + 1) * size, size),
        );
      if (rest.length > 0 && (await passes(rest, later))) items = rest;
      else from += size;
    }
    const isFinest = size === 1 || Math.ceil(size / 2) < items.length / parts;
    if (isFinest && items.length === before) return items;
    if (isFinest) size *= 2; // Once more: what could not be taken out may be dispensable now.
  }
}
