/** Finds out from a function's source whether it uses anything but its arguments, and which helpers it uses. */
import { factsOf, type Access } from "../../protocol/variants/function-source.ts";
import { isMutable } from "./memory.ts";

const BUILT_IN = new Set(
  `undefined Array BigInt Boolean Error Infinity JSON Map Math NaN Number Object Set String console isFinite isNaN
  parseFloat parseInt __name`.split(/\s+/),
);
const ADDS = new Set(["set", "add", "push", "unshift"]);
const KEEPS_NOTHING = new Set([
  "equal",
  "includes",
  "indexOf",
  "has",
  "get",
  "test",
  "some",
  "every",
  "find",
  "filter",
  "map",
]);

const isOuter = ({ variable }: Access): boolean => variable !== undefined && !BUILT_IN.has(variable);
const calledName = ({ keys, variable }: Access): string => (keys.length > 0 ? keys.at(-1) : variable) ?? "";

/** Whether it uses `this`, or a constant, variable or function that it does not declare itself. */
export function readsOutside(code: object): boolean {
  const { accesses, usesThis } = factsOf(code);
  return usesThis || accesses.some(isOuter);
}

/** Whether it assigns to an outer variable, or adds to one. */
export function storesOutside(code: object): boolean {
  const { assigned, called } = factsOf(code);
  return assigned.some(isOuter) || called.some((callee) => isOuter(callee) && ADDS.has(calledName(callee)));
}

type Scopes = readonly Record<string, any>[];

let scopesOf = (_code: object): Scopes => [];

/** JavaScript hides a function's outer variables, so the platform supplies them, from the innermost scope outwards. */
export function setScopeReader(given: typeof scopesOf): void {
  scopesOf = given;
}

/** More than this are taken to be a library. */
const MAX_FUNCTIONS = 40;

/**
 * These functions and the helpers that they reach through outer variables. Undefined if any of them may have a side
 * effect, so that it must not be called more often than its author expects.
 */
export function withPureHelpers(functions: readonly object[]): object[] | undefined {
  const reached = new Set(functions);
  for (const code of reached) {
    const { called, escapes, usesThis, accesses } = factsOf(code);
    const logs = accesses.some(({ variable }) => variable === "console");
    if (usesThis || logs || storesOutside(code) || reached.size > MAX_FUNCTIONS) return undefined;

    const calls = called.filter((callee) => !KEEPS_NOTHING.has(calledName(callee)));
    const used = [...calls, ...escapes].filter(isOuter);
    const scopes = used.length > 0 ? scopesOf(code) : [];
    for (const access of used) {
      const scope = scopes.find((candidate) => access.variable! in candidate);
      if (scope === undefined) return undefined;

      // At a computed key, the collection stands for its entries.
      const value = [access.variable, ...access.keys].reduce((owner, key) => (key ? owner?.[key] : owner), scope);
      if (typeof value === "function") reached.add(value);
      else if (calls.includes(access) || isMutable(value)) return undefined;
    }
  }
  return [...reached];
}
