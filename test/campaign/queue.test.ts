// @module-tag programs
import { Worker, type Job as Delivered } from "bullmq";
import { Redis } from "ioredis";
import { describe, expect, it, onTestFinished } from "vitest";
import { ExecutorError, type Executor } from "../../sim/campaign/jobs/executor.ts";
import { hunt } from "../../sim/campaign/hunt/hunt.ts";
import type { CampaignPlan, Job, Outcome } from "../../sim/campaign/jobs/job.ts";
import { queueExecutor, type QueueOptions } from "../../sim/campaign/workers/queue.ts";
import { queueWorker } from "../../sim/campaign/workers/queue-worker.ts";
import { campaignsIn, openQueue, outcomesName, workersIn, type Delivery } from "../../sim/campaign/workers/queue-data.ts";
import { checkRedis } from "../../sim/campaign/workers/check-redis.ts";
import { addressOf } from "../../sim/campaign/workers/refusal.ts";
import { PREFIX, Register } from "../../sim/campaign/workers/register.ts";
import { passed } from "./outcomes.ts";
import { freePort, redisTest, slowRedisTest, slowWay, type TestRedis } from "./redis.ts";

const plan: CampaignPlan = { text: "version: 1\n", file: "a.yaml", overrides: [], mostEvents: 1000 };

interface Opened {
  readonly executor: Executor;
  readonly said: string[];
  /** The campaign's queue. */
  readonly id: string;
}

async function open(redis: TestRedis, options: Partial<QueueOptions> = {}): Promise<Opened> {
  const said: string[] = [];
  const executor = await queueExecutor({ url: redis.url, name: "a-seed1", version: "0.1.0", plan, memoryMiB: 256, stallMs: 1000, patienceMs: 60_000, isOver: () => false, say: (text) => void said.push(text), ...options });
  onTestFinished(() => executor.close());
  const [id] = [...(await campaignsIn(redis.client()).alive()).keys()] as [string];
  return { executor, said, id };
}

/** Takes jobs as a worker does, and delivers of each what `outcomesOf` says. */
function workFor(redis: TestRedis, id: string, outcomesOf: (job: Job) => readonly Outcome[]): void {
  const client = redis.client();
  const outcomes = openQueue<Delivery>(client, outcomesName(id));
  const worker = new Worker<Job>(id, async ({ data }: Delivered<Job>) => {
    for (const [at, outcome] of outcomesOf(data).entries()) await outcomes.add("outcome", { outcome, by: `machine ${at}` }, { removeOnComplete: true });
  }, { connection: client, prefix: PREFIX, concurrency: 3, drainDelay: 1 });
  worker.on("error", () => undefined);
  onTestFinished(() => worker.close(true));
}

const outcomeOf = ({ index }: Job): Outcome => passed(index);
const options = { firstSeed: 1, runs: 40, keepGoing: true, isOver: () => false };

