import assert from "node:assert";
import { Redis } from "ioredis";
import pg from "pg";

export async function client() {
  const response = await fetch("http://api:3000/orders", { method: "POST" });
  if (!response.ok) throw new Error(`status ${response.status}`);
}

export async function check() {
  const db = new pg.Client("postgres://postgres@db/postgres");
  await db.connect();
  const { rows } = await db.query("SELECT id FROM orders ORDER BY id");
  await db.end();
  const redis = new Redis("redis://queue");
  const queued = await redis.lrange("shipping", 0, -1);
  await redis.quit();
  for (const { id } of rows) assert(queued.includes(String(id)), `order ${id} is in the database but was never queued`);
}
