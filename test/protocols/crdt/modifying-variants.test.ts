import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../../sim/run/run.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { modifiedRules, modifyingVariants, scenarioFor } from "./modifying-variants.ts";

/** From a build of 50c46890, whose rules never froze, shared or cached what they returned. */
const DIGESTS: { readonly [variant: string]: string } = {
  "g-set evicts in join": "cf7eb05434d1c241",
  "g-set adds in join": "3f64d2f2e04fa203",
  "g-set evicts in effect": "d54c66dead96e3e2",
  "g-set truncates its value": "2531db2f7786718b",
  "2p-set drops a tombstone": "9fe42bd807937f83",
  "2p-set evicts in effect": "8fbbf451a10da46d",
  "or-set drops a tombstone": "20b5dce10ca1f3aa",
  "or-set evicts in join": "e117ce50d54847f1",
  "or-set evicts in effect": "2d4b2e6d8fa9d735",
  "orswot evicts in join": "eb602ac114b7bf3f",
  "orswot adds a dot in join": "d43297d493629377",
  "lww-element-set evicts in join": "e75f3ff7fa7d474d",
  "rga removes in effect": "1a20f0fe3ce4dbbf",
  "rga moves in effect": "b3addd195fd44b44",
  "rga truncates its value": "8f95d7f3cbecd569",
  "fugue moves in effect": "c55d3bc71b6dbf47",
  "tree truncates its log": "f0d2a591002bfe92",
};

test.each(Object.entries(modifyingVariants))("a variant may modify a bundled rule's result: %s", (name, variant) => {
  const base = protocols[`crdt-${variant.type}`]!;
  let modifications = 0;
  const rules = modifiedRules(base.rules, variant, () => (modifications += 1));
  // The variant departs from the type's specification, so the invariants would end the run at the first modification.
  const protocol = { ...base, name: "variant", invariants: [], rules };
  const text = JSON.stringify({ ...scenarioFor(variant), protocol: "variant" });

  const { result } = run(parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] }));

  expect(result.violations).toEqual([]);
  expect(modifications).toBeGreaterThan(0);
  expect(result.digest).toBe(DIGESTS[name]);
});

function resultOfOneAddition(base: string, rules: object) {
  const protocol = { ...protocols[base]!, name: "variant", rules: { ...protocols[base]!.rules, ...rules } };
  const script = [
    { at: "100ms", client: "c1", to: "n1", add: "s", value: 1 },
    { at: "500ms", client: "c1", to: "n1", read: "s" },
  ];
  const text = JSON.stringify({ version: 2, protocol: "variant", nodes: 2, duration: "5s", workload: { script } });
  return run(parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] })).result;
}

test.each(["crdt-2p-set", "crdt-or-set"])("a delta of %s may have null for a record that it leaves alone", (base) => {
  const bundled = protocols[base]!.rules!["mutate"];
  const mutate = (...inputs: unknown[]) => ({ payload: { ...bundled(...inputs).payload, removed: null } });
  expect(resultOfOneAddition(base, { mutate }).verdict).toBe("pass");
});

test("the first join of an orswot drops an initial element that has no dots", () => {
  expect(resultOfOneAddition("crdt-orswot", { initial: { 1000: {} } }).verdict).toBe("pass");
});
