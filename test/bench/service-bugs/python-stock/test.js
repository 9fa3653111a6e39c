import assert from "node:assert";
import { Redis } from "ioredis";
import { post } from "../serve.js";

export async function client({ id, iteration }) {
  await post(`reserve/${id}-${iteration}`);
}

export async function check() {
  const redis = new Redis("redis://store");
  const [stock, reserved] = [Number(await redis.get("stock")), await redis.scard("reservations")];
  await redis.quit();
  assert.equal(stock + reserved, 0, `${-stock} items were taken for ${reserved} reservations`);
}
