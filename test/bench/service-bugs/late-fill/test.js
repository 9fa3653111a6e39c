import assert from "node:assert";
import { post } from "../serve.js";

const credited = {};

export async function client() {
  const id = Math.floor(Math.random() * 8);
  const least = credited[id] ?? 0;
  if (Math.random() < 0.7) return assert.ok((await post(`read/${id}`)) >= least, `account ${id} is stale`);
  const balance = await post(`credit/${id}`);
  credited[id] = Math.max(credited[id] ?? 0, balance);
}
