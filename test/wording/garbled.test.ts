// @module-tag extended
/** Nothing may recover a fact from our own sentences: with all of them garbled, every result must stay the same. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundledScenarios } from "../../sim/scenario/bundled.ts";
import { slow } from "../cases.ts";
import { buildGarbled } from "./garble.ts";
import * as plain from "./probe.ts";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
let [garbled, folder] = [plain, ""];

beforeAll(async () => {
  // The bundle finds its packages from there.
  mkdirSync(pathOf("../../node_modules/.cache"), { recursive: true });
  folder = mkdtempSync(pathOf("../../node_modules/.cache/garbled-"));
  await buildGarbled(pathOf("probe.ts"), `${folder}/probe.mjs`);
  garbled = await import(`${folder}/probe.mjs`);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const restored = (value: unknown): unknown => JSON.parse(JSON.stringify(value).normalize("NFKC"));

async function expectSame(probe: (program: typeof plain) => unknown): Promise<void> {
  const [ours, other] = [await probe(plain), await probe(garbled)];
  expect(other).not.toEqual(ours);
  expect(restored(other)).toEqual(restored(ours));
}

const scenario = (text: string): string => `version: 1\nnetwork: { latency: 1ms..5ms }\n${text}`;

const scenarios = {
  "a stale read": scenario(`protocol: raft
options: { mutant: local-reads }
duration: 3s
workload: { clients: 3, rate: 40/s, keys: { count: 1 } }
faults: [{ at: 1s, for: 1s, isolate: leader }]
expect: { linearizable: true }`),
  "a missed limit, after a rollback": scenario(`protocol: primary-backup
options: { replication: asynchronous }
roles: { controller: 3, database: 2 }
duration: 7s
workload: { clients: 2, rate: 10/s, keys: { count: 1 }, operations: { add: 100 } }
faults: [{ at: 2s, for: 3s, isolate: role(primary) }]
expect: { latency.max: "< 10ms" }`),
  "a violation that does not occur": scenario(`protocol: raft
duration: 2s
workload: { clients: 1, rate: 5/s }
faults: [{ at: 1s, for: 200ms, crash: leader, amid: sync }]
expect: { linearizable: false }`),
  "a cycle of transactions": bundledScenarios["sharded-transactions/write-skew"]!,
  "an expected violation": bundledScenarios["crdt/cart-lost"]!,
  "a passing limit": bundledScenarios["two-phase-commit/coordinator-down"]!,
  "a protocol's own wording": bundledScenarios["experiments/kafka-isr-shrink"]!,
};

test.each(Object.entries(scenarios))("%s has the same verdicts, steps and panels", slow, (_, source) =>
  expectSame((program) => program.replayOf(program.traceOf(source))),
);

test("a wrong scenario has the same errors and replacements", () =>
  expectSame((program) => program.errorsIn("version: 1\nprotocol: raft\nnodse: 3\nnetwork:\n\u200bloss: 1%")));

test("statements and lock waits make the same rows", () => expectSame((program) => program.lockWaitRows()));

// Three replicas differ at first and two in the end, so the failure's sentence changes while it shrinks.
test("a failure shrinks to the same scenario, in as many attempts", slow, () => {
  const source = scenario(`protocol: lww-register
nodes: 3
duration: 3s
workload: { clients: 3, rate: 20/s, keys: { count: 1 }, until: 1s }
faults: [{ at: 200ms, isolate: n1 }, { at: 300ms, isolate: n2 }]
expect: { converged: { within: 1s } }`);
  return expectSame((program) => program.shrunkOf(source, 40));
});
