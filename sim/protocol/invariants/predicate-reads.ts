/** What a predicate's source shows about its reads. If the source is unclear, it may read anything. */
import { factsOf, type Access } from "../variants/function-source.ts";

export interface PredicateReads {
  /** It ignores the node that it is called for, so at one instant it has the same result for every node. */
  readonly isClusterWide: boolean;
  /** It may read `all` or `up`, so its result for one node can change with another node. */
  readonly readsOthers: boolean;
  /** It reads only members of arrays from `all` and `up`, so those need no proxy that reports other fields. */
  readonly usesListsAsArrays: boolean;
}

const STATE = 0;
const CONTEXT = 1;
const LISTS: readonly unknown[] = ["all", "up"];
const CLUSTER_FIELDS: readonly unknown[] = [...LISTS, "now", "clockOf", "isPaused"];

const cache = new WeakMap<object, PredicateReads>();

export function readsOf(predicate: object): PredicateReads {
  if (!cache.has(predicate)) cache.set(predicate, analyse(predicate));
  return cache.get(predicate)!;
}

function analyse(predicate: object): PredicateReads {
  const { accesses, escapes, assigned } = factsOf(predicate);
  const ofContext = (list: readonly Access[]) => list.filter(({ root }) => root === CONTEXT).map(({ keys }) => keys);
  const contextReads = ofContext(accesses).filter((keys) => keys.length > 0);
  const isOpaque =
    accesses.some(({ root }) => root === "any") ||
    ofContext(escapes).some((keys) => keys.length === 0) ||
    contextReads.some(([field]) => field === undefined);
  if (isOpaque) return { isClusterWide: false, readsOthers: true, usesListsAsArrays: false };

  // An unused parameter is listed once.
  const usesState = accesses.filter(({ root }) => root === STATE).length > 1;
  const isOfCluster = contextReads.every(([field]) => CLUSTER_FIELDS.includes(field));

  const memberReads = contextReads.filter((keys) => LISTS.includes(keys[0]) && keys.length > 1);
  const losesList = ofContext(escapes).some((keys) => LISTS.includes(keys[0]) && keys.length === 1);
  return {
    isClusterWide: !usesState && isOfCluster && assigned.length === 0,
    readsOthers: contextReads.some(([field]) => LISTS.includes(field)),
    usesListsAsArrays: !losesList && memberReads.every(([, member]) => member !== undefined && member in []),
  };
}
