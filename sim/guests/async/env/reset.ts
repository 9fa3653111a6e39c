/** A context serves one boot after another. Whatever a module of the environment remembers must be reset in between. */

const resets: (() => void)[] = [];

/** Calls `reset` before every later boot in this context. */
export const onReset = (reset: () => void): void => void resets.push(reset);

/** Returns the collection, which is emptied before every later boot. */
export function perBoot<Collection extends unknown[] | Map<unknown, unknown> | Set<unknown>>(
  items: Collection,
): Collection {
  onReset(() => (Array.isArray(items) ? void (items.length = 0) : items.clear()));
  return items;
}

export function resetModules(): void {
  for (const reset of resets) reset();
}

/** Objects that the user's code can change, although no property of a module or global leads to them. */
export const hiddenRoots: unknown[] = [];
