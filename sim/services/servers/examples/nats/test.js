import assert from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { request } from "./request.js";

const NODES = ["nats-1", "nats-2", "nats-3"];
const acknowledged = [];
/** `check` is retried, and must not pass because its next reads reach other replicas. */
let divergence;

const api = async (node, subject, body) => JSON.parse((await request(node, subject, body)) || "{}");

export async function setup() {
  const stream = JSON.stringify({ name: "orders", subjects: ["order"], num_replicas: 3, allow_direct: true });
  while (!(await api("nats-1", "$JS.API.STREAM.CREATE.orders", stream).catch(() => ({}))).config) await sleep(250);
}

export async function client({ id, iteration }) {
  const message = `order ${id}/${iteration}`;
  const { seq } = await api(NODES[iteration % NODES.length], "order", message);
  if (!seq) throw new Error("the message was not acknowledged");
  acknowledged.push({ seq, message });
}

/** An isolated leader still names itself, so two servers must agree. */
export async function leader() {
  const ask = async (node) => (await api(node, "$JS.API.STREAM.INFO.orders")).cluster.leader;
  const names = (await Promise.allSettled(NODES.map(ask))).flatMap(({ value }) => value ?? []);
  return names.find((name, at) => names.indexOf(name) < at);
}

/** Any replica may answer a direct get, so each message is read six times. */
export async function check() {
  const { error, cluster } = await api("nats-1", "$JS.API.STREAM.INFO.orders");
  assert.ok(!error, `after ${acknowledged.length} acknowledged messages: ${error?.description}`);
  assert.ok(cluster.leader && cluster.replicas.every(({ current }) => current), "a replica has not caught up");
  for (const { seq, message } of acknowledged) {
    const get = (node) => request(node, "$JS.API.DIRECT.GET.orders", JSON.stringify({ seq }));
    const stored = await Promise.all([...NODES, ...NODES].map(get));
    const other = stored.find((value) => value !== "" && value !== message);
    if (other) divergence ??= `${message} was acknowledged as message ${seq}, but a replica has ${other} there`;
    assert.ok(!divergence, divergence);
    assert.ok(!stored.includes(""), `${message} was acknowledged as message ${seq}, but is missing`);
  }
}
