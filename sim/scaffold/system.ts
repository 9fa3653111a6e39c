/** What `splitbrain new system` writes: nodes with two roles, clients that are programs, and a custom metric. */

/** NAME stands for its name. */
export const systemTemplate = `/** A sharded key-value store. A client looks up a key's shard in the directory, caches it, and then contacts the shard. */
import { defineClient, defineSystem, ms, type ClientCtx, type ClientOperation, type NodeId, type SystemCtx, type ToClient, type Value } from "splitbrain";

interface State {
  owners: Record<string, NodeId>; // On the directory: the shard that owns each key.
  values: Record<string, Value>; // On a shard: the stored values.
  applied: Record<string, boolean>; // By operation ID, so that a retried write is applied only once.
}
type Message =
  | { type: "Find"; id: number; key: string } // client → directory: which shard owns this key?
  | { type: "Do"; id: number; f: string; key: string; value: Value } // client → shard
  | ToClient<{ type: "Found"; id: number; key: string; owner: NodeId }>
  | ToClient<{ type: "Done"; id: number; value: Value }>;
type Context = SystemCtx<Message>;

function onFind(state: State, { id, key }: Message & { type: "Find" }, client: string, ctx: Context): void {
  if (state.owners[key] === undefined) {
    const shards = ctx.nodesOf("shard");
    const placed = Object.keys(state.owners).length;
    state.owners[key] = shards[placed % shards.length]!;
    ctx.persist(); // Persist before replying. Remove this line to see a check fail.
    ctx.emit("key.placed", { keys: placed + 1 });
  }
  ctx.send(client, { type: "Found", id, key, owner: state.owners[key]! });
}

function onDo(state: State, { id, f, key, value }: Message & { type: "Do" }, client: string, ctx: Context): void {
  if (f === "write" && !state.applied[id]) {
    state.values[key] = value;
    state.applied[id] = true;
    ctx.persist();
  }
  ctx.send(client, { type: "Done", id, value: state.values[key] ?? null });
}

// The client program. Each client has its own state.

interface Client {
  owners: Record<string, NodeId>; // Cached directory lookups.
  pending: Record<string, ClientOperation>;
}

function submit(state: Client, operation: ClientOperation, ctx: ClientCtx<Message, "retry">): void {
  const { operation: id, f, key, value } = operation;
  const owner = state.owners[key];
  state.pending[id] = operation;
  if (owner === undefined) ctx.send(ctx.nodes[0]!, { type: "Find", id, key }); // The first node is the directory.
  else ctx.send(owner, { type: "Do", id, f, key, value });
  ctx.setTimer("retry", ms(100), String(id)); // Retry in case a message is lost.
}

const client = defineClient<Client, Message, "retry">({
  boot: () => ({ owners: {}, pending: {} }),
  onOperation: { read: submit, write: submit },
  onMessage: {
    Found(state, { id, key, owner }, _from, ctx) {
      state.owners[key] = owner;
      if (state.pending[id]) submit(state, state.pending[id], ctx);
    },
    Done(state, { id, value }, _from, ctx) {
      if (!state.pending[id]) return; // Ignore a duplicate response.
      ctx.complete(state.pending[id], { type: "ok", value });
      ctx.cancelTimer("retry", String(id));
      delete state.pending[id];
    },
  },
  onTimer: { retry: (state, ctx, id) => submit(state, state.pending[id]!, ctx) },
});

export default defineSystem<State, Message>({
  name: "NAME",
  roles: { directory: { atLeast: 1 }, shard: { atLeast: 2 } }, // The scenario sets the number of nodes in each role.
  model: "kv", // The history is checked against a key-value store.
  promises: { linearizable: true, progress: { within: "3s" } }, // Guarantees: linearizable under any fault, and responsive within 3s after the last one.
  boot: () => ({ owners: {}, values: {}, applied: {} }),
  durable: ["owners", "values", "applied"], // The fields that persist() saves. A crash loses the others.
  onMessage: { Find: onFind, Do: onDo },
  onRequest: {}, // Empty because the client program sends messages instead of requests.
  client,
  drawn: { replicas: { field: "values" } }, // The replay shows this field below each node.
  metrics: { "keys.placed": { event: "key.placed", summary: "Keys that the directory assigned to a shard." } }, // Defines keys.placed.count.
});
`;

/** The scenario that runs {@link systemTemplate}; it lies beside it. */
export const systemScenarioTemplate = `version: 2
name: NAME while its directory is down
description: The directory crashes, and clients continue with their cached lookups. Later a client crashes and loses its cache, and then a shard crashes.
protocol: ./NAME.ts
roles: { directory: 1, shard: 3 }  # directory-1, shard-1, shard-2, shard-3
duration: 10s
network: { latency: lognormal(1ms 8ms), loss: 0.1% }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 6 }
  operations: { read: 50, write: 50 }
faults:
  - { at: 2s, for: 2s, crash: role(directory) }
  - { at: 5s, for: 100ms, crash: c1 }
  - { at: 7s, for: 1s, crash: shard-1 }
expect:
  linearizable: true
  availability: ">= 90%"
  keys.placed.count: "== 6"        # a custom metric: each of the 6 keys is assigned exactly once
`;
