import { expect, it } from "vitest";
import { run, type ScenarioObject } from "../../../sim/library.ts";

const scenario = (protocol: string, options: object, guarantee: string, seed: number): ScenarioObject => ({
  version: 1,
  protocol,
  options,
  nodes: 4,
  seed,
  duration: "4s",
  network: { latency: "uniform(1ms 5ms)" },
  clocks: { offset: "-200ms..200ms" },
  workload: { clients: 4, rate: "100/s", keys: { count: 2 }, until: "3s" },
  faults: [{ at: "1s", for: "1s", partition: ["n1", "rest"] }],
  expect: { [guarantee]: true },
});

const GUARANTEES = ["readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads"];

it.each(
  ["gossip-rumours", "gossip-plumtree"].flatMap((protocol) =>
    GUARANTEES.map((guarantee) => [protocol, guarantee] as const),
  ),
)("%s has %s with that option, and not without", (protocol, guarantee) => {
  const verdictOf = (options: object, seed: number) => run(scenario(protocol, options, guarantee, seed)).verdict;
  const seed = [1, 2, 3].find((one) => verdictOf({}, one) === "fail");
  expect(seed).toBeDefined();
  expect(verdictOf({ [guarantee]: true }, seed!)).toBe("pass");
});