describe("a campaign's queue", () => {
  redisTest("brings back what each job came to, and leaves nothing in redis", async (redis) => {
    const { executor, id } = await open(redis);
    workFor(redis, id, (job) => [outcomeOf(job)]);
    const report = await hunt(executor, options);
    expect([report.runs, report.outcomes.pass]).toEqual([40, 40]);
    await executor.close();
    // BullMQ notes when somebody last looked for lost jobs: redis forgets that within seconds.
    expect((await redis.client().keys("*")).filter((key) => !key.includes("stalled-check"))).toEqual([]);
  });

  redisTest("counts a run once that is delivered twice", async (redis) => {
    const { executor, id } = await open(redis);
    workFor(redis, id, (job) => [outcomeOf(job), outcomeOf(job)]);
    expect(await hunt(executor, options)).toMatchObject({ runs: 40, outcomes: { pass: 40 } });
  });

  redisTest("ends with an error that says so where two deliveries of a run differ", async (redis) => {
    const { executor, id } = await open(redis);
    workFor(redis, id, (job) => [outcomeOf(job), ...(job.index === 3 ? [{ ...outcomeOf(job), digest: "other" }] : [])]);
    await expect(hunt(executor, { ...options, runs: Infinity })).rejects.toThrow("the run with seed 4 was executed twice with different results: on machine 0 it had the digest d3 and the verdict pass, on machine 1 it had the digest other and the verdict pass");
  });

  redisTest("takes what a run came to, and not that its worker died when it was done again", async (redis) => {
    const { executor, id } = await open(redis);
    workFor(redis, id, (job) => [outcomeOf(job), { ...outcomeOf(job), kind: "died", digest: "" }]);
    expect(await hunt(executor, options)).toMatchObject({ runs: 40, outcomes: { pass: 40, died: 0 } });
  });

  redisTest("reports a seed as died that took three workers with it", async (redis) => {
    const { executor, id } = await open(redis);
    const client = redis.client();
    let begun = 0;
    // Each of them takes the job, and is never heard of again.
    const worker = new Worker<Job>(id, () => new Promise(() => (begun += 1)), { connection: client, prefix: PREFIX, concurrency: 10, drainDelay: 1, lockDuration: 150, skipLockRenewal: true, stalledInterval: 100, maxStalledCount: 2 });
    worker.on("error", () => undefined);
    onTestFinished(() => worker.close(true));
    const outcome = await executor.run({ index: 5, seed: 6 });
    expect([outcome?.kind, outcome?.index, outcome?.seed, outcome?.message, begun]).toEqual(["died", 5, 6, "3 workers were lost while executing this run", 3]);
  });

  slowRedisTest("ends with the reason where no worker can do a run", async (redis) => {
    const { executor, id } = await open(redis);
    const client = redis.client();
    const worker = new Worker<Job>(id, () => Promise.reject(new Error("no such file")), { connection: client, prefix: PREFIX, drainDelay: 1 });
    onTestFinished(() => worker.close(true));
    await expect(executor.run({ index: 0, seed: 1 })).rejects.toThrow("no worker could execute the run with seed 1: no such file");
  });

  slowRedisTest("says who is there to do the work, once each time that it changes", async (redis) => {
    const { said } = await open(redis);
    const workers = workersIn(redis.client());
    const saidSoon = async (text: string): Promise<void> => expect.poll(() => said.at(-1)).toBe(text);
    await saidSoon(`no worker is connected; start one on any machine with \`splitbrain worker --queue ${redis.url}\``);
    await workers.beat("a", { version: "9.9.9", name: "old:1", width: 2 });
    await saidSoon("no connected worker has this build of Splitbrain (0.1.0): old:1 with 9.9.9");
    await workers.beat("b", { version: "0.1.0", name: "new:1", width: 2 });
    await saidSoon("1 worker is connected, with 2 processes");
    expect(said).toHaveLength(3);
  });

  redisTest("gives up what nobody will do when time is over", async (redis) => {
    const { executor } = await open(redis, { isOver: () => true });
    expect(await executor.run({ index: 0, seed: 1 })).toBeUndefined();
  });

  slowRedisTest("puts its jobs in again after a restart of Redis has lost them", async (redis) => {
    const { executor, said, id } = await open(redis);
    const running = Promise.all([0, 1, 2].map((index) => executor.run({ index, seed: index + 1 })));
    await expect.poll(() => openQueue(redis.client(), id).getWaitingCount()).toBe(3);
    await redis.kill();
    await redis.start();
    workFor(redis, id, (job) => [outcomeOf(job)]);
    expect((await running).map((outcome) => outcome?.digest)).toEqual(["d0", "d1", "d2"]);
    expect(said.filter((text) => /redis/.test(text) && !/worker/.test(text))).toEqual([`lost the connection to the Redis server at ${redis.url}; finished runs are saved; retrying`, `reconnected to the Redis server at ${redis.url}`]);
  });

  slowRedisTest("does not wait for ever for a redis that is gone", async (redis) => {
    const { executor } = await open(redis, { patienceMs: 1_000 });
    const running = executor.run({ index: 0, seed: 1 });
    const ending = expect(running).rejects.toThrow(`the Redis server at ${redis.url} has been unreachable for 1s`);
    await redis.kill();
    await ending;
  });

  slowRedisTest("does not wait forever for a Redis that stops responding", async (redis) => {
    const { executor } = await open(redis, { patienceMs: 4_000 });
    const running = executor.run({ index: 0, seed: 1 });
    const ending = expect(running).rejects.toThrow(`the Redis server at ${redis.url} has been unreachable for 4s`);
    redis.fallSilent();
    await ending;
  });

  redisTest("ends at once where the redis is full", async (redis) => {
    const { executor } = await open(redis);
    await redis.client().config("SET", "maxmemory", "1");
    await expect(executor.run({ index: 0, seed: 1 })).rejects.toThrow(`the Redis server at ${redis.url} is out of memory`);
  });

  redisTest("removes what a campaign left whose producer has been silent for long", async (redis) => {
    const client = redis.client();
    await client.hset(`${PREFIX}:campaigns`, "old", JSON.stringify({ entry: { version: "0.1.0", name: "old" }, atMs: 0 }));
    await openQueue<Job>(client, "old").add("run", { index: 0, seed: 1 });
    await open(redis);
    expect([await client.keys(`${PREFIX}:old*`), await client.hexists(`${PREFIX}:campaigns`, "old")]).toEqual([[], 0]);
  });
});

