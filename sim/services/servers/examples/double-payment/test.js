import assert from "node:assert";
import pg from "pg";

export async function client({ id, iteration }) {
  const response = await fetch(`http://api:3000/pay/${id}-${iteration}`, { method: "POST" });
  if (!response.ok) throw new Error(`status ${response.status}`);
}

export async function check() {
  const db = new pg.Client("postgres://postgres@db/postgres");
  await db.connect();
  const { rows } = await db.query("SELECT order_id, count(*) FROM payments GROUP BY 1 HAVING count(*) > 1 ORDER BY 1");
  await db.end();
  assert.equal(rows.length, 0, `order ${rows[0]?.order_id} was paid ${rows[0]?.count} times`);
}
