import assert from "node:assert";
import { Queue } from "bullmq";
import { Redis } from "ioredis";

let redis, queue;

function connect() {
  redis ??= new Redis("redis://queue").on("error", console.error);
  queue ??= new Queue("refunds", { connection: redis }).on("error", console.error);
}

export async function client({ id, iteration }) {
  connect();
  const refund = `refund-${id}-${iteration}`;
  await queue.add("credit", { refund }, { jobId: refund });
}

export async function check() {
  connect();
  assert.equal(await queue.getJobCountByTypes("waiting", "active"), 0, "jobs are still in the queue");
  const credits = await redis.lrange("credits", 0, -1);
  const repeated = credits.find((refund, index) => credits.indexOf(refund) < index);
  assert.equal(repeated, undefined, `${repeated} was credited twice`);
}
