/**
 * Runs a campaign's jobs on whatever machines there are: puts them into a queue in redis, from which workers take them, and
 * takes in what comes back. BullMQ delivers at least once; here each run counts once.
 */
import { randomBytes } from "node:crypto";
import { Worker, type Job as Delivered, type Queue } from "bullmq";
import { sumBy } from "../../data/sum.ts";
import { ExecutorError, type Executor } from "../jobs/executor.ts";
import type { Job, Outcome } from "../jobs/job.ts";
import { withoutResult } from "../jobs/outcome.ts";
import { briefly, campaignsIn, identityOf, LOST, MOST_WORKERS_LOST, openQueue, outcomesName, planKey, removeCampaign,
  removeForgotten, TIMES, workersIn, type CampaignCard, type Delivery, type QueuedPlan,
  type WorkerCard } from "./queue-data.ts";
import { Connection } from "./redis.ts";
import { addressOf, refusalOf } from "./refusal.ts";
import { PREFIX, type Register } from "./register.ts";

export interface QueueOptions extends QueuedPlan, CampaignCard {
  readonly url: string;
  /** For so long a redis that was lost may be away, in milliseconds. */
  readonly patienceMs: number;
  /** Whether nobody needs to be waited for any more: where there is no worker then, what is under way is given up. */
  readonly isOver: () => boolean;
  /** Takes what is to be told, a sentence each time. */
  readonly say: (text: string) => void;
}

/** At least so many jobs are in the queue, for the workers that come. */
const LEAST_WIDTH = 16;
/** So many jobs wait for each process of a worker: it need not wait for the next one. */
const JOBS_A_PROCESS = 4;
/** A worker that is there already is heard of within this time. */
const GRACE_MS = 2_000;
const FAILED_AT_ONCE = 100;

/** Throws an ExecutorError where the redis has gone, or refuses. */
export async function queueExecutor(options: QueueOptions): Promise<Executor> {
  const executor = new QueueExecutor(options);
  await executor.begin().catch(async (error: unknown) => {
    await executor.close();
    throw error;
  });
  return executor;
}

interface Pending {
  readonly job: Job;
  readonly give: (outcome: Outcome | undefined) => void;
  readonly fail: (error: Error) => void;
}

/** What is remembered of a run that counted. */
interface Counted {
  readonly digest: string;
  readonly kind: Outcome["kind"];
  readonly by: string;
}

class QueueExecutor implements Executor {
  readonly #connection: Connection;
  readonly #options: QueueOptions;
  readonly #id: string;
  readonly #queue: Queue<Job, unknown, string>;
  readonly #inbox: Worker<Delivery>;
  readonly #campaigns: Register<CampaignCard>;
  readonly #workers: Register<WorkerCard>;
  /** By identity. */
  readonly #pending = new Map<string, Pending>();
  readonly #counted = new Map<string, Counted>();
  /** Handed in, and not in the queue yet. */
  #unsent: Job[] = [];
  readonly #begunAt = performance.now();
  #slots = 0;
  #said = "";
  /** How many outcomes had come when the queue was last seen empty. */
  #emptyAt: number | undefined;
  #delivered = 0;
  #timer: NodeJS.Timeout | undefined;
  #isTending = false;
  #error: Error | undefined;
  #isClosed = false;
  /** Rejected when it cannot go on. */
  readonly #failing: Promise<never>;
  #reject: (error: Error) => void = () => undefined;