redisTest("a worker ends at once, too, where the redis is full", async (redis) => {
  const worker = await queueWorker({ url: redis.url, version: "0.1.0", worker: "/nowhere/worker.js", workers: 1, patienceMs: 60_000, say: () => undefined });
  const working = worker.work();
  await redis.client().config("SET", "maxmemory", "1");
  await expect(working).rejects.toThrow(`the Redis server at ${redis.url} is out of memory`);
});

slowRedisTest("a worker whose processes cannot start ends, and leaves the run to others", async (redis) => {
  const { executor, id } = await open(redis);
  const running = executor.run({ index: 0, seed: 1 });
  const broken = { url: redis.url, version: "0.1.0", worker: "/nowhere/worker.js", workers: 1, patienceMs: 60_000 };
  const worker = await queueWorker({ ...broken, say: () => undefined });
  await expect(worker.work()).rejects.toThrow("a worker failed to start");
  workFor(redis, id, (job) => [outcomeOf(job)]);
  expect((await running)?.kind).toBe("pass");
});

redisTest("a register knows those that beat, and not those that are gone", async (redis) => {
  const client = redis.client();
  const register = new Register<string>(client, "test");
  await register.beat("a", "first");
  await client.hset(`${PREFIX}:test`, "b", JSON.stringify({ entry: "second", atMs: 0 }));
  expect([[...(await register.alive())], [...(await register.forgotten())]]).toEqual([[["a", "first"]], [["b", "second"]]]);
  await register.remove("a");
  expect([...(await register.alive())]).toEqual([]);
});

redisTest("a campaign that beats is there at every look, however long the way is", async (redis) => {
  const near = campaignsIn(redis.client());
  await near.beat("mine", { version: "0.1.0", name: "mine" });
  const far = new Redis(await slowWay(redis, 5));
  onTestFinished(() => far.disconnect());
  let isOver = false;
  const beating = (async () => {
    while (!isOver) await near.beat("mine", { version: "0.1.0", name: "mine" });
  })();
  const looks: number[] = [];
  for (let look = 0; look < 10; look += 1) looks.push((await campaignsIn(far).alive()).size);
  isOver = true;
  await beating;
  expect(looks).toEqual(Array(10).fill(1));
});

