/** A shrunk scenario must stop failing once the bug is fixed. The shrinker sees only the broken protocol, as with a user's. */
import { expect, test } from "vitest";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { readData, without, writeData, type Fields } from "../../../sim/campaign/shrink/data.ts";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { ownMutants } from "../../../sim/protocol/parts.ts";
import { isNightly } from "../../cases.ts";
import { attempt, GENERATED, registry } from "../shrink-support.ts";

const MAX_RUNS = 150;
/** A longer run would use up the budget before the last passes. */
const MAX_EVENTS = 8_000;

/** The first generated run that fails. The mutants take turns. */
function firstFailure(name: string) {
  const base = { ...swarmPlan(name, registry), mostEvents: MAX_EVENTS };
  const mutants = mutantsOf(name);
  for (let seed = 1; seed <= MAX_RUNS; seed += 1) {
    const plan = { ...base, mutant: mutants[(seed - 1) % mutants.length]! };
    const job = { index: 0, seed, lean: true };
    const [target] = runJob(plan, job, { protocols: registry }).failures;
    if (target !== undefined) return { plan, target, found: scenarioOf(plan, job, registry) };
  }
  throw new Error(`no mutant of ${name} failed in ${MAX_RUNS} runs`);
}

const mutantsOf = (name: string): string[] => Object.keys(ownMutants(registry[name]!));
const all = Object.keys(registry).filter((name) => mutantsOf(name).length > 0);
const names = isNightly ? all : ["raft", "quorum-store"];

test.each(names)("the correct %s does not fail a mutant's shrunk scenario", async (name) => {
  const { plan, target, found } = firstFailure(name);
  const data = readData(found.source);
  const source = writeData({ ...data, options: without(data["options"] as Fields, "mutant") });
  const protocols = { [name]: found.protocol };
  const options = { mostAttempts: 150, mostEvents: 60_000, protocols, target, attempt: attempter(plan, { protocols }) };
  const { text, outcome } = await shrink(source, { ...options, stated: GENERATED });
  expect(outcome.kind).toBe("fail");
  expect(attempt(text).kind, `${plan.mutant}:\n${text}`).toMatch(/pass|unknown/);
});
