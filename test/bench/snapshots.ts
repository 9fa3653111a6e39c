/** How many more runs a hunt does with snapshots. The same jobs run both ways, so their digests must be equal too. */
import { copyFileSync, cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { SEEDS_PER_BOOT } from "../../sim/campaign/jobs/branches.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { cpuMs } from "../../sim/cli/cpu-time.ts";
import { planHunt, type PlannedHunt } from "../../sim/cli/hunt/plan.ts";
import { storedBytes } from "../../sim/guests/programs/snapshots/store.ts";
import { snapshotCounts } from "../../sim/run/snapshots.ts";

const goals = { celery: 3, rabbitmq: 2 };
const HUNT_SECONDS = 300;
/** They share a boot. The first seeds of a hunt have the fewest faults, so these are spread over the others. */
const SEEDS = [2, 11, 20, 29];

const totalSeconds = (): number => cpuMs().reduce((sum, ms) => sum + ms, 0) / 1000;

function measure({ plan, registry }: PlannedHunt, seed: number, megabytes: string) {
  process.env["SPLITBRAIN_SNAPSHOTS"] = megabytes;
  const before = totalSeconds();
  const { digest, kind, message } = runJob(plan, { index: 0, seed, lean: true }, { protocols: registry });
  if (digest === "") throw new Error(`seed ${seed}: ${message}`);
  return { seconds: totalSeconds() - before, outcome: `${kind} ${digest}` };
}

async function compare(name: string, file: string, goal?: number): Promise<void> {
  const target = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 5e6 };
  const planned = await planHunt(file, target);
  const first = measure(planned, 1, "").seconds;
  const megabytes = (storedBytes() / 1e6).toFixed(0);
  let [fresh, branched] = [0, 0];
  for (const seed of SEEDS) {
    const [branch, boot] = [measure(planned, seed, ""), measure(planned, seed, "0")];
    if (branch.outcome !== boot.outcome) throw new Error(`seed ${seed}: ${branch.outcome}, but ${boot.outcome}`);
    console.log(`  seed ${seed}: ${branch.outcome}, ${boot.seconds.toFixed(1)} s and ${branch.seconds.toFixed(1)} s`);
    fresh += boot.seconds / SEEDS.length;
    branched += branch.seconds / SEEDS.length;
  }
  let runs = 0;
  for (let spent = 0; (spent += runs % SEEDS_PER_BOOT === 0 ? Math.max(first, fresh) : branched) <= HUNT_SECONDS;)
    runs += 1;
  const ratio = (runs / Math.floor(HUNT_SECONDS / fresh)).toFixed(1);
  console.log(
    `${name}: ${ratio} times the runs in five minutes${goal === undefined ? "" : ` (goal: ${goal})`}. A run takes ` +
      `${fresh.toFixed(1)} CPU s from nothing, and ${branched.toFixed(1)} from snapshots of ${megabytes} MB.`,
  );
  for (const [reason, count] of snapshotCounts.declined) console.log(`  declined ${count} times: ${reason}`);
  snapshotCounts.declined.clear();
}

/** `files` are scenarios to measure instead of the two stacks. */
export async function printSnapshots(root: string, files: readonly string[]): Promise<void> {
  copyFileSync(`${root}.dist/node-environment.js`, `${root}.dist/bench/node-environment.js`);
  for (const file of files) await compare(file, file);
  if (files.length > 0) return;
  const folder = mkdtempSync(`${tmpdir()}/splitbrain-bench-`);
  cpSync(`${root}test/guests/programs/stack`, folder, { recursive: true });
  cpSync(`${root}test/bench/stacks`, folder, { recursive: true });
  for (const [name, goal] of Object.entries(goals)) await compare(name, `${folder}/${name}.yaml`, goal);
  rmSync(folder, { recursive: true });
}
