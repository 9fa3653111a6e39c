/** How many more runs a hunt does with snapshots. The same jobs run both ways, so their digests must be equal too. */
import { copyFileSync, cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { cpuMs } from "../../sim/platform/cpu-time.node.ts";
import { planHunt, type PlannedHunt } from "../../sim/app/hunt/plan.ts";
import { buildFolder } from "../../sim/guests/programs/build.ts";
import { storedBytes } from "../../sim/guests/programs/snapshots/store.ts";
import { snapshotCounts } from "../../sim/run/snapshots.ts";

const goals = { celery: 3, rabbitmq: 2 };
const HUNT_SECONDS = Number(process.env["HUNT_SECONDS"] ?? 300);

const totalSeconds = (): number => cpuMs().reduce((sum, ms) => sum + ms, 0) / 1000;

/** The outcomes that one worker of `hunt --keep-going` completes within that much CPU time. */
function hunt({ plan, registry, firstSeed }: PlannedHunt, megabytes: string): string[] {
  process.env["SPLITBRAIN_SNAPSHOTS"] = megabytes;
  const [outcomes, start] = [[] as string[], totalSeconds()];
  for (let seed = firstSeed; ; seed += 1) {
    const { digest, kind, message } = runJob(plan, { index: 0, seed, lean: true }, { protocols: registry });
    if (digest === "") throw new Error(`seed ${seed}: ${message}`);
    const seconds = totalSeconds() - start;
    console.log(`  ${seconds.toFixed(1)} s: seed ${seed}, ${kind}`);
    if (seconds > HUNT_SECONDS) return outcomes;
    outcomes.push(`${kind} ${digest}`);
  }
}

async function compare(name: string, file: string, goal?: number): Promise<void> {
  const target = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 5e6 };
  const planned = await planHunt(file, target);
  const branched = hunt(planned, "");
  const megabytes = (storedBytes() / 1e6).toFixed(0);
  const fresh = hunt(planned, "0");
  for (const [at, outcome] of fresh.slice(0, branched.length).entries())
    if (branched[at] !== outcome) throw new Error(`run ${at + 1}: ${branched[at]}, but ${outcome} from nothing`);
  const ratio = (branched.length / fresh.length).toFixed(1);
  console.log(
    `${name}: ${ratio} times the runs in ${HUNT_SECONDS} CPU s${goal === undefined ? "" : ` (goal: ${goal})`}: ` +
      `${branched.length} with snapshots of ${megabytes} MB, and ${fresh.length} without.`,
  );
  for (const [reason, count] of snapshotCounts.declined) console.log(`  declined ${count} times: ${reason}`);
  snapshotCounts.declined.clear();
}

/** `files` are scenarios to measure instead of the two stacks. */
export async function printSnapshots(root: string, files: readonly string[]): Promise<void> {
  copyFileSync(`${root}.dist/node-environment.js`, `${root}.dist/bench/node-environment.js`);
  buildFolder();
  for (const file of files) await compare(file, file);
  if (files.length > 0) return;
  const folder = mkdtempSync(`${tmpdir()}/splitbrain-bench-`);
  cpSync(`${root}test/guests/programs/stack`, folder, { recursive: true });
  cpSync(`${root}test/bench/stacks`, folder, { recursive: true });
  for (const [name, goal] of Object.entries(goals)) await compare(name, `${folder}/${name}.yaml`, goal);
  rmSync(folder, { recursive: true });
}
