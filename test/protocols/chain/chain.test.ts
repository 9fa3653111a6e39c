/** What the paper says of its simulation (§5.1), by the bundled experiments. */
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { run } from "../../runs.ts";
import { load } from "../running.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { protocols } from "../../../protocols/index.ts";

const context = { file: "-", protocols: (name: string) => protocols[name], protocolNames: Object.keys(protocols) };
const measured = (experiment: string, settings: Readonly<Record<string, unknown>>, metric: string): number => {
  const { source } = load(`scenarios/experiments/${experiment}.yaml`);
  const overrides = Object.entries(settings).map(([path, value]) => ({ path, value: JSON.stringify(value) }));
  return run(parseScenario(source, { ...context, overrides })).result.metrics[metric] as number;
};

test("an update through three servers takes 94 ms, and a query 7 ms", () => {
  const median = (operations: object): number =>
    measured(
      "chain-latency",
      { duration: "3s", "workload.until": "2500ms", "workload.operations": operations },
      "latency.p50Ns",
    );
  expect([median({ write: 1 }), median({ read: 1 })]).toEqual([94_000_000, 7_000_000]);
});

test("reads from any of three servers are worth it where 5 % are updates, and no more where 20 % are", slow, () => {
  const answered = (reads: string, write: number): number =>
    measured(
      "chain-throughput",
      {
        duration: "11s",
        "workload.until": "11s",
        "options.reads": reads,
        "workload.operations": { read: 100 - write, write },
      },
      "operations.perSecond",
    );
  const gains = [5, 20].map((write) => answered("any", write) / answered("tail", write));
  expect(gains[0]).toBeGreaterThan(1.2);
  expect(gains[1]).toBeLessThan(1);
});

test("a configuration takes effect although its controller crashes before announcing it", () => {
  // After its pause, controller-3 declares servers dead. Its disk is full when it learns that the change is committed.
  const source = `
version: 1
protocol: chain
options: { heartbeat: 100ms, deadAfter: 250ms }
roles: { controller: 3, server: 3 }
seed: 57
duration: 4.6s
workload: { clients: 1, until: 1.2s, final: { after: 3s }, script: [{ at: 1s, client: c1, write: k1 }] }
faults:
  - { at: 830ms, for: 260ms, pause: controller-3 }
  - { at: 1.09s, for: 100ms, diskFull: controller-3 }
expect: { converged: { within: 3s } }
`;
  const { result } = run(parseScenario(source, context));
  expect(result.verdict).toBe("pass");
  expect(result.metrics["operations.info"]).toBe(0);
});
