import { expect, it } from "vitest";
import { run } from "../../../sim/index.ts";

const placing = (nodes: number, regions: number) => () =>
  run(`version: 1
protocol: raft
experiment: { place: { nodes: ${nodes}, among: [${Array.from({ length: regions }, (_, index) => `r${index}`)}] } }`);

it("an absurd `place` is refused with its size", () => {
  expect(placing(2500, 5000)).toThrow("`among` has 5,000 regions; the limit is 1,000");
  expect(placing(50, 100)).toThrow("this search has over a trillion cells");
});
