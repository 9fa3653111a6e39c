/** clientv3: round robin over the members that accept connections. It resends a write only if no member received it. */
import {
  ms,
  seconds,
  SortedMap,
  type ClientCtx,
  type ClientProgram,
  type NodeId,
  type Operation,
  type Refused,
} from "../../../sim/protocol.ts";
import {
  call,
  enqueue,
  finish,
  pendingFor,
  takeExpired,
  type Call,
  type Caller,
  type Pending,
  type Return,
} from "../../presets/index.ts";
import { endpointsOf, type Settings } from "./settings.ts";

/** gRPC's first delay before it reconnects, and clientv3's between retries. */
const RECONNECT = seconds(1);
const BACKOFF = ms(25);

interface Client extends Caller {
  readonly endpoints: readonly NodeId[];
  turn: number;
  refusing: Record<NodeId, true>;
}

type Context = ClientCtx<any, string, Settings>;

function send(client: Client, pending: Pending, ctx: Context): void {
  const { node: chosen } = pending.operation;
  const ready = (chosen === undefined ? client.endpoints : [chosen]).filter((node) => !client.refusing[node]);
  if (ready.length > 0) call(client, pending, ready[client.turn++ % ready.length]!, ctx);
  else ctx.setTimer("retry", RECONNECT, String(pending.operation.operation));
}

function begin(client: Client, operation: Operation, ctx: Context): void {
  takeExpired(client, ctx);
  send(client, enqueue(client, operation), ctx);
}

export const clientFor = (operations: readonly string[]): ClientProgram<Client, any, string, Settings> => ({
  boot(ctx) {
    const endpoints = endpointsOf(ctx.options).length > 0 ? endpointsOf(ctx.options) : ctx.nodes;
    return { pending: SortedMap.of(), endpoints, turn: endpoints.indexOf(ctx.pick(endpoints)), refusing: {} };
  },
  onOperation: Object.fromEntries(operations.map((f) => [f, begin])),
  onMessage: {
    Return(client, response: Return, _, ctx) {
      const pending = pendingFor(client, response, ctx);
      if (pending === undefined) return;
      if (response.reply.type !== "redirect") finish(client, pending, response.reply, ctx);
      // A proposal that a leader drops is never answered.
      else if (pending.operation.f === "read") ctx.setTimer("retry", BACKOFF, String(response.operation));
    },
    Refused(client, { message }: Refused<Call>, node, ctx) {
      client.refusing[node] = true;
      ctx.setTimer("reconnect", RECONNECT, node);
      const pending = pendingFor(client, message.request, ctx);
      if (pending !== undefined) send(client, pending, ctx);
    },
  },
  onTimer: {
    reconnect: (client, _, node) => void delete client.refusing[node],
    retry(client, ctx, operation) {
      const pending = client.pending.get(Number(operation));
      if (pending !== undefined && ctx.isOpen(pending.operation)) send(client, pending, ctx);
    },
  },
  // etcdctl's --command-timeout.
  timeout: () => seconds(5),
});
