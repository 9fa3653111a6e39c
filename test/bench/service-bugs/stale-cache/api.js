import { Redis } from "ioredis";
import { serve } from "../serve.js";
import { pool } from "../sql.js";

const redis = new Redis("redis://store", { commandTimeout: 1000 }).on("error", console.error);
// The bug: an entry never expires, although an invalidation can be lost or overtaken.
const expiry = process.env.FIXED ? ["PX", 2000] : [];

serve({
  async read(id) {
    const cached = await redis.get(`balance:${id}`);
    if (cached !== null) return Number(cached);
    const { balance } = (await pool.query("SELECT balance FROM accounts WHERE id = $1", [id])).rows[0];
    await redis.set(`balance:${id}`, balance, ...expiry);
    return balance;
  },
  async credit(id) {
    await pool.query("UPDATE accounts SET balance = balance + 1 WHERE id = $1", [id]);
    await redis.del(`balance:${id}`);
  },
});
