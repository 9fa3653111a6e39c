/** Joins and effects share and list large records. No run may be able to tell them from plain copies. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { listingOf } from "../../../sim/data/listing.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { dated, slow } from "../../cases.ts";

const JOINED = ["g-set", "2p-set", "or-set", "orswot", "lww-element-set"];
const BY_OPERATION = ["g-set", "2p-set", "or-set", "lww-element-set", "rga", "fugue", "tree"];

const forms = [
  ...JOINED.flatMap((name) => [[name, "state"] as const, [name, "delta"] as const]),
  ...BY_OPERATION.map((name) => [name, "operation"] as const),
];

/** Runs the protocol under faults, and counts the payloads that had a listing when their value was computed. */
function runWith(base: AnyProtocol, replaced: object, by: string) {
  let listedPayloads = 0;
  const value = (payload: object): unknown => {
    if ([payload, ...Object.values(payload)].some(listingOf)) listedPayloads += 1;
    return base.rules.value(payload);
  };
  const protocol = { ...base, rules: { ...base.rules, ...replaced, value } };
  const text = `
    version: 2
    protocol: ${base.name}
    seed: ${dated(1)}
    duration: 3s
    options: { by: ${by} }
    workload: { rate: 200/s, keys: 2, until: 2s }
    faults:
      - { at: 500ms, for: 700ms, isolate: n1 }
      - { at: 1400ms, for: 200ms, crash: n2 }
    expect: { invariants: true }`;
  const { result } = run(parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] }));
  return { result, listedPayloads };
}

test.each(forms)("%s by %s runs the same when a variant copies each result", slow, (name, by) => {
  const base = protocols[`crdt-${name}`]!;
  const copying = {
    join: (...inputs: unknown[]) => structuredClone(base.rules.join(...inputs)),
    effect: (...inputs: unknown[]) => structuredClone(base.rules.effect(...inputs)),
  };

  const shared = runWith(base, {}, by);
  const copied = runWith(base, copying, by);

  expect(shared.listedPayloads).toBeGreaterThan(0);
  expect(copied.listedPayloads).toBe(0);
  expect(shared.result.violations).toEqual([]);
  expect(shared.result.digest).toBe(copied.result.digest);
  expect(shared.result.metrics).toEqual(copied.result.metrics);
});

test("modifying a rule's result throws, however small it is", () => {
  const set = protocols["crdt-g-set"]!.rules.join({ a: true }, { b: true });
  const { initial, effect } = protocols["crdt-rga"]!.rules;
  const text = effect(initial, { remove: ["n1:1"] });

  expect(() => delete set.a).toThrow(TypeError);
  expect(() => (text.removed = {})).toThrow(TypeError);
});
