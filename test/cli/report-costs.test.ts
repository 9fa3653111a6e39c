import { describe, expect, it } from "vitest";
import { billLines } from "../../sim/cli/run/costs.ts";
import { paintFor } from "../../sim/cli/output/terminal.ts";
import type { RunResult } from "../../sim/result/result.ts";

const style = { paint: paintFor(false, {}, true), columns: 80, program: "splitbrain" };
const MS = 1_000_000;

describe("the bill", () => {
  it("names what a million operations cost, and each item with its quantity and price", () => {
    const cost = {
      currency: "USD",
      total: 0.00084,
      perMillionOperations: 0.42,
      items: [
        { item: "nodes", quantity: 0.00833333333333, unit: "node hours", price: 0.096, cost: 0.0008, perMillionOperations: 0.4 },
        { item: "crossZone", quantity: 0.004, unit: "GB", price: 0.01, cost: 0.00004, perMillionOperations: 0.02 },
      ],
    } as const;
    expect(billLines({ cost, virtualTimeNs: 10_000 * MS } as Partial<RunResult> as RunResult, style)).toEqual([
      "  per million operations  $0.42  $0.00084 for this 10s run",
      "    nodes                 $0.40  0.00833 node hours at $0.096",
      "    cross-zone traffic    $0.02  0.004 GB at $0.01",
    ]);
  });

  it("is not there without prices", () => {
    expect(billLines({ virtualTimeNs: 1 } as Partial<RunResult> as RunResult, style)).toEqual([]);
  });
});
