import assert from "node:assert";
import { Redis } from "ioredis";

export async function client() {
  const response = await fetch("http://api:3000/invoices", { method: "POST" });
  if (!response.ok) throw new Error(`status ${response.status}`);
}

export async function check() {
  const redis = new Redis("redis://cache");
  const numbers = await redis.lrange("invoices", 0, -1);
  await redis.quit();
  const repeated = numbers.find((number, index) => numbers.indexOf(number) < index);
  assert.equal(repeated, undefined, `two invoices have the number ${repeated}`);
}
