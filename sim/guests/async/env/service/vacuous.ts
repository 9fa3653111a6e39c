/** Finds assertions that hold whatever the system does. */
import type { Oversights } from "../../service-bridge.ts";
import { perBoot } from "../reset.ts";

type Vacuous = Oversights["vacuous"][number];
type Reason = Vacuous["reason"];

/** By place. One evaluation that could have failed clears a place for the rest of the run. */
const reasons = perBoot(new Map<string, Reason | undefined>());

export function noteEvaluation(place: string, reason: Reason | undefined): void {
  if (place !== "" && (reason === undefined || !reasons.has(place))) reasons.set(place, reason);
}

export const vacuousAssertions = (): Vacuous[] =>
  [...reasons].flatMap(([place, reason]) =>
    reason === undefined ? [] : [{ place: place.replace(/:\d+$/, ""), reason }],
  );

const OF_TRUTH = new Set(["", "strict", "ok", "isOk"]);
const OF_EQUALITY = new Set(["equal", "strictEqual", "deepEqual", "deepStrictEqual"]);

/** `method` is a function of `assert`, or "" for `assert` itself. */
export function flawOfAssert(method: string, [actual, second]: readonly unknown[]): Reason | undefined {
  if (OF_EQUALITY.has(method)) return actual === undefined && second === undefined ? "undefined" : undefined;
  if (!OF_TRUTH.has(method)) return undefined;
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
  noteEvaluation(place, "matcher");
  const end = (reason?: Reason): void => {
    if (reasons.get(place) === "matcher") reasons.delete(place);
    noteEvaluation(place, reason);
  };
  const follow = (link: object, owner?: object, name: PropertyKey = ""): object =>
    new Proxy(link, {
      get(_, key) {
        const before = evaluated();
        try {
          const next: unknown = Reflect.get(link, key);
          return Object(next) === next && evaluated() === before ? follow(next as object, link, key) : next;
        } finally {
          if (evaluated() !== before) end();
        }
      },
      apply(matcher, _, parts: unknown[]) {
        end(flawOfMatcher(name, actual, parts));
        return Reflect.apply(matcher as () => unknown, owner, parts);
      },
    });
  return follow(chain);
}
