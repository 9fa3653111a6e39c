import { afterAll, expect, test } from "vitest";
import { Copies } from "../mutated.ts";
import { judgeMutants } from "./mutants.ts";
import type * as Pairs from "./pairs.ts";
import { isNightly } from "../../cases.ts";

const copies = new Copies();
afterAll(() => copies.remove());

// These test the tests, and each needs a build. The nightly tries them all.
for (const mutant of judgeMutants.filter((_, index) => isNightly || index % 16 === 0)) {
  test(`caught: ${mutant.name}`, async () => {
    const { judgedPairs } = await copies.of<typeof Pairs>(mutant, "isolation/pairs.ts");
    const asked = judgedPairs.filter(({ name }) => name.includes(mutant.caughtBy));
    expect(asked.length).toBeGreaterThan(0);
    expect(asked.some(({ run }) => run(2000, { seed: 1, endOnFailure: true }).message !== undefined)).toBe(true);
  });
}
