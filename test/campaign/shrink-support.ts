/** Failing scenarios that are quick to run, and attempts at them. */
import { protocols } from "../../protocols/index.ts";
import type { CampaignPlan, Failure, Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../sim/campaign/jobs/scenario.ts";
import type { Means } from "../../sim/campaign/jobs/outcome.ts";
import type { Registry } from "../../sim/scenario/load.ts";
import { attempter, shrink, type Shrunk } from "../../sim/campaign/shrink/shrink.ts";

export const registry = protocols as Registry;
const means: Means = { protocols: registry };

export const planOf = (text: string): CampaignPlan => ({ text, file: "test.yaml", overrides: [], mostEvents: 1_000_000 });

/** More seeds are not tried. */
const MOST_SEEDS = 100;

type Found = { readonly source: string; readonly outcome: Outcome; readonly target: Failure };
const found = new Map<string, Found>();

/** The first failure from a seed on, with its scenario, its random schedules written out. Each is searched for once. */
export function failing(text: string, firstSeed: number): Found {
  const key = `${firstSeed} ${text}`;
  if (!found.has(key)) found.set(key, firstFailure(text, firstSeed));
  return found.get(key) as Found;
}

function firstFailure(text: string, firstSeed: number): Found {
  for (let seed = firstSeed; seed < firstSeed + MOST_SEEDS; seed += 1) {
    const job = { index: 0, seed };
    const outcome = runJob(planOf(text), job, means);
    const [target] = outcome.failures;
    if (target !== undefined) return { source: scenarioOf(planOf(text), job, registry).source, outcome, target };
  }
  throw new Error(`none of ${MOST_SEEDS} seeds from ${firstSeed} on fails`);
}

export const attempt = attempter(planOf(""), means);

/** Says that a hunt generated all of a scenario, so that shrinking may also replace its parts. */
export const GENERATED = { data: {}, isFixed: true };

export function shrunk(source: string, target: Failure, mostAttempts = 400): Promise<Shrunk> {
  return shrink(source, { attempt, protocols: registry, target, mostAttempts, stated: GENERATED });
}

/** A storm over a cluster with a mistake. */
export const storm = (mutant: string, workload: object = {}): string =>
  JSON.stringify({
    version: 2, protocol: "raft", options: { mutant }, nodes: 5, duration: "8s",
    network: { latency: "lognormal(1ms 8ms)", loss: "1%" },
    workload: { clients: 2, rate: "30/s", keys: { count: 2 }, ...workload },
    faults: [{ random: { intensity: "60%" } }], expect: { linearizable: true },
  });
