import { expect, it } from "vitest";
import { run, type ScenarioObject } from "../../../sim/library.ts";

const scenario = (options: object, guarantee: string): ScenarioObject => ({
  version: 1,
  protocol: "crdt-lww-register",
  options,
  nodes: 3,
  seed: 2,
  duration: "4s",
  network: { latency: "uniform(1ms 5ms)" },
  clocks: { offset: "-200ms..200ms" },
  workload: { clients: 4, rate: "100/s", keys: { count: 2 }, until: "3s" },
  faults: [{ at: "1s", for: "1s", partition: ["n1", "rest"] }],
  expect: { [guarantee]: true },
});

it.each(["readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads"])(
  "a session has %s with that option, and not without",
  (guarantee) => {
    const verdicts = [{ [guarantee]: true }, {}].map((options) => run(scenario(options, guarantee)).verdict);
    expect(verdicts).toEqual(["pass", "fail"]);
  },
);
