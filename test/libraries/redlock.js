import assert from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import Redlock from "redlock";

let redlock;

export async function client() {
  redlock ??= new Redlock([1, 2, 3].map((n) => new Redis({ host: `redis-${n}` }).on("error", console.error)));
  const lock = await redlock.acquire(["resource"], 500);
  const lateMs = Date.now() - lock.expiration;
  assert(lateMs < 0, `acquire returned a lock that expired ${lateMs} ms ago`);
  await sleep(50);
  await lock.release();
}
