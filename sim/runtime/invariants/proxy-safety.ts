/**
 * Decides from an invariant's source whether it could tell a proxy from the value behind it. That takes a second way to
 * reach the value: a constant, a request, an event or an outer variable.
 */
import type { CheckRecord } from "../../protocol/invariants/check-record.ts";
import { sourceOf } from "../../protocol/variants/function-source.ts";
import { readsOutside, storesOutside, withPureHelpers } from "./outer-names.ts";

export interface ProxySafety {
  /** Plain records may have proxies too, and not only logs and sorted maps. */
  readonly canProxyRecords: boolean;
  /** It can get a collection in another way than from a state. */
  readonly mayCompareCollections: boolean;
  /** It also assigns to an outer variable, which a repeated evaluation would do again. */
  readonly storesOutside: boolean;
  /** Its records have no proxies, but it has no side effects, so an extra evaluation with proxies can find its reads. */
  readonly isRehearsed: boolean;
  /** Its source text, with that of its helpers if it is rehearsed. */
  readonly source: string;
}

const HOOKS = ["begin", "onChange", "onClientChange", "onReply", "onEnd"];

/** By declared invariant. Finding helpers is too slow to repeat in each run. */
const reachedFrom = new WeakMap<object, object[] | undefined>();

export function proxySafetyOf(check: CheckRecord): ProxySafety {
  const functions = functionsOf(check);
  const usesOutside = functions.some(readsOutside);
  const mayCompareCollections = hasOtherInputs(check) || usesOutside;
  if (usesOutside && !reachedFrom.has(check.declared)) reachedFrom.set(check.declared, withPureHelpers(functions));

  const reached = reachedFrom.get(check.declared);
  return {
    canProxyRecords: check.origin === "added" && !mayCompareCollections,
    mayCompareCollections,
    storesOutside: mayCompareCollections && functions.some(storesOutside),
    isRehearsed: reached !== undefined,
    source: (reached ?? functions).map(sourceOf).join("\n"),
  };
}

export const sourcesOf = (check: CheckRecord): string[] => functionsOf(check).map(sourceOf);

/** An event or a reply may contain a value that is also in a state. */
const hasOtherInputs = ({ declared }: CheckRecord): boolean =>
  declared.onEvent !== undefined || declared.onReply !== undefined;

/** The functions that the user wrote. */
function functionsOf({ declared, predicate }: CheckRecord): object[] {
  const hooks = HOOKS.map((name) => Reflect.get(declared, name));
  const candidates = predicate === undefined ? [...hooks, ...Object.values(declared.onEvent ?? {})] : [predicate];
  return candidates.filter((candidate) => typeof candidate === "function");
}
