/** The files that `splitbrain new` writes: small, whole, and meant to be changed. */

/** A protocol with its scenario's name in place of NAME. At most seventy lines, which a test counts. */
export const protocolTemplate = `/** A key-value store with a fixed primary, n1. It acknowledges a write once a majority of the nodes have stored it. */
import { defineProtocol, seconds, type Ctx, type NodeId, type Request, type Value } from "splitbrain";

interface State {
  role: "leader" | "replica";
  values: Record<string, Value>;
  applied: Record<string, boolean>; // By operation ID, so that a retried write is applied only once.
  waiting: Record<string, { readonly request: Request; readonly acks: readonly NodeId[] }>;
}
type Message =
  | { type: "Replicate"; operation: string; key: string; value: Value } // primary → replicas
  | { type: "Ack"; operation: string }; // replica → primary
type Timer = "giveUp"; // The names of all timers, as a union.
type Context = Ctx<Message, Timer>;

const isPrimary = (ctx: Context): boolean => ctx.self === ctx.nodes[0];
const redirect = (request: Request, ctx: Context): void => ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });

function onRead(state: State, request: Request, ctx: Context): void {
  if (!isPrimary(ctx)) return redirect(request, ctx); // Replicas can be stale. Remove this line to see a check fail.
  ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null });
}

function onWrite(state: State, request: Request, ctx: Context): void {
  if (!isPrimary(ctx)) return redirect(request, ctx);
  const { key, value } = request;
  const operation = String(request.operation);
  if (!state.applied[operation]) state.values[key] = value;
  state.applied[operation] = true;
  state.waiting[operation] = { request, acks: [] };
  ctx.persist(); // Persist before sending: an acknowledged write must survive a crash.
  for (const peer of ctx.peers) ctx.send(peer, { type: "Replicate", operation, key, value });
  ctx.setTimer("giveUp", seconds(1), operation); // The last argument is a key, so each write has its own timer.
  onAck(state, { operation }, ctx.self, ctx); // The primary counts towards the majority.
}

function onAck(state: State, message: { operation: string }, from: NodeId, ctx: Context): void {
  const write = state.waiting[message.operation];
  if (write === undefined || write.acks.includes(from)) return;
  const acks = [...write.acks, from];
  state.waiting[message.operation] = { ...write, acks };
  if (acks.length * 2 <= ctx.nodes.length) return;
  delete state.waiting[message.operation];
  ctx.cancelTimer("giveUp", message.operation);
  ctx.reply(write.request, { type: "ok" });
}

function onReplicate(state: State, message: Message & { type: "Replicate" }, from: NodeId, ctx: Context): void {
  state.values[message.key] = message.value;
  ctx.persist();
  ctx.send(from, { type: "Ack", operation: message.operation });
}

function onGiveUp(state: State, _ctx: Context, operation: string): void {
  delete state.waiting[operation]; // No reply, because the write may have taken effect.
}

export default defineProtocol<State, Message, Timer>({
  name: "NAME",
  model: "kv", // The history is checked against a key-value store.
  promises: { linearizable: true, progress: { within: "3s" } }, // Guarantees: linearizable under any fault, and responsive within 3s after the last one.
  boot: (ctx) => ({ role: isPrimary(ctx) ? "leader" : "replica", values: {}, applied: {}, waiting: {} }),
  durable: ["values", "applied"], // The fields that persist() saves. A crash loses the others.
  onMessage: { Replicate: onReplicate, Ack: onAck }, onRequest: { read: onRead, write: onWrite },
  onTimer: { giveUp: onGiveUp },
  inspect: ({ role, values }) => ({ role, values }), // The fields that the replay and invariants can see.
  replicated: ({ values }) => values, drawn: { replicas: { field: "values" } }, // The data: checked for lost writes, and shown below each node.
});
`;

/** The scenario that runs {@link protocolTemplate}; it lies beside it. */
export const protocolScenarioTemplate = `version: 2
name: NAME under a partition and a crash
description: A replica is partitioned for two seconds. Later the primary crashes and restarts.
protocol: ./NAME.ts
nodes: 3
duration: 10s
network: { latency: lognormal(1ms 8ms), loss: 0.1% }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5 }
  operations: { read: 50, write: 50 }
  from: 500ms
faults:
  - { at: 2s, for: 2s, isolate: n3 }
  - { at: 6s, for: 1s, crash: n1 }
expect:
  linearizable: true
  availability: ">= 70%"
`;

/** A property of {@link protocolTemplate}, for vitest; it lies beside it. */
export const protocolTestTemplate = `/** Run it: npx vitest run NAME.test.ts */
import { assertProperty } from "splitbrain";
import { test } from "vitest";
import protocol from "./NAME.ts";

// Generates small clusters with crashes, partitions and delays, and prints a failure as a shrunk scenario.
test("NAME keeps its guarantees under random faults", { timeout: 300_000 }, async ({ signal }) => {
  await assertProperty(protocol, { signal });
});
`;

/** A scenario for Raft that says what can be said. */
export const scenarioTemplate = `# Run it:      splitbrain run NAME.yaml
# Replay it:   splitbrain view NAME.yaml
version: 2
name: NAME
description: Describe in one sentence what this scenario tests.

protocol: raft                   # see \`splitbrain list protocols\`, or name your own module: ./my-protocol.ts
options:                         # see \`splitbrain describe raft\`
  electionTimeout: 150ms..300ms
nodes: 5                         # named n1 to n5
seed: 1                          # the same seed reproduces the same run; --seed overrides it
duration: 10s                    # virtual time

network:
  latency: lognormal(1ms 8ms)    # one-way median and 99th percentile; or a constant (5ms) or a range (1ms..5ms)
  loss: 0.1%                     # packet loss between nodes
clocks: { offset: -20ms..20ms, drift: -50ppm..50ppm }
disk: { sync: lognormal(500us 5ms) }

workload:
  clients: 3
  rate: 200/s                    # across all clients; use \`think: 5ms\` instead for a closed loop
  keys: { count: 10 }
  operations: { read: 50, write: 40, cas: 10 }
  from: 1s

faults:                          # see \`splitbrain list faults\`
  - { at: 3s, for: 2s, isolate: leader }
  - { at: 6s, for: 1s, crash: follower, lose: unsynced }

expect:
  invariants: true               # checks the protocol's invariants
  linearizable: true
  availability: ">= 80%"         # any metric can have a limit; see \`splitbrain list metrics\`
`;