  constructor(options: QueueOptions) {
    this.#options = options;
    this.#id = `${options.name}-${randomBytes(6).toString("hex")}`;
    const where = addressOf(options.url);
    this.#connection = new Connection(options.url, options.patienceMs, (isLost) => {
      if (!this.#isClosed) options.say(isLost ? `lost the connection to the Redis server at ${where}; finished runs are saved; retrying` : `reconnected to the Redis server at ${where}`);
    });
    this.#failing = new Promise<never>((_, reject) => (this.#reject = reject));
    this.#failing.catch(() => undefined);
    const { redis } = this.#connection;
    this.#queue = openQueue<Job>(redis, this.#id);
    this.#campaigns = campaignsIn(redis);
    this.#workers = workersIn(redis);
    const { lockDuration, stalledInterval } = TIMES;
    const reading = { connection: redis, prefix: PREFIX, skipVersionCheck: true, autorun: false, drainDelay: 1, runRetryDelay: 1_000, lockDuration, stalledInterval, maxStalledCount: Number.MAX_SAFE_INTEGER };
    this.#inbox = new Worker<Delivery>(outcomesName(this.#id), async ({ data }: Delivered<Delivery>) => this.#take(data), reading);
    // Most mend of themselves.
    this.#inbox.on("error", (error) => this.#failIfRefused(error));
  }

  get width(): number {
    return Math.max(LEAST_WIDTH, this.#slots * JOBS_A_PROCESS);
  }

  async begin(): Promise<void> {
    this.#isTending = true;
    this.#tendLater(TIMES.beat / 2);
    await Promise.race([this.#setUp(), this.#failing]);
    void this.#inbox.run().catch((error: Error) => this.#fail(error));
    this.#isTending = false;
    void this.#tend();
  }

  async #setUp(): Promise<void> {
    try {
      await removeForgotten(this.#connection.redis);
      await this.#publish();
    } catch (error) {
      throw refusalOf(error, this.#options.url) ?? error;
    }
  }

  run(job: Job): Promise<Outcome | undefined> {
    if (this.#error !== undefined) return Promise.reject(this.#error);
    if (this.#isClosed) return Promise.resolve(undefined);
    return new Promise((give, fail) => {
      this.#pending.set(identityOf(job), { job, give, fail });
      this.#unsent.push(job);
      if (this.#unsent.length === 1) setImmediate(() => this.#send());
    });
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const { give } of this.#pending.values()) give(undefined);
    this.#pending.clear();
    // Where redis is away, what is left there is forgotten in its time.
    const cleaning = this.#inbox.close(true).then(() => this.#queue.close()).then(() => removeCampaign(this.#connection.redis, this.#id));
    if (!this.#connection.outage.isOn) await briefly(cleaning, 5_000);
    cleaning.catch(() => undefined);
    this.#connection.close();
  }

  /** What was handed in at a time goes to redis at a time. */
  #send(): void {
    const jobs = this.#unsent;
    this.#unsent = [];
    if (!this.#isClosed && jobs.length > 0) this.#add(jobs).catch((error: Error) => this.#fail(error));
  }

  /** A job that is there already stays what it is. */
  async #add(jobs: readonly Job[]): Promise<void> {
    const options = { attempts: MOST_WORKERS_LOST, backoff: { type: "fixed", delay: 1_000 }, removeOnComplete: true, removeOnFail: false };
    await this.#queue.addBulk(jobs.map((job) => ({ name: "run", data: job, opts: { ...options, jobId: identityOf(job) } })));
  }

  #take({ outcome, by }: Delivery): void {
    const identity = identityOf(outcome);
    const counted = this.#counted.get(identity);
    this.#delivered += 1;
    if (counted !== undefined) this.#compare(counted, outcome, by);
    else if (this.#pending.has(identity)) this.#counted.set(identity, { digest: outcome.digest, kind: outcome.kind, by });
    this.#pending.get(identity)?.give(outcome);
    this.#pending.delete(identity);
  }

  /** A run that was done twice, because a worker seemed to be lost, comes to the same: but for a worker's death, which depends on its machine. */
  #compare(known: Counted, { kind, digest, seed }: Outcome, by: string): void {
    if (known.kind === "died" || kind === "died" || (known.digest === digest && known.kind === kind)) return;
    const said = (one: { readonly kind: Outcome["kind"]; readonly digest: string }): string => (one.digest === "" ? `it ended with “${one.kind}”` : `it had the digest ${one.digest} and the verdict ${one.kind}`);
    this.#fail(
      new ExecutorError(
        `the run with seed ${seed} was executed twice with different results: on ${known.by} ${said(known)}, on ${by} ${said({ kind, digest })}`,
        "Either the workers have different builds of Splitbrain, or the protocol is not deterministic.",
      ),
    );
  }

  #fail(error: Error): void {
    if (this.#isClosed || this.#error !== undefined) return;
    const reason = refusalOf(error, this.#options.url) ?? error;
    this.#error = reason;
    this.#reject(reason);
    for (const { fail } of this.#pending.values()) fail(reason);
    this.#pending.clear();
  }

  #failIfRefused(error: Error): void {
    if (refusalOf(error, this.#options.url) !== undefined) this.#fail(error);
  }

  #tendLater(afterMs: number): void {
    this.#timer = setTimeout(() => {
      // Where redis is away, the one before is still waiting for it, and only patience counts.
      if (this.#connection.outage.isTooLong) this.#fail(this.#goneForGood());
      else if (!this.#connection.outage.isOn && !this.#isTending) void this.#tend();
      if (!this.#isClosed && this.#error === undefined) this.#tendLater(TIMES.beat / 2);
    }, afterMs);
  }

  #goneForGood(): ExecutorError {
    const { url, patienceMs } = this.#options;
    return new ExecutorError(`the Redis server at ${addressOf(url)} has been unreachable for ${Math.round(patienceMs / 1000)}s`, "Finished runs are saved in the journal. Continue with --resume.");
  }

  async #publish(): Promise<void> {
    const { plan, memoryMiB, stallMs, version, name } = this.#options;
    // A redis that was started anew knows nothing of it any more.
    await this.#connection.redis.set(planKey(this.#id), JSON.stringify({ plan, memoryMiB, stallMs } satisfies QueuedPlan), "NX");
    await this.#campaigns.beat(this.#id, { version, name });
  }

  async #tend(): Promise<void> {
    this.#isTending = true;
    try {
      await this.#publish();
      this.#look([...(await this.#workers.alive()).values()]);
      await this.#takeFailed();
      await this.#findLost();
      if (this.#slots === 0 && this.#options.isOver()) await this.close();
    } catch (error) {
      if (!this.#connection.outage.isOn) this.#fail(error as Error);
    } finally {
      this.#isTending = false;
    }
  }

  /** Who is there to do the work, and what is to be said about it. */
  #look(cards: readonly WorkerCard[]): void {
    const { version, url } = this.#options;
    const fitting = cards.filter((card) => card.version === version);
    const others = cards.filter((card) => card.version !== version);
    this.#slots = sumBy(fitting, ({ width }) => width);
    const named = others.map((card) => `${card.name} with ${card.version}`).join(", ");
    if (fitting.length > 0) this.#tell(`${fitting.length === 1 ? "1 worker is" : `${fitting.length} workers are`} connected, with ${this.#slots} ${this.#slots === 1 ? "process" : "processes"}`);
    else if (others.length > 0) this.#tell(`no connected worker has this build of Splitbrain (${version}): ${named}`);
    else if (performance.now() - this.#begunAt > GRACE_MS) this.#tell(`no worker is connected; start one on any machine with \`splitbrain worker --queue ${addressOf(url)}\``);
  }

  #tell(text: string): void {
    if (text !== this.#said && !this.#isClosed) this.#options.say(text);
    this.#said = text;
  }

  /** Jobs that BullMQ has given up. */
  async #takeFailed(): Promise<void> {
    for (const failed of await this.#queue.getFailed(0, FAILED_AT_ONCE - 1)) {
      const job = failed.data as Job;
      if (!LOST.test(failed.failedReason)) return this.#fail(new Error(`no worker could execute the run with seed ${job.seed}: ${failed.failedReason}`));
      this.#take({ outcome: withoutResult(job, { kind: "died", message: `${MOST_WORKERS_LOST} workers were lost while executing this run` }), by: "nobody" });
      await failed.remove();
    }
  }

  /** Where redis has lost what it held, jobs are put in again: a queue that is empty while something is awaited twice running. */
  async #findLost(): Promise<void> {
    const counts = await this.#queue.getJobCounts("wait", "active", "delayed", "failed", "prioritized");
    const isEmpty = this.#pending.size > 0 && Object.values(counts).every((count) => count === 0);
    if (!isEmpty || this.#emptyAt !== this.#delivered) {
      this.#emptyAt = isEmpty ? this.#delivered : undefined;
      return;
    }
    this.#emptyAt = undefined;
    await this.#add([...this.#pending.values()].map(({ job }) => job));
  }
}
