import assert from "node:assert";
import { Redis } from "ioredis";

const redis = new Redis("redis://store").on("error", console.error);
const accepted = [];

export async function client({ id, iteration }) {
  await redis.lpush("jobs", `job-${id}-${iteration}`);
  accepted.push(`job-${id}-${iteration}`);
}

export async function check() {
  const done = await redis.smembers("done");
  for (const job of accepted) assert(done.includes(job), `${job} was never done`);
}
