/**
 * Speeds up restarts in a hunt of real programs. A "saved boot" is a snapshot of a program that has finished
 * starting, which a run restores in place of a real restart. A hunt reports only what also happens with real
 * restarts.
 *
 * `restartsOf` decides which seeds may use saved boots, `withSavedBoots` wraps a run in a worker, and
 * `WarningFilter` removes the unconfirmed warnings when the outcomes are collected.
 */
import { getOrAdd } from "../../data/maps.ts";
import { remarkKey } from "../../explain/remarks/remark.ts";
import { Stream } from "../../kernel/stream.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Attempt, Result } from "./branches.ts";
import type { CampaignPlan, Job } from "./job.ts";

/** Each worker pays once for each saved boot, and a run may need dozens. */
const SEEDS_PER_RESTART_SEED = 256;
/** One run in this many has real restarts, which take their randomness from the run's seed. */
const REAL_EVERY = 8;

/**
 * The override that lets a seed use saved boots. It is empty for one seed in each group of `REAL_EVERY`. That
 * seed's place in its group is random, because patterns of faults also take turns.
 */
export function restartsOf(plan: CampaignPlan, seed: number): Override[] {
  if (plan.savesBoots !== true) return [];
  const real = new Stream(`${Math.floor(seed / REAL_EVERY)}/campaign/restarts`).below(REAL_EVERY);
  const value = String(seed - (seed % SEEDS_PER_RESTART_SEED));
  return seed % REAL_EVERY === real ? [] : [{ path: "restartSeed", value }];
}

const warningsOf = ({ remarks = [] }: Result): string[] => remarks.map(remarkKey);

/** For each hunt, the first job of this process whose warning occurred with real restarts. */
const confirmed = new WeakMap<CampaignPlan, Map<string, Job>>();

/** Only a pass comes from saved boots. After any other outcome, the run is repeated with real restarts. */
export function withSavedBoots(attempt: Attempt, plan: CampaignPlan, job: Job): Attempt {
  return (programs) => {
    let savedBoots = 0;
    let result: Result | undefined;
    try {
      result = attempt({ ...programs, onSavedBoot: () => (savedBoots += 1) });
      if (savedBoots === 0) return result;
    } catch (error) {
      if (savedBoots === 0) throw error;
    }
    if (result?.kind !== "pass") return attempt(programs);

    const unconfirmed = unconfirmedWarnings(warningsOf(result), () => attempt(programs), plan, job);
    return { ...result, savedBoots, ...(unconfirmed.length > 0 && { unconfirmed }) };
  };
}

/**
 * The warnings that this job has not seen with real restarts. It saves that run if earlier jobs of this worker have
 * confirmed them all.
 *
 * The report does not depend on the workers. Suppose that jobs 3 and 4 have the same warning. One worker confirms it in
 * job 3 only, and two workers confirm it in both. Either way, `WarningFilter` counts it from job 3 on. For the same
 * reason, nothing else is taken from the run with real restarts.
 */
function unconfirmedWarnings(warnings: string[], realRun: () => Result, plan: CampaignPlan, job: Job): string[] {
  const firstJobs = getOrAdd(confirmed, plan, () => new Map<string, Job>());
  function wasConfirmedEarlier(warning: string): boolean {
    const first = firstJobs.get(warning);
    return first !== undefined && first.index < job.index && first.seed < job.seed;
  }

  const realWarnings = warnings.every(wasConfirmedEarlier) ? [] : warningsIfAny(realRun);
  for (const warning of warnings) {
    if (realWarnings.includes(warning) && !wasConfirmedEarlier(warning)) firstJobs.set(warning, job);
  }
  return warnings.filter((warning) => !realWarnings.includes(warning));
}

/** An error here must not end the job, because another worker would have skipped this run. */
function warningsIfAny(run: () => Result): string[] {
  try {
    return warningsOf(run());
  } catch {
    return [];
  }
}

/** Takes outcomes in the order of their jobs, and removes each warning until it has occurred with real restarts. */
export class WarningFilter {
  readonly #confirmed = new Set<string>();

  apply<Filtered extends Result>(outcome: Filtered): Filtered {
    const { unconfirmed = [], remarks } = outcome;
    const counts = (key: string): boolean => this.#confirmed.has(key) || !unconfirmed.includes(key);
    for (const key of warningsOf(outcome).filter(counts)) this.#confirmed.add(key);
    if (unconfirmed.length === 0) return outcome;
    return { ...outcome, remarks: remarks?.filter((remark) => counts(remarkKey(remark))) };
  }
}
