/**
 * Every mutant is caught, by what its story says that it breaks, within a few seeds of a scenario that brings it out; and
 * the protocol without it passes the same scenario: with the first seed, and in the nightly with all of them.
 */
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { ownMutants } from "../../sim/protocol/parts.ts";
import { coreMutants, hunts, seedsOf, seedThatCatches } from "./hunts.ts";
import { runFile } from "./running.ts";
import { isNightly, sampled } from "../cases.ts";
import { presetMutants } from "./presets/support.ts";

/** These need records as values, or are a preset's. The protocol's own folder has a test that catches each. */
const caughtElsewhere = [
  ...Object.keys(presetMutants),
  "raft/compares-serialized-values", "lww-register/compares-serialized-values"];

describe("mutants", () => {
  it("are all hunted", () => {
    const named = Object.entries(protocols).map(([name, protocol]) => Object.keys(ownMutants(protocol)).map((mutant) => `${name}/${mutant}`));
    expect(named.flat().sort()).toEqual([...Object.keys(hunts), ...caughtElsewhere].sort());
  });

  it.each(Object.entries(hunts))("%s is caught", (name, { by }) => {
    const lean = !isNightly && !coreMutants.includes(name);
    expect(seedThatCatches(name, { lean }), `no seed violates ${by.join(" or ")}`).toBeDefined();
  });
});

describe("the protocols themselves", () => {
  // Other tests run every bundled scenario with its own seed.
  const scenarios = Object.values(hunts).map(({ scenario }) => scenario).filter((file) => isNightly || !file.startsWith("scenarios/"));
  it.each([...new Set(scenarios)])("pass %s under the same seeds", (scenario) => {
    const seeds = sampled(1, seedsOf(scenario));
    for (let seed = 1; seed <= seeds; seed += 1) {
      const failed = runFile(scenario, { seed }).expectations.filter(({ verdict }) => verdict !== "pass");
      expect([seed, failed]).toEqual([seed, []]);
    }
  });
});
