// @module-tag extended
/** Adding a limit to `expect` only adds a check. It never turns a failure into a pass. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { expectationsOf } from "../../sim/run/lean.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { dated, slow } from "../cases.ts";
import { testedProtocols } from "../registry.ts";
import { bundledContext } from "../scenario/bundled.ts";

/** Every run meets it. */
const LIMIT = { "operations.invoked": "< 1000000" };

const parse = (file: object) => parseScenario(JSON.stringify(file), bundledContext);

function failuresOf(file: object): string[] {
  const { expectations } = run(parse(file)).result;
  return expectations.filter(({ verdict }) => verdict === "fail").map(({ name }) => name);
}

/** Returns the checks that fail without the limit. */
function expectSameFailuresWithLimit(file: { readonly expect?: object; readonly [key: string]: unknown }): string[] {
  const failures = failuresOf(file);
  if (failures.length === 0) return [];
  const limited = { ...file, expect: { ...file.expect, ...LIMIT } };
  expect(failuresOf(limited), JSON.stringify(limited)).toEqual(expect.arrayContaining(failures));
  return failures;
}

test.each(Object.keys(protocols))("a limit changes neither the run of %s nor its other checks", (protocol) => {
  for (const version of [1, 2]) {
    const plain = parse({ version, protocol, workload: {} });
    const limited = parse({ version, protocol, workload: {}, expect: LIMIT });
    expect(limited.world).toEqual(plain.world);
    expect(expectationsOf(limited)).toEqual(expect.arrayContaining(expectationsOf(plain)));
  }
});

/** Losing every disk exceeds what any protocol tolerates. */
const withLostDisks = (protocol: string) => ({
  protocol,
  seed: dated(1),
  duration: "4s",
  workload: { rate: "20/s" },
  faults: [{ at: "2s", for: "200ms", crash: "all", lose: "disk" }],
});

test("a limit never turns a failure into a pass", () => {
  const failed = testedProtocols.flatMap((protocol) => expectSameFailuresWithLimit(withLostDisks(protocol)));
  expect(failed).toEqual(expect.arrayContaining(["linearizable", "writes.lost"]));
});

const withMutant = (protocol: string, mutant: string, seed: number) => ({
  protocol,
  seed,
  options: { mutant },
  duration: "6s",
  workload: { rate: "40/s", keys: { count: 2 }, target: "any" },
  faults: [
    { at: "1500ms", for: "1s", isolate: "n1" },
    { at: "3s", for: "300ms", crash: "all" },
  ],
});

test.each([
  ["raft", "follower-reads", "linearizable"],
  ["lww-register", "tells-one-peer-only", "converged"],
])("%s with the mutant %s fails %s with a limit too", (protocol, mutant, guarantee) => {
  expect(expectSameFailuresWithLimit(withMutant(protocol, mutant, 1))).toContain(guarantee);
});

/** A part's mutants have a `/`, and are tried in the protocol that the part comes from. */
test("each bundled mutant that fails without `expect` also fails with a limit", slow, () => {
  const caught = Object.entries(protocols).flatMap(([protocol, { mutants = {} }]) => {
    const ownMutants = Object.keys(mutants).filter((mutant) => !mutant.includes("/"));
    return ownMutants.filter((mutant) => {
      const file = { protocol, seed: dated(1), options: { mutant }, duration: "5s", workload: { rate: "20/s" } };
      return expectSameFailuresWithLimit({ ...file, faults: [{ between: ["1s", "4s"], random: {} }] }).length > 0;
    });
  });
  expect(caught.length).toBeGreaterThan(0);
});
