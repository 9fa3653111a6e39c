/** Runs check `converged` after commands that name most nodes, and observe whether those were removed. */
import { expect, test } from "vitest";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { swarmPlan, swarmScenario } from "../../../sim/campaign/swarm/plan.ts";
import { asRecorded } from "../../../sim/campaign/search/own.ts";
import { run } from "../../runs.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { electorOf } from "../../walk/elector.ts";
import { taggerOf } from "../../walk/tagger.ts";

/** The first seeds whose own scenario has no `converged`. */
function outcomesOf(protocol: any, job = {}) {
  const protocols = { [protocol.name]: protocol };
  const plan = swarmPlan(protocol.name, protocols);
  const jobs = Array.from({ length: 20 }, (_, index) => ({ index, seed: index + 1, lean: true, ...job })).filter(
    (one) => swarmScenario(plan, one, protocols).generated!.gaps.some(({ reason }) => reason === "removal"),
  );
  expect(jobs.length).toBeGreaterThan(2);
  return jobs.map((one) => runJob(plan, one, { protocols }));
}

test.each([taggerOf("correct"), electorOf("correct")])(
  "every run of the correct $name checks convergence",
  (protocol) => {
    for (const { kind, checked, checkGaps = [] } of outcomesOf(protocol)) {
      expect([kind, checked]).toEqual(["pass", expect.arrayContaining(["converged"])]);
      expect(checkGaps.map(({ reason }) => reason)).not.toContain("removal");
    }
  },
);

test("a follower that stays behind its leader fails, with a scenario that the fix passes", () => {
  const { name, walked } = outcomesOf(taggerOf("stale")).flatMap(({ failures }) => failures)[0]!;
  const verdicts = (["stale", "correct"] as const).map((form) => run(loadFor(taggerOf(form), walked!)).result.verdict);
  expect([name, ...verdicts]).toEqual(["converged", "fail", "pass"]);
});

test.each([taggerOf("evicts"), taggerOf("demotes"), electorOf("removes")])(
  "a node that the $name removed may stay behind (%#)",
  (protocol) => {
    const outcomes = outcomesOf(protocol);
    expect(outcomes.flatMap(({ failures }) => failures)).toEqual([]);
    expect(outcomes.flatMap(({ checkGaps }) => checkGaps)).toContainEqual(
      expect.objectContaining({ name: "converged", reason: "failedAfterCommands" }),
    );
  },
);

test("a pass in an old journal is still a pass", () => {
  expect(outcomesOf(taggerOf("stale"), asRecorded(undefined)).filter(({ kind }) => kind !== "pass")).toEqual([]);
});
