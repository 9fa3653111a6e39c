import { describe, expect, it } from "vitest";
import { slow } from "../../cases.ts";
import { mistakes, mistakesIn, scenarioOf } from "../support.ts";

describe("what no machine would come to the end of is refused at once", () => {
  it.each([
    ["workload: { rate: 1000000000/s }", "3:19 this workload has 9,000,000,000 operations; the limit is 10,000,000"],
    [
      "duration: 1h\nworkload: { rate: [{ for: 1m, rate: 0/s..1000/s }, { rate: 5000/s }] }",
      "4:19 this workload has 17,725,000 operations; the limit is 10,000,000",
    ],
    [
      "faults: [{ at: 1s, for: 1s, crash: n1 }, { every: 40us, for: 1us, pause: n1 }]",
      "3:51 this scenario injects 250,001 faults; the limit is 100,000",
    ],
    [
      `nodes: [${Array.from({ length: 10_001 }, (_, at) => `m${at}`).join(", ")}]`,
      "3:8 the cluster has 10001 nodes; the limit is 10000",
    ],
    [
      "nodes: 1001\nfaults: [{ at: 1s, for: 1s, crash: n1 }, { at: 1s, for: 1s, partition: [n1, rest] }]",
      "4:72 `partition` supports at most 1,000 nodes, but this cluster has 1,001",
    ],
  ])("%s", (rest, expected) => expect(mistakes(rest)).toEqual([expected]));

  it.each([
    [
      "a list of 250,000 faults",
      "faults:\n" + "  - { at: 5s, for: 1s, crash: n1 }\n".repeat(250_000),
      "this scenario exceeds the limit of 20000 values",
    ],
    [
      "more text than anybody writes",
      "name: x" + "x".repeat(10_000_000),
      "this file is larger than 10 MB, the limit for a scenario",
    ],
  ])("%s", (_, rest, expected) => expect(mistakes(rest)).toEqual([`1:1 ${expected}`]));

  it("and what people ask for is not", () => {
    expect(
      scenarioOf("duration: 1h\nworkload: { rate: 2000/s }\nfaults: [{ every: 100ms, for: 1ms, pause: n1 }]").world
        .faults,
    ).toHaveLength(1);
  });
});

describe("a quote or a bracket that nothing closes is told where it opens", () => {
  it.each([
    ['name: "a\nseed: 5\n', '3:7 this `"` is never closed'],
    ["name: 'it''s\nseed: 5\n", "3:7 this `'` is never closed"],
    ["network: { latency: 1ms\nseed: 5\n", "3:10 this `{` is never closed"],
    ['faults: [{ at: 1s, name: "]", crash: n1 } # ]\nseed: 5\n', "3:9 this `[` is never closed"],
  ])("%j", (rest, expected) => expect(mistakes(rest)).toEqual([expected]));

  it("also before megabytes of text", () => {
    expect(mistakesIn(`name: "${"x".repeat(3_000_000)}`).map(({ column, message }) => `${column} ${message}`)).toEqual([
      '7 this `"` is never closed',
    ]);
  });
});

describe("the values of an experiment", () => {
  const values = (count: number, wrong: string): string =>
    `experiment:\n  stop: election.won\n  vary:\n    options.preVote: [true, false]\n    network.latency:\n${Array.from({ length: count }, (_, at) => `      - ${at === count - 1 ? wrong : `${at}us`}\n`).join("")}`;
  it("are all read in their places, however many there are", slow, () => {
    expect(scenarioOf(values(800, "1s")).experiment?.axes.map((axis) => axis.values.length)).toEqual([2, 800]);
    expect(mistakes(values(800, "1parsec"))).toEqual(["807:10 `parsec` is not a unit of a duration"]);
  });
});
