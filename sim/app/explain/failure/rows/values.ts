/** Values and net changes, as short as a row needs them. */
import { equal, Log } from "../../../../protocol.ts";
import type { State } from "../../../../runtime/snapshot.ts";
import type { Call } from "../handlers/calls.ts";
import { addTo } from "../handlers/slice.ts";
import { type Written } from "../handlers/history.ts";
import { isRequest, requestText, valueText } from "../handlers/values.ts";
import { deltaOf, directionOf, type Write } from "../handlers/writes.ts";
import { contains, entryAt, isTable, nameOf, pathOf } from "../handlers/entries.ts";

const LONGEST = 60;
/** Of a longer list, a change shows only the items that it added or removed. */
const SHORT_LIST = 44;
/** So many values of an entry are compared, to find the fields that never differ. */
const MOST_COMPARED = 200;
/** A state with at most so many fields is shown whole, because a missing update leaves no dependence to follow. */
const FEW_FIELDS = 8;

export const hasLargeState = ({ after }: Call): boolean => Object.keys(after).length > FEW_FIELDS;

/** A request, or the copy of one in a log's entry. */
const isOperation = (value: any): boolean =>
  isTable(value) && ["client", "f", "key"].every((field) => typeof value[field] === "string");

function abbreviated(value: any): unknown {
  if (Array.isArray(value)) return value.map(abbreviated);
  if (value instanceof Log && value.base === 0 && value.length <= 4) return abbreviated(value.slice());
  if (isOperation(value)) return requestText(value);
  if (!isTable(value)) return value;
  const fields = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return Object.fromEntries(fields.map(([name, inner]) => [name, abbreviated(inner)]));
}

export const briefText = (value: unknown, name: string, longest = LONGEST): string =>
  valueText(abbreviated(value), name, longest);

/** Whether it only notes or forgets a request that waits for its reply. */
export function onlyTracksRequest(write: Write): boolean {
  const { added, removed } = deltaOf(write);
  const items = [added, removed].flat().filter((one) => one != null);
  return (
    items.length > 0 &&
    items.every(
      (one) => isRequest(one) || (isTable(one) && Object.keys(one).length <= 2 && Object.values(one).some(isRequest)),
    )
  );
}

/** Whether it takes something back. A missing check often shows in such a change. */
export const isSetback = ({ direction }: Write): boolean =>
  ["lowers", "truncates", "rewrites", "duplicates"].includes(direction);

/** `call` made the `last` of the changes that `write` sums up. */
interface NetChange extends Written {
  readonly last: Write;
}

/** One change for each entry that a node's calls left different. */
export function netChanges(all: readonly Written[]): NetChange[] {
  const isWithin = (inner: Written, outer: Written): boolean =>
    inner.call.owner === outer.call.owner && contains(outer.write, inner.write);
  const outermost = all.filter(
    (one, at) => !all.some((other, position) => isWithin(one, other) && (position < at || !isWithin(other, one))),
  );
  return outermost.flatMap((entry) => {
    const history = all.filter((one) => isWithin(one, entry));
    const { call, write: last } = history.at(-1)!;
    const before = entryAt(history[0]!.call.before, entry.write);
    const after = entryAt(call.after, entry.write);
    const write = { ...entry.write, before, after, direction: directionOf(before, after) };
    return equal(before, after) ? [] : [{ call, write, last }];
  });
}

const isList = (value: unknown): value is unknown[] | Log<unknown> => Array.isArray(value) || value instanceof Log;
const isPlainRecord = (value: unknown): value is State => isTable(value) && !isOperation(value);

/** Words changes. A record loses the fields that are the same wherever the story has such a record. */
export class ChangeWords {
  /** By path, without its keys. */
  readonly #records = new Map<string, State[]>();

  constructor(shown: Iterable<Write>) {
    for (const write of shown) {
      const path = pathOf(write, "");
      if ((this.#records.get(path)?.length ?? 0) >= MOST_COMPARED) continue;
      const { added, removed } = deltaOf(write);
      for (const record of [added, removed].flat().filter(isPlainRecord)) addTo(this.#records, path, record);
    }
  }

  /** `role leader`, `ballot 5 → 4`, `log [term 1, 2]` or `queue gains [7]`. `hasOld` asks for the old value too. */
  text(write: Write, hasOld: boolean): string {
    const { before, after, direction, segments } = write;
    const path = pathOf(write);
    const was = this.#valueText(before, write);
    const is = this.#valueText(after, write);
    if (after === undefined) return `removes ${path}${was.length <= SHORT_LIST / 2 ? ` (was ${was})` : ""}`;
    const isCompacted = [before, after].some((one) => one instanceof Log && one.base > 0);
    const isLong = (value: unknown): boolean => this.#valueText(value, write, 4 * LONGEST).length > SHORT_LIST;
    if (isList(before) && isList(after) && (isCompacted || [before, after].some(isLong)))
      return `${path} ${this.#deltaText(write) || is}`;
    const isLoss = hasOld || isSetback(write) || direction === "shortens" || direction === "clears";
    if (isLoss && before !== undefined && was !== is) return `${path} ${was} → ${is}`;
    return `${path}${segments.length > 0 ? " =" : ""} ${is}`;
  }

  #deltaText(write: Write): string {
    const { before, after } = write;
    const { added, removed } = deltaOf(write);
    const items = added as unknown[];
    if (after instanceof Log && write.direction === "extends" && items.length === 1)
      return `#${after.length} = ${this.#valueText(items[0], write)}`;
    const isCompaction = before instanceof Log && after instanceof Log && before.base !== after.base;
    return (
      [
        ...(equal(removed, []) ? [] : [`loses ${this.#valueText(removed, write)}`]),
        ...(equal(added, []) ? [] : [`gains ${this.#valueText(added, write)}`]),
        ...(isCompaction ? [`is compacted up to entry ${after.base}`] : []),
      ].join(" and ") + (after instanceof Log && after.length > 1 ? ` (now ${after.length} entries)` : "")
    );
  }

  #valueText(value: unknown, write: Write, longest = LONGEST): string {
    const name = nameOf(write);
    const peers = this.#records.get(pathOf(write, "")) ?? [];
    const items = isList(value) ? value.slice(value instanceof Log ? value.base : 0) : [value];
    const whole = briefText(isList(value) ? items : value, name, longest);
    if (items.length === 0 || !items.every(isPlainRecord)) return whole;
    const fields = [...new Set(items.flatMap(Object.keys))];
    const varying = fields.filter((field) => [...peers, ...items].some((one) => !equal(one[field], items[0]![field])));
    const [only] = varying;
    if (isList(value) && varying.length === 1 && fields.length > 1)
      return `[${only} ${briefText(
        items.map((item) => item[only!]),
        only!,
        longest,
      ).slice(1)}`;
    if (whole.length <= SHORT_LIST) return whole;
    const told = varying.length === 0 ? fields : varying;
    // A record that does not fit loses its last fields, so the longest come last.
    if (briefText(items[0], name, 4 * longest).length > longest)
      told.sort((a, b) => briefText(items[0]![a], a).length - briefText(items[0]![b], b).length);
    const shorter = items.map((item) => Object.fromEntries(told.map((field) => [field, item[field]])));
    const text = briefText(isList(value) ? shorter : shorter[0], name, longest);
    return told.length === fields.length ? text : text.replace(/(?:, and \d+ more)?}(]?)$/, ", …}$1");
  }
}
