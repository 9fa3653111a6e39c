import assert from "node:assert";
import { primary, standby } from "./pools.js";

export async function client() {
  const { rows } = await primary.query("INSERT INTO orders DEFAULT VALUES RETURNING id");
  const { rowCount } = await standby.query("SELECT FROM orders WHERE id = $1", [rows[0].id]);
  assert.equal(rowCount, 1, `order ${rows[0].id} is committed, but the standby does not have it`);
}
