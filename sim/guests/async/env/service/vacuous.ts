/**
 * Finds vacuous assertions, which hold whatever the system does. Each has one of these reasons:
 *
 *     undefined   assert.equal(a.typo, b.typo)   compares undefined with undefined
 *     function    assert(queue.isEmpty)          tests a function without calling it
 *     message     assert(count, 3)               takes its second value as a message
 *     array       assert(rows)                   tests an array, which is truthy even when empty
 *     matcher     expect(count)                  calls no matcher
 */
import type { Oversights } from "../../service-bridge.ts";
import { perBoot } from "../reset.ts";

type Vacuous = Oversights["vacuous"][number];
type Reason = Vacuous["reason"];

/** By place. One evaluation that could have failed clears a place for the rest of the run. */
const reasons = perBoot(new Map<string, Reason | undefined>());

export function noteEvaluation(place: string, reason: Reason | undefined): void {
  if (place === "") return;
  const isSound = reason === undefined;
  if (isSound || !reasons.has(place)) reasons.set(place, reason);
}

export const vacuousAssertions = (): Vacuous[] =>
  [...reasons].flatMap(([place, reason]) =>
    reason === undefined ? [] : [{ place: place.replace(/:\d+$/, ""), reason }],
  );

const TRUTH_METHODS = new Set(["", "strict", "ok", "isOk"]);
const EQUALITY_METHODS = new Set(["equal", "strictEqual", "deepEqual", "deepStrictEqual"]);

/** `method` is a function of `assert`, or "" for `assert` itself. */
export function flawOfAssert(method: string, [actual, second]: readonly unknown[]): Reason | undefined {
  if (EQUALITY_METHODS.has(method)) return actual === undefined && second === undefined ? "undefined" : undefined;
  if (!TRUTH_METHODS.has(method)) return undefined;
  if (typeof actual === "function") return "function";

  // `assert(response.ok, response.status)` is sound, so only two values of one kind look like a comparison.
  const pair = [actual, second];
  if (pair.every((value) => typeof value === "number") || pair.every(Array.isArray)) return "message";
  return Array.isArray(actual) ? "array" : undefined;
}

function flawOfMatcher(matcher: PropertyKey, actual: unknown, parts: readonly unknown[]): Reason | undefined {
  if (matcher === "toBeTruthy") return flawOfAssert("ok", [actual]);
  const isEquality = matcher === "toBe" || matcher === "toEqual" || matcher === "toStrictEqual";
  return isEquality ? flawOfAssert("equal", [actual, parts[0]]) : undefined;
}

/**
 * Follows the chain after `expect(actual)`, which asserts nothing until a matcher is called. Chai also has matchers
 * that are getters, such as `.true`; these raise `evaluated`.
 */
export function watchMatchers(chain: object, actual: unknown, place: string, evaluated: () => number): object {
  // The place counts as lacking a matcher until one is called.
  noteEvaluation(place, "matcher");
  const onMatcher = (reason?: Reason): void => {
    if (reasons.get(place) === "matcher") reasons.delete(place);
    noteEvaluation(place, reason);
  };

  // `link` is one step of the chain, such as `.not`. It is the property `name` of `owner`.
  const follow = (link: object, owner?: object, name: PropertyKey = ""): object =>
    new Proxy(link, {
      get(_, key) {
        const countBefore = evaluated();
        try {
          const next: unknown = Reflect.get(link, key);
          const continuesChain = Object(next) === next && evaluated() === countBefore;
          return continuesChain ? follow(next as object, link, key) : next;
        } finally {
          const wasMatcher = evaluated() !== countBefore;
          if (wasMatcher) onMatcher();
        }
      },
      apply(matcher, _, parts: unknown[]) {
        onMatcher(flawOfMatcher(name, actual, parts));
        return Reflect.apply(matcher as () => unknown, owner, parts);
      },
    });
  return follow(chain);
}
