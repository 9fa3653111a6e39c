import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";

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

test("a variant that modifies a bundled rule's result fails, and one that copies it passes", () => {
  const bundled = protocols["crdt-g-set"]!.rules!["join"];
  const modifying = (...inputs: unknown[]) => Object.assign(bundled(...inputs), { extra: true });
  const copying = (...inputs: unknown[]) => ({ ...bundled(...inputs) });

  expect(resultOfOneAddition("crdt-g-set", { join: modifying }).violations[0]?.message).toContain("TypeError");
  expect(resultOfOneAddition("crdt-g-set", { join: copying }).verdict).toBe("pass");
});
