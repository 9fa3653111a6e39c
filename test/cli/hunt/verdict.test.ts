/** A hunt's verdict depends neither on its output format nor on its first seed. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { planScenarioHunt } from "../../../sim/app/hunt/scenario-plan.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { jobsOf, WHOLE } from "../../../sim/campaign/journal/shard.ts";
import { formatJunit } from "../../../sim/cli/hunt/junit.ts";
import { run } from "../../../sim/index.ts";
import { load } from "../../../sim/scenario/load.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson, storedHunt } from "../hunting.ts";
import { slow } from "../../cases.ts";

test("JUnit has an error for an unknown hunt in which no run finished", async () => {
  const result = await storedHunt();
  expect(formatJunit(result)).toContain('failures="0" errors="0"');
  expect(formatJunit({ ...result, verdict: "unknown", runs: 0 })).toContain('failures="0" errors="1"');
});

const PATRONI = `version: 2
protocol: patroni
nodes: 2
roles: { controller: 1 }
options: { use_pg_rewind: true }
workload: { rate: 2/s }
expect: { writes.lost: "== 0" }`;

test("a preset's hunt isolates the primary from any first seed, and its failure repeats", slow, () => {
  const source = { text: PATRONI, file: "s.yaml" };
  const scenario = load({ ...source, protocols });
  const loaded = { scenario, registry: protocols, folder: ".", slug: "s", module: undefined };
  const target = { overrides: [], mostEvents: 1e7, budget: undefined, seed: undefined, mutant: undefined };
  const { plan } = planScenarioHunt(source, loaded, target);
  // Among a hunt's first three seeds, the isolation is in the one that is 1 modulo 3.
  const job = jobsOf(WHOLE, 42)(1);
  const [failure] = runJob(plan, { ...job, lean: true }, { protocols }).failures;
  expect(failure).toMatchObject({ name: "writes.lost", longFault: { isFailover: true } });
  expect(run(failure!.walked!).verdict).toBe("fail");
});

test("that failure is shrunk, and a hunt of its seed alone finds it again", { ...slow, timeout: 300_000 }, async () => {
  const cwd = folderWith({ "s.yaml": PATRONI });
  const failureFrom = async (seed: number, runs: number) =>
    (await huntJson(["s.yaml", "--seed", `${seed}`, "--runs", `${runs}`], cwd)).result.failures[0]!;
  const { name, seed, message, scenario } = await failureFrom(42, 3);
  expect(name).toBe("writes.lost");
  expect((await splitbrain(["run", scenario, "--no-trace"], { cwd })).code).toBe(1);
  expect(await failureFrom(seed, 1)).toMatchObject({ seed, message });
});
