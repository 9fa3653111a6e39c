import { orders } from "./orders.js";

export { leader, setup } from "./orders.js";

export const model = "set";
export const operations = {
  add: async ({ value }) => void (await orders.insertOne({ _id: value }, { writeConcern: { w: 1 } })),
  read: () => orders.distinct("_id"),
};
