/** `writes.discarded` against a count from the replicas' values in the trace, which uses no timestamp. */
import { expect, test } from "vitest";
import { run } from "../runs.ts";
import { applyChange } from "../../sim/trace/change.ts";
import type { Annotation, TraceEvent } from "../../sim/trace/event.ts";
import { scenarioOf } from "../alerts/scenario.ts";

/** The replicas converge, so a write lost unless it is the final value, or a write replaced it where that first appeared. */
function counts(text: string, valuesIn: (shown: any) => { [key: string]: unknown }) {
  const shown: any[] = [];
  const acknowledged = new Set<unknown>();
  const stored = new Set<unknown>();
  const kept = new Set<unknown>();
  const event = ({ kind, name, data }: TraceEvent) =>
    void (kind === "ok" && name === "write" && acknowledged.add(data));
  const annotation = (one: Annotation): void => {
    if (one.type !== "change") return;
    const before = shown[one.node] ? valuesIn(shown[one.node]) : {};
    shown[one.node] = applyChange(shown[one.node], one.change);
    for (const [key, value] of Object.entries(valuesIn(shown[one.node])))
      if (stored.size < stored.add(value).size) kept.add(before[key]);
  };
  const { result } = run(scenarioOf(text), { sinks: [{ event, annotation }] });
  for (const value of Object.values(valuesIn(shown[0]))) kept.add(value);
  return {
    reported: result.metrics["writes.discarded"],
    counted: [...acknowledged].filter((v) => !kept.has(v)).length,
  };
}

const valuesOf = (copies: object) => Object.fromEntries(Object.entries(copies).map(([key, { value }]) => [key, value]));
const discarded = (text: string) => run(scenarioOf(text)).result.metrics["writes.discarded"];

test.each<[string, (shown: any) => { [key: string]: unknown }]>([
  ["lww-register", ({ registers }) => valuesOf(registers)],
  ["quorum-store\noptions: { W: ONE }", ({ items }) => valuesOf(items)],
  ["crdt-lww-register", ({ values }) => values],
  ["crdt-lww-register\noptions: { by: operation }", ({ values }) => values],
])("%s, with a partition and a fast clock", (protocol, valuesIn) => {
  const { reported, counted } = counts(
    `protocol: ${protocol}
duration: 3s
workload: { rate: 60/s, keys: 2, operations: [write], until: 1500ms }
faults: [{ at: 200ms, for: 500ms, isolate: n1 }, { at: 900ms, skew: { nodes: n2, by: 200ms } }]
expect: { invariants: true }`,
    valuesIn,
  );
  expect(counted).toBeGreaterThan(0);
  expect(reported).toBe(counted);
});

test.each([
  ["lww-register", "write"],
  ["quorum-store", "write"],
  ["crdt-lww-cart", "add"],
])("%s discards one of two simultaneous writes, and none that a later write had seen", (protocol, f) => {
  const step = (at: string, n: number) => `{ at: ${at}, client: c${n}, to: n${n}, ${f}: k }`;
  const script = [step("100ms", 1), step("100ms", 2), step("900ms", 1)].join(", ");
  const network = "network: { latency: 1ms }";
  expect(discarded(`protocol: ${protocol}\nduration: 1s\n${network}\nworkload: { script: [${script}] }`)).toBe(1);
});

test("overlapping quorums order the writes of one client, even at a coordinator that missed one", () => {
  const script = "[{ at: 200ms, client: c1, to: n2, write: k }, { at: 401ms, client: c1, to: n1, write: k }]";
  const text = `protocol: quorum-store\nduration: 1s\nworkload: { script: ${script}, network: { latency: 1ms } }
faults: [{ at: 100ms, for: 300ms, isolate: n1 }]\nnetwork: { latency: 20ms }\n`;
  expect(discarded(`${text}options: { W: QUORUM, antiEntropy: 0s }`)).toBe(0);
  expect(discarded(`${text}options: { W: ONE, antiEntropy: 0s }`)).toBe(1);
});

test("Raft has no such figure", () => {
  expect(discarded("protocol: raft\nduration: 500ms")).toBeNull();
});

test.each(["quorum-store-siblings", "crdt-mv-register"])(
  "%s keeps concurrent writes, unless disks are lost",
  (name) => {
    const text = `protocol: ${name}\nduration: 2s\nworkload: { rate: 60/s, keys: 1, until: 1s }\n`;
    expect(discarded(`${text}faults: [{ at: 200ms, for: 500ms, isolate: n1 }]`)).toBe(0);
    expect(discarded(`${text}faults: [{ at: 1500ms, for: 10ms, crash: all, lose: disk }]`)).toBeNull();
  },
);
