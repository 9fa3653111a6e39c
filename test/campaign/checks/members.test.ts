/** Commands do not turn off liveness. A node that a command removed is left out only if the protocol says so. */
import { expect, test } from "vitest";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { swarmPlan, swarmScenario } from "../../../sim/campaign/swarm/plan.ts";
import { slow } from "../../cases.ts";
import { electorOf } from "../../walk/elector.ts";
import { taggerOf } from "../../walk/tagger.ts";

/** Of the first seeds, those whose scenario has a command. */
function outcomesOf(protocol: any) {
  const protocols = { [protocol.name]: protocol };
  const plan = swarmPlan(protocol.name, protocols);
  const [command] = Object.keys(protocol.commands) as [string];
  const jobs = Array.from({ length: 20 }, (_, index) => ({ index, seed: index + 1, lean: true })).filter((job) =>
    swarmScenario(plan, job, protocols).generated!.data.faults?.some((fault) => command in fault),
  );
  expect(jobs.length).toBeGreaterThan(2);
  return jobs.map((job) => runJob(plan, job, { protocols }));
}

const failuresOf = (protocol: any): string[] =>
  outcomesOf(protocol).flatMap(({ failures }) => failures.map(({ name }) => name));

test.each([taggerOf("correct"), electorOf("correct")])(
  "every run of the correct $name checks convergence",
  (protocol) => {
    for (const { kind, checked } of outcomesOf(protocol)) {
      expect([kind, checked]).toEqual(["pass", expect.arrayContaining(["converged"])]);
    }
  },
);

test("a follower that stays behind its leader fails", () => {
  expect(failuresOf(taggerOf("stale"))).toContain("converged");
});

test.each([taggerOf("evicts"), electorOf("removes")])(
  "a node that the $name removed may stay behind, if the protocol declares it removed",
  slow,
  (protocol) => {
    expect(failuresOf(protocol)).toEqual([]);
    expect(failuresOf({ ...protocol, live: undefined })).toContain("converged");
  },
);
