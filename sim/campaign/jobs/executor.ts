import type { CampaignPlan, Job, Outcome } from "./job.ts";
import { runJob } from "./run-job.ts";
import type { Means } from "./outcome.ts";

/** How far a run of services has come. */
export interface RunProgress {
  readonly virtualNs: number;
  /** Whether the test's `setup` has ended. */
  readonly hasStarted: boolean;
}

/** Whoever runs a campaign's jobs: this thread, workers, or other machines. */
export interface Executor {
  /** How many jobs it runs at a time. More may be handed in; they wait. */
  readonly width: number;
  /** Of the run in progress that has come furthest, if that is known. */
  readonly progress?: RunProgress | undefined;
  /** The job's outcome; undefined where the executor was closed before it was there. */
  run(job: Job): Promise<Outcome | undefined>;
  /** Gives up what is under way. Nothing is left running when it resolves. */
  close(): Promise<void>;
}

/** Runs jobs here, one after the other. */
export function serialExecutor(plan: CampaignPlan, means: Means): Executor {
  let last: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  return {
    width: 1,
    run(job) {
      const outcome = last.then(() => (isClosed ? undefined : runJob(plan, job, means)));
      last = outcome;
      return outcome;
    },
    async close() {
      isClosed = true;
    },
  };
}

/** The same executor, with every job lean. */
export const leanExecutor = (executor: Executor): Executor => ({
  get width() {
    return executor.width;
  },
  run: (job) => executor.run({ ...job, lean: true }),
  close: () => executor.close(),
});

/** Whoever runs the jobs cannot go on, and nobody's program is wrong: one sentence, and what to do. */
export class ExecutorError extends Error {
  override readonly name = "ExecutorError";
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}
