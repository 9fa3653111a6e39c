import { expect, test } from "vitest";
import { withMachine, withoutMachine } from "../../sim/platform/guard.ts";

/** Whether the clock and promises can be used. */
function allowed(): boolean[] {
  return [() => Date.now(), () => Promise.resolve()].map((use) => {
    try {
      void use();
      return true;
    } catch {
      return false;
    }
  });
}

test("the bans hold during a nested call and after it, and end with the outer call", () => {
  const [during, after] = withoutMachine(() => [withoutMachine(allowed), allowed()]);

  expect(during).toEqual([false, false]);
  expect(after).toEqual([false, false]);
  expect(allowed()).toEqual([true, true]);
});

test("a nested call bans what its caller allowed", () => {
  const besidePromises = withoutMachine(() => [withoutMachine(allowed), allowed()], true);
  const whileLifted = withoutMachine(() => withMachine(() => [withoutMachine(allowed), allowed()]));

  expect(besidePromises).toEqual([
    [false, false],
    [false, true],
  ]);
  expect(whileLifted).toEqual([
    [false, false],
    [true, true],
  ]);
});
