/** The test that `splitbrain new protocol` writes, on two small protocols as a newcomer writes them. */
import { describe, expect, it } from "vitest";
import { DEFAULT_RUNS } from "../../sim/app/property/options.ts";
import { assertProperty, withMutant, type AnyProtocol } from "../../sim/index.ts";
import election from "./first-protocols/election.ts";
import register from "./first-protocols/register.ts";
import { isNightly, sampled, slow } from "../cases.ts";
import { emptyFolder } from "../cli/cli.ts";

/** The written test makes the default number of runs. */
const numRuns = DEFAULT_RUNS;
const check = (protocol: AnyProtocol, runs: number) =>
  assertProperty(protocol, { search: "hunt", runs, out: emptyFolder() });
const protocols: { readonly [name: string]: AnyProtocol } = { election, register };
const mistakes = Object.entries(protocols).flatMap(([name, { mutants = {} }]) =>
  Object.keys(mutants).map((mistake) => [name, mistake] as const),
);
const IN_CI = ["vote-forgotten", "value-forgotten"];

describe("the test that `new protocol` writes", () => {
  it.each(mistakes.filter(([, mistake]) => isNightly || IN_CI.includes(mistake)))(
    "finds in the %s: %s",
    slow,
    async (name, mistake) => {
      await expect(check(withMutant(protocols[name] as AnyProtocol, mistake), numRuns)).rejects.toThrow(
        "splitbrain view",
      );
    },
  );

  it.each([
    ["election", sampled(8, 300)],
    ["register", sampled(4, 60)],
  ] as const)("is green for a right %s, here %i times", { timeout: 120_000 }, async (name, runs) => {
    expect(await check(protocols[name] as AnyProtocol, runs)).toMatchObject({ runs });
  });
});
