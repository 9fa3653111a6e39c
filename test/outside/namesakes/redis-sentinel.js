import { connect } from "./store.js";

const redis = connect();

export const model = "set";
export const operations = {
  add: async ({ value }) => void (await redis.sadd("orders", value)),
  // A new connection goes to the primary that the Sentinels know now.
  read: async () => (await connect().smembers("orders")).map(Number),
};
