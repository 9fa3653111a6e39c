import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";

test.each(["mongodb", "replica-set"])("in %s, an isolated secondary costs few bytes and catches up", (protocol) => {
  const runWith = (faults: string) =>
    run(`{ version: 1, protocol: ${protocol}, duration: 23s, workload: { rate: 20/s, operations: [write], from: 13s, until: 21s },
      faults: [${faults}], network: { transport: datagram }, expect: { converged: { within: 500ms } } }`);
  const isolated = runWith("{ at: 13s, for: 8s, isolate: follower }");
  expect(isolated.verdict).toBe("pass");
  // Without the fault, each write is sent three times. Catching up adds a fourth, and the probes a quarter of one.
  expect(isolated.metrics["bytes.sent"]).toBeLessThan(1.5 * runWith("").metrics["bytes.sent"]!);
});
