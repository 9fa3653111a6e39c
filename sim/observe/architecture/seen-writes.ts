/** Which write a read of an architecture's store returned. If concurrent writes fit, it names none. */
import { equal } from "../../data/equal.ts";
import { isCall, isWrite, shownRows, type Call, type CallEntry, type Entry } from "./change-entries.ts";

export interface RowWrite {
  readonly entry: CallEntry;
  readonly key: string;
  /** Null for a delete. Undefined if only the store knows it, as after an `add` that returned nothing. */
  readonly value: unknown;
  /** When the store acknowledged it. Infinity if it never did, although the write may have taken effect. */
  readonly doneNs: number;
  readonly isLastOfSeveral?: true;
}

const endOf = ({ startNs, ended }: Call): number => startNs + (ended?.afterNs ?? Infinity);

function rowsWrittenBy({ started, ended }: Call): { readonly key: string; readonly value?: unknown }[] {
  const { method, key, value = null, items } = started;
  return items ? [...items] : [{ key, value: method === "add" || method === "next" ? ended?.reply.value : value }];
}

export class SeenWrites {
  /** By store and key, in order of their start. */
  readonly #byRow = new Map<string, RowWrite[]>();

  constructor(entries: readonly Entry[]) {
    const calls = entries.filter(isCall).filter(({ call }) => isWrite(call) && call.ended?.isRejected !== true);
    for (const entry of calls.sort((a, b) => a.event - b.event)) {
      const { call } = entry;
      const doneNs = call.ended?.reply.type === "ok" ? endOf(call) : Infinity;
      for (const { key, value } of rowsWrittenBy(call)) {
        const row = `${call.started.target} ${key}`;
        if (!this.#byRow.has(row)) this.#byRow.set(row, []);
        this.#byRow.get(row)!.push({ entry, key, value, doneNs });
      }
    }
  }

  /** For a scan, the writes of the rows that a story about `keys` shows. */
  of(read: Call, keys: readonly string[]): RowWrite[] {
    const { started, ended } = read;
    if (ended?.reply.type !== "ok") return [];
    const { value } = ended.reply;
    const isScan = started.method === "scan" && Array.isArray(value);
    const rows = isScan ? shownRows(value, keys) : started.method.startsWith("read") ? [{ ...started, value }] : [];
    return rows.flatMap((row) => this.#writeOf(read, row?.key, row?.value ?? null) ?? []);
  }

  #writeOf(read: Call, key: string, value: unknown): RowWrite | undefined {
    const all = this.#byRow.get(`${read.started.target} ${key}`) ?? [];
    const earlier = all.filter(({ entry }) => entry.atNs < endOf(read));
    const finished = earlier.filter(({ doneNs }) => doneNs <= read.startNs);
    const lastStartNs = finished.at(-1)?.entry.atNs ?? -1;
    const mayMatch = (write: RowWrite): boolean => write.value === undefined || equal(write.value, value);
    const current = earlier.filter((write) => write.doneNs >= lastStartNs && mayMatch(write));
    // A stale read can return any older write. If it found no value, it may have seen none of them.
    const [only, other] = current.length > 0 || value === null ? current : earlier.filter(mayMatch);
    if (only?.value === undefined || other !== undefined) return undefined;
    // The row may have had that value from the start.
    if (value === null && finished.length === 0 && only.doneNs > endOf(read)) return undefined;
    return earlier.filter(mayMatch).length > 1 ? { ...only, isLastOfSeveral: true } : only;
  }
}
