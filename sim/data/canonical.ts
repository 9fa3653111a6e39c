/** Plain data as JSON with the keys of every record in order, so that equal data is equal text. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(inOrder(value)) ?? "null";
}

/** A replacer would do the same, but `JSON.stringify` calls it for every scalar too. */
function inOrder(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const { toJSON } = value as { readonly toJSON?: unknown };
  const item: unknown = typeof toJSON === "function" ? toJSON.call(value) : value;
  if (typeof item !== "object" || item === null) return item;
  if (Array.isArray(item)) return item.map(inOrder);
  const copy: { [key: string]: unknown } = {};
  for (const key of Object.keys(item).sort()) copy[key] = inOrder((item as typeof copy)[key]);
  return copy;
}
