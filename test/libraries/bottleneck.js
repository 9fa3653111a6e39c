import assert from "node:assert";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import Bottleneck from "bottleneck";
import Redis from "ioredis";

if (process.env.SERVER) {
  const cluster = { id: "calls", datastore: "ioredis", Redis, clientOptions: { host: "redis" } };
  const limiter = new Bottleneck({ ...cluster, maxConcurrent: 2 });
  limiter.on("error", console.error);
  createServer(async (request, response) => {
    // The manual recommends an expiration, so that a dead client's slots are freed.
    await limiter.schedule({ expiration: 2000 }, () => sleep(200)).catch(() => (response.statusCode = 500));
    response.end();
  }).listen(3000);
}

const call = async (host) => (await fetch(`http://${host}:3000`, { signal: AbortSignal.timeout(10_000) })).ok;

export async function client() {
  if (!(await call("api"))) throw new Error("the call failed");
}

export async function check() {
  for (const host of ["api-1", "api-2"]) assert(await call(host).catch(() => false), `${host} no longer runs any job`);
}
