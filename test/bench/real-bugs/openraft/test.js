import { onLeader, onNode } from "./client.js";

export { check, operations, setup } from "./client.js";

export const actions = {
  transfer: onNode("lead"),
  snapshot: onNode("snapshot"),
  demote: onLeader("demote"),
  promote: onLeader("promote"),
};
