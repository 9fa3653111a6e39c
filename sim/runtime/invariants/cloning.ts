/**
 * An invariant reads states through proxies, and may call `structuredClone` to remember a part of one. That function
 * refuses proxies, so inside `withCloning` it is replaced by one that first removes them with `cloneable`.
 */
import { Immutable } from "../../data/immutable.ts";
import { isObject, originalOf } from "../../data/readable/original.ts";
import { copyMemory } from "./memory.ts";

const plain = (value: unknown): unknown => copyMemory(value, plainLeaf, (item) => (isBuiltIn(item) ? item : undefined));

/** Such as a typed array, which `copyMemory` would turn into a record. */
const isBuiltIn = (value: object): boolean => !/ (Object|Array|Map|Set)]/.test(Object.prototype.toString.call(value));

function plainLeaf(leaf: unknown): unknown {
  const value = originalOf(leaf);
  if (value instanceof Immutable) return plain(value.toJSON());
  return isObject(value) ? plain(Array.isArray(value) ? [...value] : { ...value }) : value;
}

/** A copy without proxies, with arrays for logs and records for sorted maps. */
// `copyMemory` does not test its root with `isBuiltIn`, so the value is wrapped in a list.
export const cloneable = (value: unknown): unknown => (plain([value]) as unknown[])[0];

type Scope = <Result>(evaluate: () => Result) => Result;

let scope: Scope = (evaluate) => evaluate();

/** The runtime does not touch the host's globals, so the run's guard supplies the scope that replaces the function. */
export function setCloningScope(given: Scope): void {
  scope = given;
}

/** While `evaluate` runs, `structuredClone` accepts the parts of a state. */
export const withCloning: Scope = (evaluate) => scope(evaluate);
