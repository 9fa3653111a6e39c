import assert from "node:assert";
import Redis from "ioredis";

const sentinels = [1, 2, 3].map((index) => ({ host: `cache-sentinel-${index}`, port: 26379 }));

export const connect = () => new Redis({ sentinels, name: "cache", commandTimeout: 1000 }).on("error", console.error);
export const acknowledged = [];

/** A new connection goes to the primary that the Sentinels know now. */
export async function check() {
  const redis = connect();
  const stored = await redis.smembers("orders").finally(() => redis.disconnect());
  const lost = acknowledged.filter((order) => !stored.includes(order));
  assert.equal(lost.length, 0, `${lost.length} of ${acknowledged.length} acknowledged writes were lost`);
}
