/** The test that `splitbrain new protocol` writes, on two small protocols as a newcomer writes them. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { protocolTestTemplate } from "../../sim/scaffold/protocol.ts";
import { run, scenarios, withMutant, type AnyProtocol } from "../../sim/index.ts";
import election from "./first-protocols/election.ts";
import register from "./first-protocols/register.ts";
import { sampled } from "../cases.ts";

/** As many runs as the written test makes. */
const numRuns = Number(/numRuns: ([\d_]+)/.exec(protocolTestTemplate)?.[1]?.replaceAll("_", ""));
const keepsItsPromises = (protocol: AnyProtocol) =>
  fc.property(scenarios(protocol), (scenario) => run(scenario).verdict !== "fail");
const protocols: { readonly [name: string]: AnyProtocol } = { election, register };
const mistakes = Object.entries(protocols).flatMap(([name, { mutants = {} }]) =>
  Object.keys(mutants).map((mistake) => [name, mistake] as const),
);

describe("the test that `new protocol` writes", () => {
  it.each(mistakes)("finds in the %s: %s", { timeout: 120_000 }, (name, mistake) => {
    const { failed } = fc.check(keepsItsPromises(withMutant(protocols[name] as AnyProtocol, mistake)), {
      numRuns,
      seed: 1,
      endOnFailure: true,
    });
    expect(failed).toBe(true);
  });

  it.each([
    ["election", sampled(20, 300)],
    ["register", sampled(8, 60)],
  ] as const)("is green for a right %s, here %i times", { timeout: 120_000 }, (name, runs) => {
    fc.assert(keepsItsPromises(protocols[name] as AnyProtocol), { numRuns: runs, seed: 2 });
  });
});
