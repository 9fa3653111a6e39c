/**
 * Delta debugging (Zeller, Hildebrandt 2002, “Simplifying and isolating failure-inducing input”, IEEE TSE 28(2)), by
 * complements alone: it removes each half of a list, then each quarter, and so on down to single items.
 */

/** A list with no more parts than this for each probe is tried in full. */
const PARTS_PER_PROBE = 3;
const MAX_AHEAD = 16;

/** `later` gives the lists that are tried next if this one does not pass. */
type Test<Item> = (rest: readonly Item[], later?: () => (readonly Item[])[]) => Promise<boolean>;

/**
 * Removes items for as long as the rest passes the test. Without the two limits, no single item of the result can go.
 *
 * - `parts`: the list is not divided into more than so many.
 * - `probes`: of many parts, so many are tried first, and the others only if one of those can go.
 */
export async function fewest<Item>(
  list: readonly Item[],
  passes: Test<Item>,
  parts = Infinity,
  probes = Infinity,
): Promise<readonly Item[]> {
  if (list.length === 0) return list;
  if (await passes([], () => [list.slice(Math.ceil(list.length / 2))])) return [];

  let items = list;
  let size = Math.ceil(items.length / 2);
  for (;;) {
    const lengthBefore = items.length;
    const isProbed = Math.ceil(items.length / size) > PARTS_PER_PROBE * probes;
    if (isProbed) items = await withoutProbedPart(items, size, probes, passes);
    if (!isProbed || items.length < lengthBefore) items = await withoutEachPart(items, size, passes);

    // The finest size is repeated after a success, because an item that was needed may be dispensable now.
    const isFinest = size === 1 || Math.ceil(size / 2) < items.length / parts;
    if (isFinest && items.length === lengthBefore) return items;
    if (!isFinest) size = Math.ceil(size / 2);
  }
}

/** Tries the last three parts, where a surplus usually is, and others at even distances. Removes at most one. */
async function withoutProbedPart<Item>(items: readonly Item[], size: number, probes: number, passes: Test<Item>) {
  const count = Math.ceil(items.length / size);
  const spread = Array.from({ length: probes - 3 }, (_, index) => Math.floor((index * count) / (probes - 3)));
  const rests = [count - 1, count - 2, count - 3, ...spread].map((part) => items.toSpliced(part * size, size));

  for (const [position, rest] of rests.entries()) {
    if (await passes(rest, () => rests.slice(position + 1))) return rest;
  }
  return items;
}

async function withoutEachPart<Item>(list: readonly Item[], size: number, passes: Test<Item>) {
  let items = list;
  let from = 0;
  const later = (): Item[][] => {
    const length = Math.min(MAX_AHEAD, Math.ceil((items.length - from) / size) - 1);
    return Array.from({ length }, (_, index) => items.toSpliced(from + (index + 1) * size, size));
  };

  while (from < items.length) {
    const rest = items.toSpliced(from, size);
    if (rest.length > 0 && (await passes(rest, later))) items = rest;
    else from += size;
  }
  return items;
}
