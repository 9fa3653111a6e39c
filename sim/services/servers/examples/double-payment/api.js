import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, query_timeout: 500 });
pool.on("error", console.error);

// The bug: an error does not mean that nothing was committed. The fix gives all attempts one idempotency key.
async function pay(order) {
  const key = process.env.FIXED ? order : null;
  for (let attempt = 1; ; attempt += 1) {
    try {
      const sql = "INSERT INTO payments (order_id, idempotency_key) VALUES ($1, $2) ON CONFLICT DO NOTHING";
      return await pool.query(sql, [order, key]);
    } catch (error) {
      if (attempt === 5) throw error;
      await sleep(100 * attempt);
    }
  }
}

createServer(async (request, response) => {
  try {
    await pay(request.url.split("/").at(-1));
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(3000);
