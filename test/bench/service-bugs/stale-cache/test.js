import assert from "node:assert";
import { post } from "../serve.js";
import { rowsOf } from "../sql.js";

export async function client({ id, iteration }) {
  await post(`${iteration % 5 === id ? "credit" : "read"}/${Math.floor(Math.random() * 10)}`);
}

export async function check() {
  for (const { id, balance } of await rowsOf("SELECT * FROM accounts ORDER BY id"))
    assert.equal(await post(`read/${id}`), balance, `account ${id} is stale`);
}
