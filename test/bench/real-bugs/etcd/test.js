import { post, read, write } from "./gateway.js";

export const operations = { read: (operation) => read(operation, { serializable: false }), write };

const ids = new Map();

/** A read waits for a first leader. */
export async function setup() {
  for (const node of ["etcd-1", "etcd-2", "etcd-3"])
    while (!ids.has(node))
      await post(node, "kv/range", { key: btoa("ready") }).then(
        ({ header }) => ids.set(node, header.member_id),
        () => new Promise((resolve) => setTimeout(resolve, 100)),
      );
}

export const actions = {
  async transfer({ node, leader = node, signal }) {
    await post(leader, "maintenance/transfer-leadership", { targetID: ids.get(node) }, signal);
  },
};
