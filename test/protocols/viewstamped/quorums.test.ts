import { describe, expect, it } from "vitest";
import { ms } from "../../../sim/protocol.ts";
import { bundled, runFile } from "../running.ts";
import { parse, record } from "../wire.ts";

/** One write at `at`. Links between nodes take 10 ms, and those of clients no time. */
function oneWrite(nodes: number, at: string, faults: object[]) {
  const workload = { script: [{ at, client: "c1", to: "n1", write: "k1" }], network: { latency: "0s" } };
  const world = { nodes, duration: "2s", network: { latency: "10ms" } };
  return record(parse(JSON.stringify({ version: 1, protocol: "viewstamped", ...world, workload, faults })));
}

describe.each([1, 2, 3])("with f = %i", (f) => {
  const nodes = 2 * f + 1;
  const last = (count: number): string[] => Array.from({ length: count }, (_, at) => `n${nodes - at}`);

  it("a commit takes 2 delays, 2(n − 1) messages and no disk", () => {
    const run = oneWrite(nodes, "40ms", [{ at: "5ms", diskStall: "all" }]);
    expect(run.result.metrics["latency.maxNs"]).toBe(ms(20));
    expect(run.sent("Prepare", "PrepareOk")).toHaveLength(2 * (nodes - 1));
  });

  it("a commit needs f backups", () => {
    const writes = (down: number) =>
      oneWrite(nodes, "40ms", [{ at: "5ms", crash: last(down) }]).result.metrics["operations.ok"];
    expect([writes(f), writes(f + 1)]).toEqual([1, 0]);
  });

  it("a view change needs f other nodes to start it, and then f + 1 votes", () => {
    const without = (down: number) => oneWrite(nodes, "10ms", [{ at: "50ms", crash: ["n1", ...last(down - 1)] }]);
    const run = without(f);
    expect([run.sent("DoViewChange").length, run.sent("StartView").length]).toEqual([f, nodes - 1]);
    expect(without(f + 1).sent("DoViewChange", "StartView")).toEqual([]);
  });

  it("f nodes recover together, and f + 1 never do", () => {
    const outcome = (count: number) => {
      const { metrics } = oneWrite(nodes, "500ms", [{ at: "50ms", restart: last(count) }]).result;
      return ["replica.recovery.count", "operations.ok", "quorum.lost.count"].map((name) => metrics[name]);
    };
    expect(outcome(f)).toEqual([f, 1, 0]);
    expect(outcome(f + 1)).toEqual([0, 0, 1]);
  });
});

it("recovery waits for the primary, even with replies from a majority", () => {
  const faults = [
    { at: "50ms", restart: "n5" },
    { at: "50ms", for: "1s", block: { from: "n1", to: "n5" } },
  ];
  const { metrics } = oneWrite(5, "10ms", faults).result;
  expect(metrics["replica.recovery.count"]).toBe(1);
  expect(metrics["replica.recovery.maxNs"]).toBeGreaterThan(ms(1000));
});

it("two nodes, and a node that joins, are input errors", () => {
  expect(() => oneWrite(2, "10ms", [])).toThrow("at least 3 nodes");
  expect(() => oneWrite(3, "10ms", [{ at: "1s", join: "n4" }])).toThrow("n4 cannot join");
});

it.each(bundled("viewstamped"))("%s passes", (name) => {
  expect(runFile(`scenarios/${name}.yaml`).expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
});
