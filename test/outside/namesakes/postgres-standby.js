import { primary } from "./pools.js";

export const model = "set";
export const operations = {
  add: async ({ value }) => void (await primary.query("INSERT INTO orders VALUES ($1)", [value])),
  read: async () => (await primary.query("SELECT id FROM orders")).rows.map(({ id }) => id),
};
