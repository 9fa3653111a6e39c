/** Stale reads of the sibling store, recounted from the replicas' version vectors instead of the clients' values. */
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { slow } from "../cases.ts";
import { traced } from "./traced.ts";

const store = (fields: object) => traced(stringify({ protocol: "quorum-store-siblings", ...fields }));

test("a read that misses an acknowledged write is stale by that write's age", () => {
  const { result } = store({
    options: { R: 1, W: 2 },
    duration: "9s",
    workload: {
      script: [
        { at: "2s", client: "c1", to: "n1", write: "x", value: "a" },
        { at: "3s", client: "c2", to: "n3", read: "x" },
        { at: "3s", client: "c1", to: "n1", read: "x" },
      ],
    },
    faults: [{ at: "1s", for: "3s", isolate: "n3" }],
  });
  expect(result.metrics["staleness.share"]).toBe(0.5);
  expect(result.metrics["staleness.time.maxNs"]).toBeGreaterThan(0.9e9);
  expect(result.metrics["staleness.time.maxNs"]).toBeLessThan(1e9);
});

const FAULTS = [
  { at: "1s", for: "1s", partition: [["n1", "n2"], ["n3"]] },
  { at: "2500ms", for: "500ms", crash: "n1" },
];

test.each([
  { replace: 1, read: 2 },
  { replace: 3, delete: 1, read: 6 },
])("overlapping quorums have none: %j", (operations) => {
  const workload = { rate: "100/s", keys: 2, clients: 5, operations };
  const { result } = store({ options: { R: 2, W: 2 }, nodes: 3, duration: "4s", workload, faults: FAULTS });
  expect(result.metrics["staleness.share"]).toBe(0);
});

test.each([1, 2, 3])("with seed %d, a read is stale if its context lacks an acknowledged write's dot", slow, (seed) => {
  const workload = { rate: "100/s", keys: 2, clients: 5, retry: false };
  const { result, events } = store({
    options: { R: 1, W: 1 },
    seed,
    nodes: 3,
    duration: "4s",
    workload,
    faults: FAULTS,
  });
  const dots = new Map<unknown, readonly [string, number]>();
  const contexts = new Map<number, Record<string, number>>();
  for (const { kind, operation, data } of events.filter((one) => one.kind === "send")) {
    const { item, token, type } = Object(data);
    item?.dots?.forEach((dot: [string, number], at: number) => dots.set(item.value[at], dot));
    if (kind === "send" && type === "ok") contexts.set(operation, token ?? {});
  }
  const writes = events.filter(({ kind, name }) => kind === "ok" && name === "replace");
  const reads = events.filter(({ kind, name }) => kind === "ok" && name === "read");
  const stale = reads.filter(({ operation, key }) => {
    const begun = events.find((one) => one.kind === "invoke" && one.operation === operation)!.id;
    return writes.some((write) => {
      const [actor, nth] = dots.get(Object(write.data)[1])!;
      return write.key === key && write.id < begun && (contexts.get(operation)![actor] ?? 0) < nth;
    });
  });
  expect(stale.length).toBeGreaterThan(5);
  expect(result.metrics["staleness.share"]).toBeCloseTo(stale.length / reads.length, 6);
});
