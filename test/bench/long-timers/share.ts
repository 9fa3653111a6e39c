/** The share of a hunt's CPU time that long faults take: each seed runs with them and without. */
import { protocols } from "../../../protocols/index.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import { Dice } from "../../../sim/scenario/random/dice.ts";
import { scaledOptions } from "./bugs.ts";

function cpuSecondsOf(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

export function printShare(name: string, forms: string[], limits: { seed: number; cpuSeconds: number }): void {
  for (const timers of forms) {
    const overrides = timers === "none" ? [] : scaledOptions(name, timers);
    const plan = { ...swarmPlan(name, protocols), overrides, walks: { isAsynchronous: false } };
    const plain = { plan, seconds: 0 };
    const long = { plan: { ...plan, longFaults: "fail" as const }, seconds: 0 };
    const dice = new Dice(new Stream(name));
    let index = 0;
    for (; long.seconds < limits.cpuSeconds; index += 1) {
      const job = { index, seed: limits.seed + index, lean: true };
      // The first of the two also pays for compiling the code that the seed reaches.
      for (const side of dice.shuffle([plain, long]))
        side.seconds += cpuSecondsOf(() => runJob(side.plan, job, { protocols }));
    }
    console.log(`${name}, ${timers}: ${Math.round(100 * (1 - plain.seconds / long.seconds))}% in ${index} runs`);
  }
}
