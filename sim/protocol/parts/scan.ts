/** The range query that stores offer to architectures. */
import type { SortedMap, Value } from "../../protocol.ts";

/** A handler is replayed after each call, so one that handles every row costs the square of their number. */
export const DEFAULT_SCAN_LIMIT = 100;

export type ScanRange = { readonly after?: string; readonly limit: number };
export type ScannedRow = { readonly key: string; readonly value: Value; readonly version: number };

/** The rows whose keys start with `prefix`, in key order. A deleted row has the value null, and is left out. */
export function scan(
  table: SortedMap<string, unknown>,
  prefix: string,
  { after, limit }: ScanRange,
  read: (key: string) => { readonly value: Value; readonly version?: number },
): ScannedRow[] {
  const rows: ScannedRow[] = [];
  for (const [key] of table.from(after !== undefined && after > prefix ? after : prefix)) {
    if (rows.length === limit || !key.startsWith(prefix)) break;
    const { value, version = 0 } = read(key);
    if (key !== after && value !== null) rows.push({ key, value, version });
  }
  return rows;
}
