/**
 * Decides from an invariant's source whether it could tell a proxy from the value behind it. That takes a second way to
 * reach the value: a constant, a request, an event or an outer variable.
 */
import type { CheckRecord } from "../../protocol/invariants/check-record.ts";
import { sourceOf } from "../../protocol/variants/function-source.ts";
import { callsOutside, readsOutside, storesOutside } from "./outer-names.ts";

export interface ProxySafety {
  /** Plain records may have proxies too, and not only logs and sorted maps. */
  readonly canProxyRecords: boolean;
  /** It can get a collection in another way than from a state. */
  readonly mayCompareCollections: boolean;
  /** It also assigns to an outer variable, which a repeated evaluation would do again. */
  readonly storesOutside: boolean;
}

const HOOKS = ["begin", "onChange", "onClientChange", "onReply", "onEnd"];

/** These distinguish a proxy from its record, or compare entries by identity. */
const NEEDS_ORIGINALS = /\b(Log|SortedMap|serialize|inspect)\b|[dD]eep\w*Equal/;

export function proxySafetyOf(check: CheckRecord): ProxySafety {
  const functions = functionsOf(check);
  const mayCompareCollections = hasOtherInputs(check) || functions.some(readsOutside);
  return {
    canProxyRecords: check.origin === "added" && canProxyRecords(check, functions),
    mayCompareCollections,
    storesOutside: mayCompareCollections && functions.some(storesOutside),
  };
}

export const sourcesOf = (check: CheckRecord): string[] => functionsOf(check).map(sourceOf);

function canProxyRecords(check: CheckRecord, functions: readonly object[]): boolean {
  if (hasOtherInputs(check)) return false;
  if (!functions.some(readsOutside)) return true;
  if (check.predicate === undefined || check.isOnCustomProtocol) return false;

  // A helper may also keep a record, and `structuredClone` refuses a proxy.
  const mayNeedOriginals = (code: object): boolean =>
    storesOutside(code) || callsOutside(code) || NEEDS_ORIGINALS.test(sourceOf(code));
  return !functions.some(mayNeedOriginals);
}

/** An event or a reply may contain a value that is also in a state. */
const hasOtherInputs = ({ declared }: CheckRecord): boolean =>
  declared.onEvent !== undefined || declared.onReply !== undefined;

/** The functions that the user wrote. */
function functionsOf({ declared, predicate }: CheckRecord): object[] {
  const hooks = HOOKS.map((name) => Reflect.get(declared, name));
  const candidates = predicate === undefined ? [...hooks, ...Object.values(declared.onEvent ?? {})] : [predicate];
  return candidates.filter((candidate) => typeof candidate === "function");
}
