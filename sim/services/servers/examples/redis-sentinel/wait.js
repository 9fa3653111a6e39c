import { acknowledged, connect } from "./store.js";

export { check } from "./store.js";

const redis = connect();

// Sentinel may promote either replica, so both must have the write. Writes now fail while one is unreachable.
export async function client({ id, iteration }) {
  const [, replicas] = await Promise.all([redis.sadd("orders", `${id}/${iteration}`), redis.wait(2, 100)]);
  if (replicas < 2) throw new Error("the write did not reach both replicas");
  acknowledged.push(`${id}/${iteration}`);
}
