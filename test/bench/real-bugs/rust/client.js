// The operations and the final check of the Rust harnesses. common.rs describes the protocol.
import assert from "node:assert";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

function call(node, request, signal) {
  return new Promise((resolve, reject) => {
    const socket = connect(7000, node, () => socket.write(`${JSON.stringify(request)}\n`));
    let text = "";
    signal.addEventListener("abort", () => socket.destroy());
    socket.on("error", reject).on("close", () => reject(new Error(`no reply from ${node}`)));
    socket.on("data", (chunk) => {
      text += chunk;
      if (!text.endsWith("\n")) return;
      resolve(JSON.parse(text));
      socket.end();
    });
  });
}

export async function send(request, { node, signal, fail = (reason) => new Error(reason) }) {
  let reply = await call(node, request, signal);
  if (reply.leader) reply = await call(`kv-${reply.leader}`, request, signal);
  if ("leader" in reply) throw fail("no leader");
  if ("Err" in reply) throw new Error(JSON.stringify(reply.Err));
  return reply.Ok;
}

export const operations = {
  read: (op) => send(["read", op.key], op),
  write: async (op) => void (await send(["write", `${op.key}=${op.value}`], op)),
};

/** An action that asks the leader to do something with `node`. */
export function onLeader(verb) {
  return ({ node, leader = node, signal }) => send([verb, Number(node.split("-")[1])], { node: leader, signal });
}

export const onNode = (verb) => (action) => send([verb, null], action);

const ask = (id, request) => send(request, { node: `kv-${id}`, signal: AbortSignal.timeout(500) });

const isHealthy = async () => (await ask(1, ["read", "health"]).catch(() => false)) !== false;

/** The probe outlasts the workload, because replicas must catch up without waiting for an idle cluster. */
export async function setup() {
  while (!(await isHealthy())) await sleep(100);
  setInterval(isHealthy, 500);
}

export async function check() {
  const { nodes } = await ask(1, ["status", null]);
  const all = await Promise.all(Array.from({ length: nodes }, (_, at) => ask(at + 1, ["status", null])));
  const [leader] = all.filter(({ role }) => role === "Leader").sort((a, b) => b.term - a.term);
  assert.ok(leader, "there is no leader");
  assert.ok(leader.leader, "the leader routes no requests to itself");
  for (const id of leader.members) {
    const { applied, hash, voters, lastSnapshot } = all[id - 1];
    const note = lastSnapshot ? ` (its last snapshot request: ${lastSnapshot})` : "";
    assert.ok(
      applied === leader.applied,
      `kv-${id} is at index ${applied}, and the leader at ${leader.applied}${note}`,
    );
    assert.ok(hash === leader.hash, `kv-${id} applied other entries than the leader`);
    assert.ok(voters === leader.voters, `kv-${id} has the voters ${voters}, and the leader ${leader.voters}`);
  }
}
