// Replication of keys with a TTL in Dragonfly, used as a session store. A write is SET with an expiry, and a read is
// GETEX, which extends it. The master, on the first node, journals each change with an absolute time. A replica loads
// a snapshot when it starts, and then applies the journal in order. Keys expire on access and in a periodic sweep.
// There is no failover, and the master's data is durable. The TTL is the application's choice.
//
// https://github.com/dragonflydb/dragonfly/issues/582
// https://github.com/redis/redis/pull/9572 (the same rule in Redis)
import { defineInvariant, defineProtocol, Log, ms, type Ctx, type Request, type Value } from "splitbrain";

const FIXED = false;

const TTL = ms(60_000);
const ACK_INTERVAL = ms(1_000);
const SWEEP_INTERVAL = ms(1_000);
const CLOCK_ERROR = ms(250);

type Table = Record<string, { value: Value; expiresAt: number }>;
type Command =
  | { name: "SET"; key: string; value: Value; expiresAt: number }
  | { name: "PEXPIREAT"; key: string; expiresAt: number }
  | { name: "DEL"; key: string };
interface State {
  role: "primary" | "replica";
  table: Table;
  journal: Log<Command>;
  /** How many commands of the journal the table reflects. Null until a replica has loaded a snapshot. */
  offset: number | null;
}
type Message =
  | { type: "Ack"; offset: number | null }
  | { type: "Snapshot"; table: Table; offset: number }
  | { type: "Stream"; offset: number; commands: Command[] };
type Timer = "ack" | "sweep";
type Context = Ctx<Message, Timer>;

function apply(state: State, command: Command): void {
  const { key } = command;
  const entry = state.table[key];
  if (command.name === "SET") state.table[key] = { value: command.value, expiresAt: command.expiresAt };
  else if (command.name === "DEL") delete state.table[key];
  else if (entry !== undefined) state.table[key] = { ...entry, expiresAt: command.expiresAt };
}

function execute(state: State, command: Command, ctx: Context): void {
  const offset = state.journal.length;
  apply(state, command);
  state.journal = state.journal.append(command);
  state.offset = offset + 1;
  ctx.persist();
  for (const replica of ctx.peers) ctx.send(replica, { type: "Stream", offset, commands: [command] });
}

function expireIfNeeded(state: State, key: string, ctx: Context): void {
  const entry = state.table[key];
  if (entry === undefined || ctx.now < entry.expiresAt) return;
  if (state.role === "primary") execute(state, { name: "DEL", key }, ctx);
  else if (!FIXED) delete state.table[key];
}

function onClient(state: State, request: Request, ctx: Context): void {
  if (state.role !== "primary") return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
  const { key, value } = request;
  const expiresAt = ctx.now + TTL;
  expireIfNeeded(state, key, ctx);
  if (request.f === "write") execute(state, { name: "SET", key, value, expiresAt }, ctx);
  else if (key in state.table) execute(state, { name: "PEXPIREAT", key, expiresAt }, ctx);
  ctx.reply(request, { type: "ok", value: state.table[key]?.value ?? null });
}

const replicasMatch = defineInvariant<State>("a replica that has caught up has the master's live keys", (_, view) => {
  const master = view.up.find((node) => node.role === "primary");
  if (master === undefined) return true;
  const liveKeys = Object.keys(master.table).filter((key) => view.now + CLOCK_ERROR < master.table[key]!.expiresAt);
  const caughtUp = view.up.filter((node) => node.offset === master.offset);
  return caughtUp.every((node) => liveKeys.every((key) => node.table[key]?.value === master.table[key]!.value));
});

export default defineProtocol<State, Message, Timer>({
  name: "dragonfly-key-expiry",
  model: "kv",
  boot: (ctx) => ({
    role: ctx.self === ctx.nodes[0] ? "primary" : "replica",
    table: {},
    journal: Log.of(),
    offset: ctx.self === ctx.nodes[0] ? 0 : null,
  }),
  durable: ["table", "journal", "offset"], // Only the master persists.
  onStart(state, ctx) {
    ctx.setTimer("sweep", SWEEP_INTERVAL);
    if (state.role === "replica") ctx.setTimer("ack", ms(1));
  },
  onRequest: { read: onClient, write: onClient },
  onTimer: {
    ack(state, ctx) {
      ctx.send(ctx.nodes[0]!, { type: "Ack", offset: state.offset });
      ctx.setTimer("ack", ACK_INTERVAL);
    },
    sweep(state, ctx) {
      for (const key of Object.keys(state.table)) expireIfNeeded(state, key, ctx);
      ctx.setTimer("sweep", SWEEP_INTERVAL);
    },
  },
  onMessage: {
    Ack(state, { offset }, from, ctx) {
      const end = state.journal.length;
      if (offset === null) ctx.send(from, { type: "Snapshot", table: { ...state.table }, offset: end });
      else if (offset < end) ctx.send(from, { type: "Stream", offset, commands: state.journal.slice(offset, end) });
    },
    Snapshot(state, { table, offset }) {
      if (state.offset !== null) return;
      state.table = { ...table };
      state.offset = offset;
    },
    Stream(state, { offset, commands }, _, ctx) {
      if (state.offset === null || offset > state.offset) return;
      for (const command of commands.slice(state.offset - offset)) {
        expireIfNeeded(state, command.key, ctx);
        apply(state, command);
        state.offset += 1;
      }
    },
  },
  invariants: [replicasMatch],
  swarm: { nodes: [2, 3], without: ["diskLoss"], assumes: { clockError: "250ms" } },
});
