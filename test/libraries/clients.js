import assert from "node:assert/strict";
import { drizzle } from "drizzle-orm/node-postgres";
import { integer, pgTable } from "drizzle-orm/pg-core";
import PgBoss from "pg-boss";
import { createClient } from "redis";

const url = "postgres://postgres@db/postgres";

export async function setup() {
  const redis = await createClient({ url: "redis://redis" }).connect();
  assert.deepEqual(await redis.multi().set("key", "value").get("key").exec(), ["OK", "value"]);

  const [db, numbers] = [drizzle(url), pgTable("numbers", { value: integer() })];
  await db.execute("CREATE TABLE numbers (value int)");
  await db.transaction((transaction) => transaction.insert(numbers).values({ value: 7 }));
  assert.deepEqual(await db.select().from(numbers), [{ value: 7 }]);

  const boss = await new PgBoss(url).start();
  await boss.createQueue("jobs");
  await boss.send("jobs", { value: 7 }, { startAfter: 3 });
  const sentAt = Date.now();
  const [job] = await new Promise((resolve) => boss.work("jobs", async (jobs) => resolve(jobs)));
  assert.deepEqual([job.data, Date.now() - sentAt > 2900], [{ value: 7 }, true]);
}

export function check() {}
