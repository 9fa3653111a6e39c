import { onLeader, onNode } from "./client.js";

export { check, operations, setup } from "./client.js";

export const actions = {
  transfer: onLeader("transfer"),
  snapshot: onNode("snapshot"),
  remove: onLeader("remove"),
  add: onLeader("add"),
};
