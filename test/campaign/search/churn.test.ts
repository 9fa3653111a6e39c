/** Runs in which faults never let up, and the bugs that need them. */
import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { slow } from "../../cases.ts";

const msOf = (text = "0s"): number => parseFloat(text) * (text.endsWith("us") ? 0.001 : text.endsWith("ms") ? 1 : 1000);
const endOf = ({ at, for: length, between }: any): number => (between ? msOf(between[1]) : msOf(at) + msOf(length));

function generated(name: string, count: number): any[] {
  const usual = swarmPlan(name, protocols);
  const plan = { ...usual, swarm: { ...usual.swarm!, kind: "churn" } };
  return Array.from({ length: count }, (_, seed) =>
    JSON.parse(scenarioOf(plan, { index: seed, seed }, protocols).source),
  );
}

const raft = generated("raft", 60);

it("ends every fault before the clients stop, so that progress and final reads are fair", () => {
  for (const { faults, workload } of raft)
    expect(Math.max(...faults.map(endOf))).toBeLessThanOrEqual(msOf(workload.until) + 0.001);
});

it("checks the history of every run, also with transactions", () => {
  const unchecked = raft.filter(({ expect: checks }) => !checks.linearizable && !checks.strictSerializable);
  expect(raft.some(({ workload }) => workload.txn !== undefined)).toBe(true);
  expect(unchecked.map(({ seed }) => seed)).toEqual([]);
});

it("leaves the clients idle before some final power losses", () => {
  const rested = raft.filter(({ faults }) => {
    const [last, previous] = faults.toSorted((a: any, b: any) => endOf(b) - endOf(a));
    return last.crash === "all" && msOf(last.at) - endOf(previous) > 500;
  });
  const staged = rested.filter(({ workload }) => Array.isArray(workload.rate));
  expect(staged.length).toBeGreaterThan(0);
  for (const { workload } of staged) expect(workload.rate.findLast((stage: any) => stage.for).rate).toBe("0/s");
});

it("uses no fault that the declaration rules out", slow, () => {
  const unflushed = generated("kafka", 25).filter(({ options }) => options.flushMessages !== 1);
  // The declaration's own action crashes one broker by name, and says what its disk loses.
  const crashes = unflushed.flatMap(({ faults }) => faults.filter((fault: any) => fault.crash && !fault.lose));
  expect(unflushed.length).toBeGreaterThan(0);
  expect(crashes).toEqual([]);
});
