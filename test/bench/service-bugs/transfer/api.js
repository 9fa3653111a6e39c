import { serve } from "../serve.js";
import { pool, transaction } from "../sql.js";

async function move(db, from, to, amount) {
  await db.query("UPDATE accounts SET balance = balance - $1 WHERE id = $2", [amount, from]);
  await db.query("UPDATE accounts SET balance = balance + $1 WHERE id = $2", [amount, to]);
}

serve({
  // The bug: the two updates are not in one transaction.
  transfer: (...args) =>
    process.env.FIXED ? transaction("READ COMMITTED", (db) => move(db, ...args)) : move(pool, ...args),
  balance: async (id) => (await pool.query("SELECT balance FROM accounts WHERE id = $1", [id])).rows[0].balance,
});
