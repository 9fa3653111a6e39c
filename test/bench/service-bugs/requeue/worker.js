import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const redis = new Redis("redis://store", { autoResendUnfulfilledCommands: false, commandTimeout: 2000 });
redis.on("error", console.error);
const mine = `processing:${process.env.HOSTNAME}`;

// The bug: between the two commands, the job is in neither list. It takes one crash to get here, and another to lose it.
async function putBack() {
  if (process.env.FIXED) while (await redis.lmove(mine, "jobs", "RIGHT", "RIGHT"));
  else for (let job; (job = await redis.rpop(mine));) await redis.rpush("jobs", job);
}

// An error ends the process, which is then restarted.
await putBack();
for (;;) {
  const job = await redis.blmove("jobs", mine, "RIGHT", "LEFT", 1);
  if (job === null) continue;
  await sleep(20);
  await redis.sadd("done", job);
  await redis.lrem(mine, 1, job);
}
