// @module-tag core
/** One protocol of each family under faults, with and without a mutant. mutants.test.ts runs these in full. */
import { expect, test } from "vitest";
import { familyOf, PROTOCOL_GROUPS } from "../../sim/explain/families.ts";
import { coreMutants, hunts, seedThatCatches } from "./hunts.ts";
import { runFile } from "./running.ts";

test("every family has a mutant here", () => {
  const families = new Set(coreMutants.map((mutant) => familyOf(mutant.split("/")[0]!)));
  expect(families).toEqual(new Set(Object.values(PROTOCOL_GROUPS).flat()));
});

test.each(coreMutants)("%s is caught, and the correct protocol passes the same run", (mutant) => {
  const seed = seedThatCatches(mutant, { lean: true });
  expect(seed).toBeDefined();
  expect(runFile(hunts[mutant]!.scenario, { seed }, { purpose: "search" }).verdict).toBe("pass");
});
