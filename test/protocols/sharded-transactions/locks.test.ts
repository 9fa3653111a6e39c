import { expect, it } from "vitest";
import { run } from "../../../sim/index.ts";

// A final read takes about 60 ms, and its locks on other shards are released a few message delays after that.
it.each([3_050, 3_055, 3_060, 3_065])("a run that ends at %i ms, during a final read, leaves no locks", (endMs) => {
  const { verdict, notAsked = [] } = run({
    version: 1,
    protocol: "sharded-transactions",
    roles: { coordinator: 1, storage: 3 },
    duration: `${endMs}ms`,
    network: { latency: "5ms" },
    workload: {
      until: "1s",
      final: { after: "2s" },
      clients: 1,
      keys: { count: 4 },
      operations: { transfer: 1 },
      rate: "5/s",
    },
    guarantees: "off",
  } as never);
  expect([verdict, notAsked]).toEqual(["pass", []]);
});
