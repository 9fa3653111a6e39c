/** Checks that a Redis server can hold a campaign before anything is written, because retrying cannot fix its setup. */
import { randomBytes } from "node:crypto";
import { Worker } from "bullmq";
import { Redis } from "ioredis";
import { ExecutorError } from "../jobs/executor.ts";
import { openQueue } from "./queue-data.ts";
import { CONNECT_MS } from "./redis.ts";
import { addressOf, anyRefusalOf, unreachable } from "./refusal.ts";
import { PREFIX } from "./register.ts";

/** The oldest major version of Redis that has the commands that BullMQ uses. */
const OLDEST = 5;

/** Throws an ExecutorError if the server is unsuitable. `say` receives warnings about what may go wrong later. */
export async function checkRedis(url: string, say: (text: string) => void = () => undefined): Promise<void> {
  // A silent connection times out and is not reopened, so no command can hang.
  const redis = new Redis(url, {
    lazyConnect: true,
    enableReadyCheck: false,
    connectTimeout: CONNECT_MS,
    socketTimeout: CONNECT_MS,
    retryStrategy: () => null,
    maxRetriesPerRequest: null,
  });
  // The first connection error, which may say more than the error that a command then throws.
  let reason: Error | undefined;
  redis.on("error", (error: Error) => (reason ??= error));
  try {
    await redis.connect();
    const facts = factsOf(await redis.info());
    // Connecting to a missing database is no error: the client would use database 0. Selecting it explicitly fails.
    if (redis.options.db !== undefined && redis.options.db > 0) await redis.select(redis.options.db);
    checkKind(facts, url);
    await tryJob(redis);
    const policy = facts["maxmemory_policy"] ?? "noeviction";
    if (facts["maxmemory"] !== "0" && policy !== "noeviction") {
      say(
        `the Redis server at ${addressOf(url)} has maxmemory-policy ${policy}, so it may evict runs, which then have to be repeated; prevent that with \`redis-cli config set maxmemory-policy noeviction\``,
      );
    }
  } catch (error) {
    if (error instanceof ExecutorError) throw error;
    throw anyRefusalOf(error, url) ?? anyRefusalOf(reason, url) ?? unreachable(reason ?? error, url);
  } finally {
    redis.disconnect();
  }
}

/** Parses the `name:value` lines of the reply to INFO. */
function factsOf(info: string): { readonly [name: string]: string | undefined } {
  return Object.fromEntries(
    info
      .split(/\r?\n/)
      .filter((line) => line.includes(":"))
      .map((line) => [line.slice(0, line.indexOf(":")), line.slice(line.indexOf(":") + 1)]),
  );
}

function checkKind(facts: ReturnType<typeof factsOf>, url: string): void {
  const where = `the Redis server at ${addressOf(url)}`;
  const { redis_version: version, redis_mode: mode } = facts;
  if (mode === "sentinel") {
    throw new ExecutorError(
      `${where} is a Sentinel, which stores no data`,
      `\`redis-cli -p ${new URL(url).port || 26379} sentinel masters\` shows the address of the primary.`,
    );
  }
  if (mode === "cluster") {
    throw new ExecutorError(
      `${where} is in cluster mode`,
      "--queue needs a standalone Redis server, with `cluster-enabled no`.",
    );
  }
  if (version !== undefined && Number.parseInt(version) < OLDEST) {
    throw new ExecutorError(`${where} is version ${version}, but --queue needs version ${OLDEST} or newer`);
  }
}

/** Runs one job through a temporary queue, to test that the server allows the commands that a campaign needs. */
async function tryJob(redis: Redis): Promise<void> {
  const name = `trial-${randomBytes(6).toString("hex")}`;
  const queue = openQueue<number>(redis, name);
  const worker = new Worker<number>(name, async () => undefined, {
    connection: redis,
    prefix: PREFIX,
    skipVersionCheck: true,
    drainDelay: 1,
    autorun: false,
  });
  try {
    await new Promise<void>((resolve, reject) => {
      worker.on("error", reject).on("completed", () => resolve());
      // Add the job only once the worker has found the queue empty, so that it has to wait for one.
      worker.once("drained", () => void queue.add("run", 1, { removeOnComplete: true }).catch(reject));
      worker.run().catch(reject);
    });
    await queue.obliterate({ force: true });
  } finally {
    await worker.close(true).catch(() => undefined);
    await queue.close();
  }
}
