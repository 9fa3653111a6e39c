import { insert } from "./orders.js";

export { check, leader, setup } from "./orders.js";

export const client = (call) => insert(call, 1);
