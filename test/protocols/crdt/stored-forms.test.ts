/** A rule's stored form shares and lists large records. No run may be able to tell it from the exported rule. */
import { expect, test } from "vitest";
import { storedForm } from "../../../protocols/crdt/editor.ts";
import { types } from "../../../protocols/crdt/index.ts";
import { protocols } from "../../../protocols/index.ts";
import { listingOf } from "../../../sim/data/listing.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { run } from "../../../sim/run/run.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { dated } from "../../cases.ts";

const hasStoredForm = (rule: object | undefined): boolean => rule !== undefined && storedForm(rule) !== rule;

const forms = types.flatMap(({ name, join, effect }) => [
  ...(hasStoredForm(join) ? [[name, "state"] as const, [name, "delta"] as const] : []),
  ...(hasStoredForm(effect) ? [[name, "operation"] as const] : []),
]);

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

test("the sets, the texts and the tree have stored forms", () => {
  const names = new Set(forms.map(([name]) => name));
  expect([...names]).toEqual(["g-set", "2p-set", "or-set", "orswot", "lww-element-set", "rga", "fugue", "tree"]);
});

test.each(forms)("%s by %s runs the same with its exported rules", (name, by) => {
  const base = protocols[`crdt-${name}`]!;
  const wrapped = {
    join: (...inputs: unknown[]) => base.rules.join(...inputs),
    effect: (...inputs: unknown[]) => base.rules.effect(...inputs),
  };

  const stored = runWith(base, {}, by);
  const exported = runWith(base, wrapped, by);

  expect(stored.listedPayloads).toBeGreaterThan(0);
  expect(exported.listedPayloads).toBe(0);
  expect(stored.result.violations).toEqual([]);
  expect(stored.result.digest).toBe(exported.result.digest);
  expect(stored.result.metrics).toEqual(exported.result.metrics);
});
