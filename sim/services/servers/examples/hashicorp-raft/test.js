import assert from "node:assert";

async function send(command, { node, signal, fail }, isRedirected = false) {
  const response = await fetch(`http://${node}:8080/do/${command}`, { method: "POST", signal });
  const text = (await response.text()).trim();
  if (response.status === 421) {
    if (!text || isRedirected) throw fail("no leader");
    return send(command, { node: text, signal, fail }, true);
  }
  if (!response.ok) throw new Error(text);
  return text ? Number(text) : null;
}

export const operations = {
  read: (op) => send(op.key, op),
  write: async (op) => void (await send(`${op.key}=${op.value}`, op)),
};

async function administer(server, command, { node, signal }) {
  if (server === undefined) throw new Error("no leader");
  const response = await fetch(`http://${server}:8080/admin/${command}/${node}`, { method: "POST", signal });
  if (!response.ok) throw new Error(await response.text());
}

export const actions = {
  transfer: (call) => administer(call.leader, "transfer", call),
  demote: (call) => administer(call.leader, "demote", call),
  promote: (call) => administer(call.leader, "promote", call),
  snapshot: (call) => administer(call.node, "snapshot", call),
};

const nodes = ["kv-1", "kv-2", "kv-3"];

/** Waits for a first leader. */
export async function setup() {
  const isReady = () =>
    send("ready=1", { node: nodes[0], fail: Error }).then(
      () => true,
      () => false,
    );
  while (!(await isReady())) await new Promise((resolve) => setTimeout(resolve, 100));
}

export async function check() {
  const statuses = await Promise.all(nodes.map(async (node) => (await fetch(`http://${node}:8080/status`)).json()));
  assert.ok(
    statuses.every((status) => status.index === statuses[0].index),
    `a replica is behind: ${statuses.map((status) => status.index)}`,
  );
  assert.ok(
    statuses.every((status) => status.hash === statuses[0].hash),
    "the replicas applied different commands",
  );
}
