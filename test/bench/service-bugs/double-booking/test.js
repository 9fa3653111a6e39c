import assert from "node:assert";
import { post } from "../serve.js";
import { rowsOf } from "../sql.js";

export async function client({ id, iteration }) {
  await post(`book/${iteration}/guest-${id}`);
}

export async function check() {
  assert.deepEqual(await rowsOf("SELECT seat FROM bookings GROUP BY seat HAVING count(*) > 1"), []);
}
