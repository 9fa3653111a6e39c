import { insert } from "./orders.js";

export { check, leader, setup } from "./orders.js";

// This is MongoDB's default. Writes to an isolated primary now time out.
export const client = (call) => insert(call, "majority");
