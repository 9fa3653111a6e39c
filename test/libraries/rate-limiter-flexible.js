import assert from "node:assert";
import { Redis } from "ioredis";
import pg from "pg";
import { RateLimiterPostgres, RateLimiterRedis } from "rate-limiter-flexible";

const limit = { points: 20, duration: 3600 };
const db = new pg.Pool({ host: "db", user: "postgres" }).on("error", console.error);
const redis = new Redis({ host: "redis", lazyConnect: true }).on("error", console.error);
const limiters = {
  postgres: new RateLimiterPostgres({ ...limit, storeClient: db, tableName: "limits", tableCreated: true }),
  redis: new RateLimiterRedis({ ...limit, storeClient: redis }),
};

export async function setup() {
  await db.query("CREATE TABLE limits (key varchar(255) PRIMARY KEY, points int NOT NULL DEFAULT 0, expire bigint)");
}

export async function client({ iteration }) {
  const store = iteration % 2 === 0 ? "postgres" : "redis";
  if (await limiters[store].consume("user").catch(() => false)) await redis.sadd(store, crypto.randomUUID());
}

export async function check() {
  for (const store in limiters) assert((await redis.scard(store)) <= limit.points, `${store} granted too many points`);
}
