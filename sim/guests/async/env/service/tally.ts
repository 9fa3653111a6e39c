/** Counts the assertions that a test evaluates, which are the evidence for its verdict. */
import { boot } from "../host.ts";
import { onReset, perBoot } from "../reset.ts";
import { isCalledByPackage } from "./places.ts";

export const tally = { assertions: 0 };
onReset(() => (tally.assertions = 0));

/** The errors of failed assertions that have not reached the host. */
export const unreported = perBoot(new Set<unknown>());

type Assertion = (this: unknown, ...parts: unknown[]) => unknown;

function watched(assertion: Assertion, self: unknown, parts: unknown[]): unknown {
  try {
    return assertion.apply(self, parts);
  } catch (error) {
    unreported.add(error);
    throw error;
  }
}

/** Libraries assert their own invariants, which say nothing about the system under test. */
function counted(assertion: Assertion): Assertion {
  return function (...parts) {
    if (boot.service?.isTest !== true || isCalledByPackage()) return assertion.apply(this, parts);
    tally.assertions += 1;
    return watched(assertion, this, parts);
  };
}

/** `node:assert` with each of its functions counted. */
export function countedAssert(assert: Assertion, wrappers = new Map<unknown, Assertion>()): Assertion {
  if (wrappers.has(assert)) return wrappers.get(assert) as Assertion;
  const wrapper = Object.defineProperty(counted(assert), "name", { value: assert.name });
  wrappers.set(assert, wrapper);
  for (const [name, member] of Object.entries(assert)) {
    const isAssertion = typeof member === "function" && /^[a-z]/.test(name);
    Reflect.set(wrapper, name, isAssertion ? countedAssert(member, wrappers) : member);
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
    if (isCounted) tally.assertions += 1;
    return watched(assert, this, parts);
  };
}