/** What is said at the start, without the address. */
async function refusalBy({ url }: TestRedis, userInfo = "", path = ""): Promise<string> {
  const given = `${url.replace("//", `//${userInfo}`)}${path}`;
  const error: unknown = await checkRedis(given).catch((thrown: unknown) => thrown);
  if (error === undefined) return "takes campaigns";
  if (!(error instanceof ExecutorError)) throw error;
  expect(`${error.message} ${error.hint ?? ""}`).not.toContain("secret");
  return error.message.replace(`the Redis server at ${url}${path} `, "");
}

describe("a redis that cannot take campaigns says so at the start, and never the password", () => {
  redisTest("for want of a password, of room, or of rights", async (redis) => {
    const admin = redis.client();
    expect(await refusalBy(redis)).toBe("takes campaigns");
    expect((await admin.keys("*")).filter((key) => !key.endsWith(":stalled-check"))).toEqual([]);
    expect(await refusalBy(redis, "", "/99")).toBe("returned an error: ERR DB index is out of range");
    await admin.config("SET", "maxmemory", "1");
    expect(await refusalBy(redis)).toBe("is out of memory");
    await admin.config("SET", "maxmemory", "0");
    await admin.replicaof("127.0.0.1", redis.port);
    expect(await refusalBy(redis)).toBe("is read-only");
    await admin.replicaof("NO", "ONE");
    const rights = { fits: "~splitbrain:* +@all", "no-keys": "~other:* +@all", "no-streams": "~* +@all -xadd", "no-waiting": "~* +@all -bzpopmin" };
    for (const [name, given] of Object.entries(rights)) await admin.call("ACL", "SETUSER", name, "on", ">secret", ...given.split(" "));
    const said = await Promise.all(Object.keys(rights).map((name) => refusalBy(redis, `${name}:secret@`)));
    expect(said).toEqual(["takes campaigns", "denies a permission that --queue needs", "denies a permission that --queue needs", "denies a permission that --queue needs: the command BZPOPMIN"]);
    await admin.config("SET", "requirepass", "secret");
    expect([await refusalBy(redis), await refusalBy(redis, ":secret2@"), await refusalBy(redis, ":secret@")]).toEqual(["requires a password", "rejected the password", "takes campaigns"]);
  });

  redisTest("where it is a cluster, or its commands have other names", async (redis) => {
    const refusalWith = async (settings: string, userInfo?: string): Promise<string> => {
      await redis.kill();
      await redis.start(settings);
      return refusalBy(redis, userInfo);
    };
    // The usual cluster port is 10,000 above the server's, which may be taken or out of range.
    expect(await refusalWith(`--cluster-enabled yes --cluster-port ${await freePort()}`)).toBe("is in cluster mode");
    expect(await refusalWith("--rename-command EVAL run")).toBe("denies a permission that --queue needs: the command EVAL");
    // Such a redis repeats what it was told, password and all.
    expect(await refusalWith("--rename-command HELLO hi --rename-command AUTH let-me-in", ":secret@")).toBe("denies a permission that --queue needs: the command AUTH");
  });

  redisTest("and one that may throw runs away is told of", async (redis) => {
    await redis.client().config("SET", "maxmemory", "100mb", "maxmemory-policy", "allkeys-lru");
    const said: string[] = [];
    await checkRedis(redis.url, (text) => void said.push(text));
    expect(said).toEqual([expect.stringContaining("`redis-cli config set maxmemory-policy noeviction`")]);
  });
});

describe("a redis that is not there", () => {
  it("is told in one sentence, and without the password", async () => {
    const port = await freePort();
    const error: unknown = await checkRedis(`redis://:secret@127.0.0.1:${port}`).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(ExecutorError);
    expect((error as Error).message).toBe(`cannot connect to a Redis server at redis://127.0.0.1:${port}: connection refused`);
    expect(addressOf("rediss://user:secret@build-7:6380/1?password=secret")).toBe("rediss://build-7:6380/1");
  });
});
