/** One side of `npm run bench hunts`. It is bundled with the sources of the checkout that it measures. */
import { protocols } from "../../protocols/index.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import type { SwarmData } from "../../sim/campaign/swarm/data.ts";
import * as generator from "../../sim/campaign/swarm/generate.ts";
import type { GeneratedRun, Generation } from "../../sim/campaign/swarm/generate.ts";
import { swarmPlan, swarmScenario } from "../../sim/campaign/swarm/plan.ts";
import { watchdog } from "../../sim/campaign/workers/watchdog.ts";

export type Scenarios = { [key: string]: SwarmData };

export interface Batch {
  readonly seeds: readonly number[];
  /** Without them, the worker only generates the scenarios of these seeds. */
  readonly scenarios?: Scenarios;
}

export interface Done {
  readonly scenarios: Scenarios;
  readonly events: number;
  readonly verdicts: readonly string[];
  /** The CPU time of the whole process so far, with all its threads. */
  readonly cpuSeconds: number;
}

let given: Scenarios | undefined;
let generated: Scenarios = {};

/** Each side pays for its own generator, and then runs the given scenario. */
function exchanged(own: SwarmData, { isQuick }: Generation, seed: number, attempt: number): SwarmData {
  const key = `${seed} ${attempt} ${isQuick}`;
  return given === undefined ? (generated[key] = own) : (given[key] as SwarmData);
}

/** The bundle's `plan.ts` calls one of these two, depending on its release. */
export const generateScenario = (generation: Generation, seed: number, attempt = 0): SwarmData =>
  exchanged(generator.generateScenario(generation, seed, attempt), generation, seed, attempt);

export function generateRun(generation: Generation, seed: number, attempt = 0): GeneratedRun {
  const own = generator.generateRun(generation, seed, attempt);
  return { ...own, data: exchanged(own.data, generation, seed, attempt) };
}

const plan = swarmPlan(process.argv[2] as string, protocols);
const guard = watchdog(600_000);

process.on("message", ({ seeds, scenarios }: Batch) => {
  [given, generated] = [scenarios, {}];
  const jobs = seeds.map((seed) => ({ index: seed - 1, seed, lean: true }));
  if (given === undefined)
    for (const job of jobs) for (const isQuick of [true, false]) swarmScenario(plan, job, protocols, { isQuick });
  const outcomes = given === undefined ? [] : jobs.map((job) => runJob(plan, job, { protocols, guard }));
  const { user, system } = process.cpuUsage();
  process.send?.({
    scenarios: generated,
    events: outcomes.reduce((sum, { events }) => sum + events, 0),
    verdicts: outcomes.map(({ kind }) => kind),
    cpuSeconds: (user + system) / 1e6,
  } satisfies Done);
});
