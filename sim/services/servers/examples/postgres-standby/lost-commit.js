import assert from "node:assert";
import { primary } from "./pools.js";

const committed = [];

export async function client({ id, iteration }) {
  const order = 1000 * id + iteration;
  await primary.query("INSERT INTO orders VALUES ($1)", [order]);
  committed.push(order);
}

export async function check() {
  const { rows } = await primary.query("SELECT id FROM orders");
  const lost = committed.filter((order) => !rows.some(({ id }) => id === order));
  assert.equal(lost.length, 0, `${lost.length} of ${committed.length} committed orders were lost`);
}
