// After PeernetOfficial/core#70.
// A receiver sends each NAK once, so a lost one stalls both ends.
// A store that streams its commands to its mirrors over UDT, after Peernet's transport. n1 sends, and the others receive.
import {
  defineProtocol,
  Log,
  ms,
  withAll,
  type Ctx,
  type NodeId,
  type Reply,
  type Request,
  type Value,
} from "splitbrain";

const FIXED = false;

const SENDER = "n1";
const ACK_INTERVAL = ms(100);
const KEEP_ALIVE = ms(500);

type Command = Pick<Request, "f" | "key" | "value" | "client" | "sequence" | "firstOpen">;
interface Session {
  firstOpen: number;
  replies: Record<number, Reply>;
}
interface Store {
  values: Record<string, Value>;
  sessions: Record<string, Session>;
}
const EMPTY: Store = { values: {}, sessions: {} };

const idOf = ({ client, sequence }: Command) => `${client}/${sequence}`;

function commandOf({ f, key, value, client, sequence, firstOpen }: Request): Command {
  return { f, key, value: value ?? null, client, sequence, firstOpen };
}

/** Applies a command at most once. There is no reply if its client has moved on. */
function execute(store: Store, command: Command): { store: Store; reply: Reply | null } {
  const session = store.sessions[command.client] ?? { firstOpen: 1, replies: {} };
  const firstOpen = Math.max(session.firstOpen, command.firstOpen);
  if (command.sequence < firstOpen) return { store, reply: null };
  const earlier = session.replies[command.sequence];
  if (earlier) return { store, reply: earlier };

  const values = { ...store.values };
  if (command.f === "write") values[command.key] = command.value;
  const reply: Reply = { type: "ok", value: values[command.key] ?? null };
  const open = Object.entries(session.replies).filter(([sequence]) => Number(sequence) >= firstOpen);
  const replies = { ...Object.fromEntries(open), [command.sequence]: reply };
  return { store: { values, sessions: { ...store.sessions, [command.client]: { firstOpen, replies } } }, reply };
}

interface State {
  store: Store;
  sent: Log<Command>;
  acked: Record<NodeId, number>;
  waiting: { request: Request; reply: Reply; seq: number }[];
  delivered: number;
  highestSeen: number;
  reordered: Record<number, Command>;
  lossList: number[];
  ackDue: boolean;
}
type Message =
  | { type: "Data"; seq: number; command: Command }
  | { type: "KeepAlive"; seq: number }
  | { type: "Ack"; seq: number }
  | { type: "Nak"; lost: number[] };
type Timer = "ack" | "keepAlive";
type Context = Ctx<Message, Timer>;

// The sender

function serve(state: State, request: Request, ctx: Context): void {
  if (ctx.self !== SENDER) return ctx.reply(request, { type: "redirect", to: SENDER });
  const command = commandOf(request);
  const { store, reply } = execute(state.store, command);
  if (!reply) return;
  if (request.f === "write" && store !== state.store) {
    state.store = store;
    state.sent = state.sent.append(command);
    ctx.persist();
    for (const peer of ctx.peers) ctx.send(peer, { type: "Data", seq: state.sent.length, command });
  }
  state.waiting.push({ request, reply, seq: state.sent.length });
  respond(state, ctx);
}

function respond(state: State, ctx: Context): void {
  const reached = Math.min(...ctx.peers.map((peer) => state.acked[peer] ?? 0));
  for (const { request, reply, seq } of state.waiting) {
    if (seq <= reached) ctx.reply(request, reply);
  }
  state.waiting = state.waiting.filter(({ seq }) => seq > reached);
}

// A receiver

function noteGap(state: State, upTo: number, ctx: Context): void {
  const lost: number[] = [];
  while (state.highestSeen < upTo) lost.push(++state.highestSeen);
  if (lost.length === 0) return;
  state.lossList = [...state.lossList, ...lost];
  ctx.send(SENDER, { type: "Nak", lost });
}

function receive(state: State, seq: number, command: Command, ctx: Context): void {
  state.ackDue = true;
  if (seq <= state.delivered) return;
  noteGap(state, seq - 1, ctx);
  state.highestSeen = Math.max(state.highestSeen, seq);
  state.lossList = state.lossList.filter((lost) => lost !== seq);
  state.reordered[seq] = command;
  if (seq > state.delivered + 1) return;
  for (let next = state.reordered[seq]; next; next = state.reordered[state.delivered + 1]) {
    state.store = execute(state.store, next).store;
    delete state.reordered[++state.delivered];
  }
  ctx.persist();
}

export default defineProtocol<State, Message, Timer>({
  name: "udt-mirror",
  model: "kv",
  promises: { linearizable: true, progress: { within: "5s" }, converged: { within: "5s" } },
  staysLive: withAll,
  swarm: { nodes: [2, 3] },
  replicated: (state) => state.store.values,
  boot: () => ({
    store: EMPTY,
    sent: Log.of(),
    acked: {},
    waiting: [],
    delivered: 0,
    highestSeen: 0,
    reordered: {},
    lossList: [],
    ackDue: false,
  }),
  durable: ["store", "sent", "delivered"],
  onStart(state, ctx) {
    state.highestSeen = state.delivered;
    if (ctx.self === SENDER) ctx.setTimer("keepAlive", KEEP_ALIVE);
    else ctx.setTimer("ack", ACK_INTERVAL);
  },
  onRequest: { read: serve, write: serve },
  onTimer: {
    keepAlive(state, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: "KeepAlive", seq: state.sent.length });
      ctx.setTimer("keepAlive", KEEP_ALIVE);
    },
    ack(state, ctx) {
      if (state.ackDue) ctx.send(SENDER, { type: "Ack", seq: state.delivered });
      if (FIXED && state.lossList.length > 0) ctx.send(SENDER, { type: "Nak", lost: [...state.lossList] });
      state.ackDue = false;
      ctx.setTimer("ack", ACK_INTERVAL);
    },
  },
  onMessage: {
    Data: (state, { seq, command }, _, ctx) => receive(state, seq, command, ctx),
    KeepAlive(state, { seq }, _, ctx) {
      state.ackDue = true;
      noteGap(state, seq, ctx);
    },
    Ack(state, { seq }, from, ctx) {
      state.acked[from] = Math.max(state.acked[from] ?? 0, seq);
      respond(state, ctx);
    },
    Nak(state, { lost }, from, ctx) {
      for (const seq of lost) ctx.send(from, { type: "Data", seq, command: state.sent.at(seq - 1)! });
    },
  },
});
