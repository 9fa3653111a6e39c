import { produce } from "./orders.js";

export { check, setup } from "./orders.js";
export const client = (call) => produce(call, -1); // acks=all
