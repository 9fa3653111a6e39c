// YugabyteDB's retryable requests. Every node is a tablet server that accepts queries, and sends them to the tablet on
// the first node, whose disk stands for its Raft group. The sender retries until its deadline, and the tablet remembers
// the ids of recent writes so that it applies each once. The clients' min_running_request_id is not modelled.
//
// https://github.com/yugabyte/yugabyte-db/issues/13171
// https://github.com/yugabyte/yugabyte-db/issues/18007
import { defineProtocol, ms, SortedMap, type Ctx, type Request, type Value } from "splitbrain";

const FIXED = false;

const CALL_TIMEOUT = ms(2_500);
const CLIENT_TIMEOUT = ms(60_000);
const RETRYABLE_REQUEST_TIMEOUT = ms(120_000);
const CLEANUP_INTERVAL = ms(10_000);
const MAX_CLOCK_SKEW = ms(500);

interface Call {
  request: Request;
  startedAt: number;
}
interface State {
  /** The tablet: its rows, and when it applied each recent write. */
  rows: Record<string, Value>;
  appliedAt: SortedMap<number, number>;
  /** The query layer. `accepted` stands for the driver's TCP connection, which delivers a query only once. */
  calls: Record<string, Call>;
  accepted: SortedMap<number, true>;
}
type Message =
  | { type: "Read"; id: number; key: string }
  | { type: "Write"; id: number; key: string; value: Value; startedAt: number }
  | { type: "Done"; id: number; value: Value };
type Timer = "retry" | "cleanup";
type Context = Ctx<Message, Timer>;

function sendCall({ request, startedAt }: Call, ctx: Context): void {
  const { operation: id, key, value } = request;
  if (request.f === "read") ctx.send(ctx.nodes[0]!, { type: "Read", id, key });
  else ctx.send(ctx.nodes[0]!, { type: "Write", id, key, value, startedAt });
  ctx.setTimer("retry", CALL_TIMEOUT, String(id));
}

function onQuery(state: State, request: Request, ctx: Context): void {
  if (state.accepted.has(request.operation)) return;
  state.accepted = state.accepted.set(request.operation, true);
  ctx.persist();
  const call = { request, startedAt: ctx.now };
  state.calls[request.operation] = call;
  sendCall(call, ctx);
}

/** The margin covers the skew between the sender and the tablet, and a step of the tablet's clock. */
function isTooOld(startedAt: number, ctx: Context): boolean {
  return ctx.now - startedAt >= RETRYABLE_REQUEST_TIMEOUT - 2 * MAX_CLOCK_SKEW;
}

export default defineProtocol<State, Message, Timer>({
  name: "yugabyte-retryable-requests",
  model: "kv",
  boot: () => ({ rows: {}, appliedAt: SortedMap.of(), calls: {}, accepted: SortedMap.of() }),
  durable: ["rows", "appliedAt", "accepted"],
  onStart(_, ctx) {
    if (ctx.self === ctx.nodes[0]) ctx.setTimer("cleanup", CLEANUP_INTERVAL);
  },
  onRequest: { read: onQuery, write: onQuery },
  onTimer: {
    retry(state, ctx, id) {
      const call = state.calls[id];
      if (call === undefined) return;
      if (ctx.now - call.startedAt < CLIENT_TIMEOUT) return sendCall(call, ctx);
      delete state.calls[id]; // The outcome is unknown.
    },
    cleanup(state, ctx) {
      for (const [id, time] of state.appliedAt.entries()) {
        if (ctx.now - time > RETRYABLE_REQUEST_TIMEOUT) state.appliedAt = state.appliedAt.delete(id);
      }
      ctx.persist();
      ctx.setTimer("cleanup", CLEANUP_INTERVAL);
    },
  },
  onMessage: {
    Read: (state, { id, key }, from, ctx) => ctx.send(from, { type: "Done", id, value: state.rows[key] ?? null }),
    Write(state, { id, key, value, startedAt }, from, ctx) {
      if (FIXED && isTooOld(startedAt, ctx)) return;
      if (!state.appliedAt.has(id)) {
        state.rows[key] = value;
        state.appliedAt = state.appliedAt.set(id, ctx.now);
        ctx.persist();
      }
      ctx.send(from, { type: "Done", id, value: null });
    },
    Done(state, { id, value }, _, ctx) {
      const call = state.calls[id];
      if (call === undefined) return;
      delete state.calls[id];
      ctx.cancelTimer("retry", String(id));
      ctx.reply(call.request, { type: "ok", value });
    },
  },
  promises: { linearizable: true },
  // A query that the driver repeats is a new write, so the driver must not retry.
  client: { retries: false },
  swarm: { nodes: [2, 3], without: ["retries", "hedging", "diskLoss"], assumes: { clockError: "250ms" } },
});
