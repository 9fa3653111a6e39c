import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, query_timeout: 1000 });
const redis = new Redis(process.env.REDIS_URL, { commandTimeout: 1000 });
pool.on("error", console.error);
redis.on("error", console.error);

// The bug: the process can die, or Redis can be unreachable, between the two writes.
async function writeTwice() {
  const { rows } = await pool.query("INSERT INTO orders DEFAULT VALUES RETURNING id");
  await redis.rpush("shipping", rows[0].id);
}

// The fix commits the message with the order. A relay then publishes it at least once.
async function writeWithOutbox() {
  await pool.query("WITH o AS (INSERT INTO orders DEFAULT VALUES RETURNING id) INSERT INTO outbox SELECT id FROM o");
}

async function relay() {
  const ids = (await pool.query("SELECT order_id FROM outbox")).rows.map((row) => row.order_id);
  if (ids.length === 0) return;
  await redis.rpush("shipping", ...ids);
  await pool.query("DELETE FROM outbox WHERE order_id = ANY($1)", [ids]);
}

createServer(async (request, response) => {
  try {
    await (process.env.FIXED ? writeWithOutbox() : writeTwice());
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(3000);

while (process.env.FIXED) {
  await relay().catch(console.error);
  await sleep(500);
}
