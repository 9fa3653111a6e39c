/** Counts the assertions that a test evaluates, which are the evidence for its verdict. */
import { boot } from "../host.ts";
import { onReset, perBoot } from "../reset.ts";
import { isInCheck, noteAssertion, noteUnawaited } from "./oversights.ts";
import { callerPlace, isCalledByPackage } from "./places.ts";
import { flawOfAssert, noteEvaluation } from "./vacuous.ts";

/** `ofChai` also rises for assertions that are not counted. */
export const tally = { assertions: 0, ofChai: 0 };
onReset(() => (tally.assertions = tally.ofChai = 0));

/** The errors of failed assertions that have not reached the host. */
export const unreported = perBoot(new Set<unknown>());

const TAKES_PROMISE = new Set(["rejects", "doesNotReject", "instanceOf", "typeOf"]);

type Assertion = (this: unknown, ...parts: unknown[]) => unknown;

/** A promise is truthy and differs from every value, so an assertion about it holds whatever its result. */
function watched(assertion: Assertion, self: unknown, parts: unknown[], isOfPromise: boolean): unknown {
  try {
    const result = assertion.apply(self, parts);
    noteAssertion(true);
    if (isOfPromise) noteUnawaited();
    return result;
  } catch (error) {
    noteAssertion(false);
    if (isInCheck()) tally.assertions -= 1; // If `check` catches it, it is no evidence.
    unreported.add(error);
    throw error;
  }
}

/** Libraries assert their own invariants, which say nothing about the system under test. */
function counted(assertion: Assertion, method: string): Assertion {
  return function (...parts) {
    if (boot.service?.isTest !== true) return assertion.apply(this, parts);
    const place = callerPlace();
    if (isCalledByPackage(place)) return assertion.apply(this, parts);
    noteEvaluation(place, flawOfAssert(method, parts));
    tally.assertions += 1;
    const isOfPromise = parts[0] instanceof Promise !== parts[1] instanceof Promise;
    return watched(assertion, this, parts, isOfPromise && !TAKES_PROMISE.has(method));
  };
}

/** `node:assert` with each of its functions counted. */
export function countedAssert(assert: Assertion, wrappers = new Map<unknown, Assertion>(), key = ""): Assertion {
  if (wrappers.has(assert)) return wrappers.get(assert) as Assertion;
  const wrapper = Object.defineProperty(counted(assert, key), "name", { value: assert.name });
  wrappers.set(assert, wrapper);
  for (const [name, member] of Object.entries(assert)) {
    const isAssertion = typeof member === "function" && /^[a-z]/.test(name);
    Reflect.set(wrapper, name, isAssertion ? countedAssert(member, wrappers, name) : member);
  }
  return wrapper;
}

export interface ChaiAssertions {
  readonly Assertion: { readonly prototype: { assert: Assertion } };
}

/** All of Chai's styles end in one method. vitest counts its calls of `expect` itself. */
export function watchChai({ Assertion: { prototype } }: ChaiAssertions, isCounted: boolean): void {
  const { assert } = prototype;
  prototype.assert = function (...parts) {
    tally.ofChai += 1;
    if (isCounted) tally.assertions += 1;
    const { object, promise } = (this as { readonly __flags?: { [flag: string]: unknown } }).__flags ?? {};
    // Chai's plugins await promises in plugin-specific ways. vitest sets a flag for `resolves` and `rejects`.
    return watched(assert, this, parts, !isCounted && object instanceof Promise && promise === undefined);
  };
}
