import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "bullmq";
import { Redis } from "ioredis";

const redis = new Redis("redis://queue", { maxRetriesPerRequest: null });
redis.on("error", console.error);

const ONCE = "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end";

// The bug: a job whose worker stalls is given to another worker, so it can run twice. The fix makes it idempotent.
async function credit({ data }) {
  await sleep(300); // Computes the amount.
  if (process.env.FIXED) await redis.eval(ONCE, 2, "credited", "credits", data.refund);
  else await redis.rpush("credits", data.refund);
}

// BullMQ's defaults are 30 s each.
const timing = { lockDuration: 1000, stalledInterval: 500 };
new Worker("refunds", credit, { connection: redis, ...timing, maxStalledCount: 10 }).on("error", console.error);
