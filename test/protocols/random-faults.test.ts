/**
 * What random schedules find. Four mutants that need different troubles (a crash at the wrong moment, cut links, the duel of
 * Figure 8, a leader that does not know it leads no more) are caught by the bundled storm, and Raft itself stands it.
 */
import { describe, expect, it } from "vitest";
import { isCaught, runFile } from "./running.ts";
import { sampled, slow } from "../cases.ts";

const storm = "scenarios/raft/random-faults.yaml";
const quorum = "scenarios/raft/random-quorum.yaml";

/** The first seed at which it is caught by one of these; undefined within `seeds`. */
function caughtAt(mutant: string, by: readonly string[], seeds: number, kinds?: readonly string[]): number | undefined {
  for (let seed = 1; seed <= seeds; seed += 1) {
    if (isCaught(storm, { seed, mutant, kinds }, by, { purpose: "search" })) return seed;
  }
  return undefined;
}

describe("the bundled storm", () => {
  it.each([
    ["term-not-persisted", ["terms never go back"]],
    ["no-up-to-date-check", ["leader completeness"]],
    ["local-reads", ["linearizable"]],
  ])("catches %s within 50 seeds", { timeout: 180_000 }, (mutant, by) => {
    expect(caughtAt(mutant, by, 50)).toBeGreaterThan(0);
  });

  it("catches what Figure 8 of the paper warns of within 50 seeds, where it draws what that history is made of", { ...slow, timeout: 180_000 }, () => {
    expect(caughtAt("commit-old-term", ["leader completeness"], 50, ["partition", "block", "isolate", "crash"])).toBeGreaterThan(0);
  });

  it.each([storm, quorum, "scenarios/lww-register/random-faults.yaml"])("%s is stood under other seeds", { timeout: 60_000 }, (file) => {
    for (let seed = 2; seed <= 1 + sampled(1, 4); seed += 1) {
      const failed = runFile(file, { seed }).expectations.filter(({ verdict }) => verdict !== "pass");
      expect([seed, failed]).toEqual([seed, []]);
    }
  });
});
