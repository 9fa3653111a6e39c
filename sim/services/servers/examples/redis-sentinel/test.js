import { acknowledged, connect } from "./store.js";

export { check } from "./store.js";

const redis = connect();

export async function client({ id, iteration }) {
  await redis.sadd("orders", `${id}/${iteration}`);
  acknowledged.push(`${id}/${iteration}`);
}
