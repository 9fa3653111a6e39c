/**
 * Finds the write whose value a read returned, in a design of services and stores (an architecture). It uses only the
 * values and times of the recorded calls. If several concurrent writes fit, it names none.
 *
 * A call has `started`, its request to the store `target`, and `ended`, its reply if there was one. A row is one key
 * in one store.
 */
import { equal } from "../../data/equal.ts";
import { addTo } from "../../data/maps.ts";
import { isCall, isWrite, shownRows, type Call, type CallEntry, type Entry } from "./change-entries.ts";

export interface RowWrite {
  readonly entry: CallEntry;
  readonly key: string;
  /** Null for a delete. Undefined if only the store knows it, as after an `add` that returned nothing. */
  readonly value: unknown;
  /** When the store acknowledged it. Infinity if it never did, although the write may have taken effect. */
  readonly doneNs: number;
  /** Other writes had the same value, but were overwritten before the read. */
  readonly isLastOfSeveral?: true;
}

const endOf = ({ startNs, ended }: Call): number => startNs + (ended?.afterNs ?? Infinity);

function rowsWrittenBy({ started, ended }: Call): { readonly key: string; readonly value?: unknown }[] {
  const { method, key, value = null, items } = started;
  if (items) return [...items];

  const isComputedByStore = method === "add" || method === "next";
  return [{ key, value: isComputedByStore ? ended?.reply.value : value }];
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
        addTo(this.#byRow, row, { entry, key, value, doneNs });
      }
    }
  }

  /** The writes that a call returned: at most one for a read, and for a scan, one for each row that is shown. */
  of(read: Call, keys: readonly string[]): RowWrite[] {
    const { started, ended } = read;
    if (ended?.reply.type !== "ok") return [];

    const { value } = ended.reply;
    const writeOfRow = (row: { key: string; value?: unknown }) =>
      this.#writeOf(read, row?.key, row?.value ?? null) ?? [];
    if (started.method === "scan" && Array.isArray(value)) return shownRows(value, keys).flatMap(writeOfRow);
    return started.method.startsWith("read") ? [{ ...started, value }].flatMap(writeOfRow) : [];
  }

  /** The only write that explains why `read` returned `value` for `key`, or undefined. */
  #writeOf(read: Call, key: string, value: unknown): RowWrite | undefined {
    const rowWrites = this.#byRow.get(`${read.started.target} ${key}`) ?? [];
    const begun = rowWrites.filter(({ entry }) => entry.atNs < endOf(read));
    const matching = begun.filter((write) => write.value === undefined || equal(write.value, value));

    // A write is overwritten if another one began after it was acknowledged, and finished before the read began.
    const finished = begun.filter(({ doneNs }) => doneNs <= read.startNs);
    const lastStartNs = finished.at(-1)?.entry.atNs ?? -1;
    const notOverwritten = matching.filter((write) => write.doneNs >= lastStartNs);

    // If only overwritten writes have the value, the read was stale, and they are the candidates. That does not hold
    // for null: a stale read may have preceded every write, so an overwritten delete is not blamed.
    const candidates = notOverwritten.length > 0 || value === null ? notOverwritten : matching;
    if (candidates.length !== 1) return undefined;
    const source = candidates[0]!;
    if (source.value === undefined) return undefined;

    // A null may be the key's initial state, if no write had finished and the delete was not acknowledged in time.
    const mayBeInitialValue = value === null && finished.length === 0 && source.doneNs > endOf(read);
    if (mayBeInitialValue) return undefined;
    return matching.length > 1 ? { ...source, isLastOfSeveral: true } : source;
  }
}
