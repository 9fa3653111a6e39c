import { expect, test } from "vitest";
import { upgradedResult } from "../../sim/scenario/outcome/stored-result.ts";

const upgraded = (name: string, detail: string, more = {}): unknown =>
  upgradedResult({ expectations: [{ name, detail }], metrics: {}, ...more }).expectations[0];

test("an earlier version's result gets the facts that only its sentences have", () => {
  expect(upgraded("latency.max", "Measured 2s, but expected < 1.5s.")).toMatchObject({
    limit: { comparison: "<", value: 1_500_000_000, text: "< 1.5s" },
    finding: "latency.max is 2s, but expected < 1.5s.",
  });
  const stale = "read of k3 by c2 returned 69 at 3.390s, after c4's write of 73 had completed at 3.3s.";
  expect(upgraded("linearizable", `As expected, it does not hold: ${stale}`)).toMatchObject({
    finding: stale,
    key: "k3",
    brief: { read: "read of k3 by c2 returned 69", rest: ", after c4's write of 73 had completed" },
  });
  expect(upgraded("serializable", "G2-item: T1 read 50, T12 read 50.")).toMatchObject({
    anomaly: "G2-item",
    transactions: [1, 12],
  });
});

test("the sentences of a current result are not read", () => {
  const detail = "Measured 2s, but expected < 1.5s.";
  expect(upgraded("latency.max", detail, { revision: 2 })).toEqual({ name: "latency.max", detail });
});
