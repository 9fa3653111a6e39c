import { describe, expect, it } from "vitest";
import { consistencyOf, consistencyText, guaranteedLevels, guaranteesZero } from "../../../sim/campaign/sweep/held.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { bundledContext } from "../../scenario/bundled.ts";

const always = { mean: 1, missing: 0 };
const text = (figures: Parameters<typeof consistencyOf>[0], guarantees: readonly string[]): string =>
  consistencyText(consistencyOf(figures, guarantees)!, 10);

describe("a sweep names a consistency level", () => {
  it("as guaranteed only if the protocol guarantees it, or a stronger one", () => {
    expect(text({ linearizable: always, sequential: always }, ["linearizable"])).toBe("guarantees linearizable");
    expect(text({ sequential: always }, ["linearizable"])).toBe("guarantees sequential");
    expect(text({ linearizable: always }, [])).toBe("linearizable not violated in 10 runs, but not guaranteed");
    expect(text({ sequential: always, monotonicReads: always }, ["monotonicReads"])).toBe(
      "guarantees monotonicReads; sequential not violated in 10 runs, but not guaranteed",
    );
  });

  it("never if a run violated it or could not decide it", () => {
    const figures = { linearizable: { mean: 0.9, missing: 0 }, sequential: { mean: 1, missing: 1 } };
    expect(text(figures, ["linearizable"])).toBe("none of the measured levels held in every run");
    expect(consistencyOf({ availability: always }, ["linearizable"])).toBeUndefined();
  });
});

it.each([
  ["protocol: raft", ["linearizable"]],
  ["protocol: raft\noptions: { reads: log }", ["linearizable"]],
  ["protocol: raft\noptions: { reads: lease }", []],
  ["protocol: primary-backup\noptions: { replication: asynchronous }", []],
  ["protocol: chain\noptions: { reads: any }", []],
  ["protocol: quorum-store\noptions: { R: 3, W: 3 }", []],
  ["protocol: quorum-store\noptions: { monotonicReads: true }", ["monotonicReads"]],
])("the guaranteed levels of %j are %j", (lines, levels) => {
  expect(guaranteedLevels(parseScenario(`version: 1\n${lines}\nduration: 9s\n`, bundledContext))).toEqual(levels);
});

// MongoDB's manual: the implicit write concern is `w: 1` if the data nodes are no more than a majority of the voters.
it.each([
  ["nodes: 3", true],
  ["nodes: [n1, n2, arbiter]", false],
  ["nodes: [n1, n2, arbiter]\noptions: { w: majority }", true],
])("MongoDB with %j guarantees that no write is lost: %s", (lines, isGuaranteed) => {
  const scenario = parseScenario(`version: 2\nprotocol: mongodb\n${lines}\n`, bundledContext);
  expect(guaranteesZero(scenario, "writes.lost")).toBe(isGuaranteed);
});

it("a mutant guarantees nothing", () => {
  const scenario = parseScenario("version: 1\nprotocol: raft\nduration: 9s\n", {
    ...bundledContext,
    mutant: "local-reads",
  });
  expect(guaranteedLevels(scenario)).toEqual([]);
});
