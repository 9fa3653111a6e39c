import assert from "node:assert";
import { post } from "../serve.js";
import { rowsOf } from "../sql.js";

const below = (limit) => Math.floor(Math.random() * limit);

export async function client() {
  await post(below(10) < 7 ? `balance/${below(10)}` : `transfer/${below(5)}/${5 + below(5)}/${1 + below(50)}`);
}

export async function check() {
  assert.equal(Number((await rowsOf("SELECT sum(balance) FROM accounts"))[0].sum), 10_000);
}
