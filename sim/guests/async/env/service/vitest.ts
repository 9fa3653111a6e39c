/** The module `vitest` for a scenario's test: its assertions, without its runner. */
import { withRefused } from "../host.ts";
import { callerPlace } from "./places.ts";
import { countedAssert, tally, watchChai, type ChaiAssertions } from "./tally.ts";
import { watchMatchers } from "./vacuous.ts";

interface Chai extends ChaiAssertions {
  use(plugin: unknown): void;
  readonly expect: (value: unknown, message?: string) => unknown;
  readonly assert: unknown;
}

interface Matchers {
  readonly GLOBAL_EXPECT: symbol;
  readonly ASYMMETRIC_MATCHERS_OBJECT: symbol;
  setState(state: object, expect: object): void;
  getState(expect: object): unknown;
  readonly [plugin: `Jest${string}`]: unknown;
}

const HINT = "A scenario's test exports `setup`, `client` and `check`, and uses only vitest's `expect` and `assert`.";
const RUNNER = "test it describe suite beforeAll afterAll beforeEach afterEach onTestFinished";

/** `expect` and `assert` are undefined until `install` is called with Chai and vitest's matchers. */
export function createVitest(): object {
  const vitest = withRefused(
    { expect: undefined as unknown, assert: undefined as unknown, install, watchChai },
    "vitest",
    RUNNER,
    HINT,
  );

  function install(chai: Chai, matchers: Matchers): void {
    for (const plugin of ["JestExtend", "JestChaiExpect", "JestAsymmetricMatchers"] as const) {
      chai.use(matchers[plugin]);
    }
    watchChai(chai, false);
    const expect = (value: unknown, message?: string): unknown => {
      tally.assertions += 1;
      return watchMatchers(chai.expect(value, message) as object, value, callerPlace(), () => tally.ofChai);
    };
    const { extend } = chai.expect as unknown as { extend(expect: object, added: object): void };
    Object.assign(expect, chai.expect, Reflect.get(globalThis, matchers.ASYMMETRIC_MATCHERS_OBJECT), {
      extend: (added: object) => void extend.call(chai.expect, expect, added),
      getState: () => matchers.getState(expect),
      soft: expect,
      unreachable: (message = "expected not to be reached") =>
        (chai.assert as { fail(text: string): never }).fail(message),
    });
    withRefused(expect, "expect", "poll", "Put the assertion in `check`, which is retried until it passes.");
    Reflect.set(globalThis, matchers.GLOBAL_EXPECT, expect);
    matchers.setState({ assertionCalls: 0 }, expect);
    Object.assign(vitest, { expect, assert: countedAssert(chai.assert as never) });
  }

  return vitest;
}
