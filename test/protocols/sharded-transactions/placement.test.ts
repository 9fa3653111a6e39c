import { expect, test } from "vitest";
import { run } from "../../../sim/library.ts";

test("adding a node that does not run a shard says where parts run", () => {
  const { violations } = run({
    version: 1,
    protocol: "sharded-transactions",
    options: { shard: { instances: 1, replicas: 3 } },
    roles: { coordinator: 1, storage: 4 },
    duration: "700ms",
    workload: { clients: 0 },
    faults: [{ at: "400ms", "shard-1/addLearner": "storage-4" }],
  } as never);
  expect(violations[0]!.message).toMatch(/^storage-4's .* does not run shard-1\. A part runs on .* its `replicas`/);
});
