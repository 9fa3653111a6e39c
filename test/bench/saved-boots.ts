/** How many more runs a hunt does per CPU second with saved boots. Each seed runs both ways, in alternating order. */
import { copyFileSync } from "node:fs";
import type { Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { cpuMs } from "../../sim/platform/cpu-time.node.ts";
import { planHunt } from "../../sim/app/hunt/plan.ts";
import { buildFolder } from "../../sim/guests/programs/build.ts";
import { storedBytes } from "../../sim/guests/programs/snapshots/store.ts";
import { snapshotCounts } from "../../sim/run/snapshots.ts";

type Timed = Outcome & { readonly seconds: number };

const totalSeconds = (): number => cpuMs().reduce((sum, ms) => sum + ms, 0) / 1000;
const secondsOf = (runs: readonly Timed[]): number => runs.reduce((sum, { seconds }) => sum + seconds, 0);

function printRatio(what: string, saved: readonly Timed[], real: readonly Timed[]): void {
  const summary = (runs: readonly Timed[]): string =>
    `${secondsOf(runs).toFixed(1)} s and ${runs.filter(({ kind }) => kind === "fail").length} failures`;
  const ratio = (secondsOf(real) / secondsOf(saved)).toFixed(2);
  console.log(`${what}: ${ratio} times the runs per CPU second (${summary(saved)}; without: ${summary(real)})`);
}

/** The arguments are the number of runs, and a scenario in place of the Flask stack. */
export async function printSavedBoots(root: string, [runs = "64", file]: readonly string[]): Promise<void> {
  copyFileSync(`${root}.dist/node-environment.js`, `${root}.dist/bench/node-environment.js`);
  buildFolder();
  const target = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 5e6 };
  const { plan, registry, firstSeed } = await planHunt(file ?? `${root}test/bench/stacks/flask/scenario.yaml`, target);
  const plans = { saved: plan, real: { ...plan, savesBoots: undefined } };
  const timed = (way: keyof typeof plans, index: number): Timed => {
    const start = totalSeconds();
    const outcome = runJob(plans[way], { index, seed: firstSeed + index, lean: true }, { protocols: registry });
    if (outcome.digest === "") throw new Error(`seed ${outcome.seed}: ${outcome.message}`);
    if (snapshotCounts.hasDiverged) throw new Error("a run with snapshots differed from one without");
    return { ...outcome, seconds: totalSeconds() - start };
  };
  // The first run has no faults, and prepares the servers for both.
  timed("real", 0);
  const done = { saved: [] as Timed[], real: [] as Timed[] };
  for (let index = 1; index <= Number(runs); index += 1) {
    const ways = ["saved", "real"] as const;
    for (const way of index % 2 === 0 ? ways : ways.toReversed()) done[way].push(timed(way, index));
    const [saved, real] = ways.map((way) => done[way].at(-1)) as [Timed, Timed];
    const times = `${saved.seconds.toFixed(2)} s with ${saved.savedBoots ?? 0} saved boots, ${real.seconds.toFixed(2)} s`;
    console.log(`  seed ${saved.seed}: ${times} without (${saved.kind}, ${real.kind})`);
  }
  const half = Number(runs) >> 1;
  printRatio(`${runs} runs`, done.saved, done.real);
  printRatio("their second half", done.saved.slice(half), done.real.slice(half));
  console.log(`${snapshotCounts.saves} snapshots were saved, and ${(storedBytes() / 1e6).toFixed(0)} MB are kept.`);
  for (const [reason, count] of snapshotCounts.declined) console.log(`  declined ${count} times: ${reason}`);
}
