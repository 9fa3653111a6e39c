import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { driveNow } from "../../sim/run/drive.ts";
import { review } from "../../sim/run/run.ts";
import { load } from "../../sim/scenario/load.ts";
import { OBSERVERS } from "../../sim/observe/index.ts";

it("checks a run's limits within 1,000 steps, however little wall time they take", () => {
  const text = "{ version: 1, protocol: lww-register, nodes: 2, duration: 10s, workload: { rate: 100/s } }";
  const scenario = load({ text, file: "s.yaml", protocols });
  // The later runs are compiled, and so faster.
  for (let round = 0; round < 10; round += 1) {
    const { run } = driveNow(scenario, OBSERVERS, { purpose: "report" }, { abortReason: () => "out of memory" });
    expect(run.world.steps()).toBeLessThanOrEqual(1000);
    expect(review(run).result.givenUp).toContain("out of memory");
  }
});
