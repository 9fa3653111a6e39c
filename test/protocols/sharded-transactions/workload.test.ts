// @module-tag extended
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../../sim/index.ts";
import { run as runWithHistory } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { slowCases } from "../../cases.ts";

const base = { version: 1, protocol: "sharded-transactions", options: { shard: { instances: 4, replicas: 1 } } };

/** The values of the operations that clients invoke before any shard has a leader. */
function invoked(workload: object): any[] {
  const text = JSON.stringify({ ...base, duration: "100ms", workload: { rate: "4000/s", ...workload } });
  const scenario = parseScenario(text, { file: "-", protocols: (name) => protocols[name], protocolNames: [] });
  return runWithHistory(scenario).history.flatMap(({ type, value }) => (type === "invoke" ? [value] : []));
}

/** With four shards, k1 and k5 share one. */
const crosses = (keys: string[]): boolean => new Set(keys.map((key) => Number(key.slice(1)) % 4)).size > 1;
const shareOf = (groups: string[][]): number => groups.filter(crosses).length / groups.length;

describe("workload.crossShard", () => {
  // With 400 operations at 30%, three standard deviations are 7%.
  it.each([[0, 0], [30, 0.07], ...slowCases([100, 0])])(
    "makes %i%% of transactions and transfers span shards",
    (percent, tolerance) => {
      const workload = { crossShard: `${percent}%`, keys: { count: 40, distribution: "zipf(0.9)" } };
      const transactions = invoked({ ...workload, operations: { txn: 1 } }).map((steps) =>
        steps.map((step: string[]) => step[1]),
      );
      const transfers = invoked({ ...workload, operations: { transfer: 1 } }).map(({ from, to }) => [from, to]);
      for (const groups of [transactions, transfers])
        expect(Math.abs(shareOf(groups) - percent / 100)).toBeLessThanOrEqual(tolerance);
    },
  );

  it("is refused for a protocol without shards, and gets a warning with one shard", () => {
    const workload = { crossShard: "10%" };
    expect(() => run({ version: 1, protocol: "raft", workload })).toThrow("needs a sharded protocol");
    const { warnings } = run({ ...base, options: { shard: { instances: 1 } }, duration: "1ms", workload });
    expect(warnings).toEqual(["`crossShard` has no effect, because all keys are on one shard"]);
  });
});

it("the two doctors cannot both sign off under two-phase locking", () => {
  const script = ["k1", "k2"].map((own, at) => ({
    at: "500ms",
    client: `c${at + 1}`,
    txn: ["r k1", "r k2", `w ${own}`],
  }));
  const outcome = (isolation: string) => {
    const { expectations, metrics } = run({
      ...base,
      options: { ...base.options, isolation },
      duration: "1s",
      network: { latency: "2ms" },
      workload: { script },
      expect: { serializable: true },
      guarantees: "off",
    });
    return [expectations.at(-1)?.verdict, metrics["operations.ok"]];
  };
  expect([outcome("serializable"), outcome("snapshot")]).toEqual([
    ["pass", 2],
    ["fail", 2],
  ]);
});
