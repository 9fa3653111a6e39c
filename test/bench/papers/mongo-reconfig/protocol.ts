// MongoDB's logless reconfiguration: elections, and single-node changes that spread with heartbeats. There is no oplog.
// Bug (Schultz, Zhou, Dardik and Tripakis 2021): configurations are ordered by version alone, without a term.
// Read: the paper's abstract, and MongoLoglessDynamicRaft.tla in github.com/will62794/logless-reconfig, whose rules the
// fixed form follows. Not read: the authors' counterexample, so the buggy form is unchecked.
import { defineProtocol, ms, type Ctx } from "splitbrain";

interface Config {
  members: string[];
  version: number;
  term: number;
}
interface State {
  term: number;
  role: "follower" | "candidate" | "leader";
  config: Config;
  votes: string[];
}
type Message = { type: "Heartbeat" | "Heard" | "RequestVote" | "Vote"; term: number; config: Config };
type Timer = "election" | "heartbeat" | "reconfigure";
type Context = Ctx<Message, Timer, { fixed: boolean }>;

const compare = (a: Config, b: Config): number => a.term - b.term || a.version - b.version;
const hasQuorum = ({ config: { members }, votes }: State): boolean =>
  2 * members.filter((node) => votes.includes(node)).length > members.length;
const send = ({ term, config }: State, ctx: Context, type: Message["type"], to: readonly string[]): void =>
  to.forEach((node) => ctx.send(node, { type, term, config }));
const wait = (ctx: Context): void => ctx.setTimer("election", [ms(150), ms(300)]);

/** Every message spreads its sender's term and configuration. */
function observe(state: State, { term, config }: Message, ctx: Context): void {
  if (term <= state.term && (state.role === "leader" || compare(config, state.config) <= 0)) return;
  if (state.role === "leader") {
    ctx.cancelTimer("heartbeat");
    ctx.cancelTimer("reconfigure");
    wait(ctx);
  }
  Object.assign(state, { role: "follower", votes: [], term: Math.max(term, state.term) });
  if (compare(config, state.config) > 0) state.config = config;
  ctx.persist();
}

function install(state: State, ctx: Context, config: Config): void {
  state.config = { ...config, term: ctx.options.fixed ? state.term : 0 };
  state.votes = [ctx.self];
  ctx.persist();
  heartbeat(state, ctx);
  ctx.setTimer("reconfigure", [ms(50), ms(500)]);
}

function heartbeat(state: State, ctx: Context): void {
  send(state, ctx, "Heartbeat", ctx.peers);
  ctx.setTimer("heartbeat", ms(50));
}

export default defineProtocol<State, Message, Timer, { fixed: boolean }>({
  name: "mongo-reconfig",
  options: { fixed: { type: "boolean", default: false, weakens: true, summary: "Configurations have terms." } },
  boot: (ctx) => ({ term: 0, role: "follower", config: { members: [...ctx.nodes], version: 1, term: 0 }, votes: [] }),
  durable: ["term", "config"],
  onStart: (_state, ctx) => wait(ctx),
  onRequest: {},
  onTimer: {
    heartbeat,
    election(state, ctx) {
      wait(ctx);
      if (!state.config.members.includes(ctx.self)) return;
      Object.assign(state, { role: "candidate", term: state.term + 1, votes: [ctx.self] });
      ctx.persist();
      send(
        state,
        ctx,
        "RequestVote",
        state.config.members.filter((node) => node !== ctx.self),
      );
    },
    // Stands for the operator. A majority must have both the leader's term and its configuration.
    reconfigure(state, ctx) {
      if (!hasQuorum(state)) return ctx.setTimer("reconfigure", [ms(50), ms(500)]);
      const { members, version } = state.config;
      const node = ctx.pick(ctx.peers);
      const next = members.includes(node) ? members.filter((one) => one !== node) : [...members, node].sort();
      if (next.length < 2) return ctx.setTimer("reconfigure", [ms(50), ms(500)]);
      install(state, ctx, { ...state.config, members: next, version: version + 1 });
      ctx.emit("reconfigured");
    },
  },
  onMessage: {
    Heartbeat(state, message: Message, from, ctx) {
      observe(state, message, ctx);
      if (message.term === state.term && state.role !== "leader") {
        state.role = "follower";
        wait(ctx);
      }
      send(state, ctx, "Heard", [from]);
    },
    Heard(state, message: Message, from, ctx) {
      observe(state, message, ctx);
      if (state.role === "leader" && message.term === state.term && compare(message.config, state.config) === 0)
        state.votes = [...new Set([...state.votes, from])].sort();
    },
    RequestVote(state, message: Message, from, ctx) {
      const grants = message.term > state.term && compare(message.config, state.config) >= 0;
      observe(state, message, ctx);
      if (grants) wait(ctx);
      send(state, ctx, grants ? "Vote" : "Heard", [from]);
    },
    Vote(state, message: Message, from, ctx) {
      if (state.role !== "candidate" || message.term !== state.term) return;
      state.votes = [...new Set([...state.votes, from])].sort();
      if (!hasQuorum(state)) return;
      state.role = "leader";
      ctx.cancelTimer("election");
      ctx.emit("election.won", { term: state.term });
      install(state, ctx, state.config);
    },
  },
  invariants: [
    {
      name: "one leader per term",
      summary: "At most one node is elected in a term.",
      fields: ["role", "term"],
      begin: () => new Map(),
      onChange(leaders, node, view) {
        const { role, term } = view.shown(node)!;
        if (role !== "leader") return undefined;
        const first = leaders.get(term) ?? node;
        leaders.set(term, first);
        return first === node
          ? undefined
          : { message: `${first} and ${node} both lead term ${term}`, nodes: [first, node] };
      },
    },
  ],
  swarm: { asynchronous: true, nodes: [3, 4, 5] },
});
