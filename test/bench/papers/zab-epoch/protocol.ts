// Zab's discovery, synchronization and broadcast. Timeouts stand in for its leader oracle, and whole histories are
// sent.
// Bug (ZOOKEEPER-335): the only epoch on disk is that of the last transaction, so an epoch can be reused.
// Read: that ticket's title, and ZOOKEEPER-3608, which summarizes Medeiros 2012. It confirms the cause and the fix, but
// its symptom is an endless election. Not read: ZOOKEEPER-335 and Medeiros, so our symptom is unchecked.
import { defineProtocol, ms, type Ctx, type Request } from "splitbrain";

interface Transaction {
  epoch: number;
  value: number;
}
interface Info {
  epoch: number;
  history: Transaction[];
}
interface State {
  acceptedEpoch: number;
  currentEpoch: number;
  history: Transaction[];
  delivered: number;
  role: "follower" | "discovering" | "choosing" | "leader";
  leader: string | null;
  infos: Record<string, Info>;
  acked: Record<string, number>;
  waiting: { request: Request; length: number }[];
}
type Message =
  | { type: "Lead" }
  | { type: "FollowerInfo" | "NewEpoch"; epoch: number }
  | { type: "AckEpoch"; epoch: number; info: Info }
  | { type: "Propose"; epoch: number; history: Transaction[]; delivered: number }
  | { type: "Ack"; epoch: number; length: number };
type Context = Ctx<Message, "election" | "ping", { fixed: boolean }>;

const isQuorum = (count: number, ctx: Context): boolean => 2 * count > ctx.nodes.length;
const wait = (ctx: Context): void => ctx.setTimer("election", [ms(150), ms(300)]);
const infoOf = (state: State): Info => ({ epoch: state.currentEpoch, history: state.history });

function accept(state: State, ctx: Context, epoch: number, role: State["role"]): void {
  Object.assign(state, { acceptedEpoch: epoch, role, leader: null, infos: {}, acked: {}, waiting: [] });
  ctx.persist();
  ctx.cancelTimer("ping");
  wait(ctx);
}

function propose({ currentEpoch: epoch, history, delivered }: State, ctx: Context): void {
  for (const peer of ctx.peers) ctx.send(peer, { type: "Propose", epoch, history, delivered });
  ctx.setTimer("ping", ms(50));
}

export default defineProtocol<State, Message, "election" | "ping", { fixed: boolean }>({
  name: "zab-epoch",
  model: "register",
  options: { fixed: { type: "boolean", default: false, weakens: true, summary: "Keeps both epochs on disk." } },
  boot: () => ({
    acceptedEpoch: 0,
    currentEpoch: 0,
    history: [],
    delivered: 0,
    role: "follower",
    leader: null,
    infos: {},
    acked: {},
    waiting: [],
  }),
  durable: ["acceptedEpoch", "currentEpoch", "history"],
  onStart(state, ctx) {
    if (!ctx.options.fixed) state.acceptedEpoch = state.currentEpoch = state.history.at(-1)?.epoch ?? 0;
    wait(ctx);
  },
  onRequest: {
    write(state, request, ctx) {
      if (state.role !== "leader") return ctx.reply(request, { type: "redirect", to: state.leader ?? undefined });
      state.history = [...state.history, { epoch: state.currentEpoch, value: request.operation }];
      state.waiting = [...state.waiting, { request, length: state.history.length }];
      ctx.persist();
      propose(state, ctx);
    },
  },
  onTimer: {
    ping: propose,
    election(state, ctx) {
      accept(state, ctx, state.acceptedEpoch, "discovering");
      for (const peer of ctx.peers) ctx.send(peer, { type: "Lead" });
    },
  },
  onMessage: {
    Lead: (state, _message, from, ctx) => ctx.send(from, { type: "FollowerInfo", epoch: state.acceptedEpoch }),
    FollowerInfo(state, { epoch }, from, ctx) {
      if (state.role !== "discovering") return;
      state.acked[from] = epoch;
      if (!isQuorum(1 + Object.keys(state.acked).length, ctx)) return;
      accept(state, ctx, Math.max(state.acceptedEpoch, ...Object.values(state.acked)) + 1, "choosing");
      for (const peer of ctx.peers) ctx.send(peer, { type: "NewEpoch", epoch: state.acceptedEpoch });
    },
    NewEpoch(state, { epoch }, from, ctx) {
      if (epoch <= state.acceptedEpoch) return;
      accept(state, ctx, epoch, "follower");
      ctx.send(from, { type: "AckEpoch", epoch, info: infoOf(state) });
    },
    AckEpoch(state, { epoch, info }, from, ctx) {
      if (state.role !== "choosing" || epoch !== state.acceptedEpoch) return;
      state.infos[from] = info;
      const infos = [infoOf(state), ...Object.values(state.infos)];
      if (!isQuorum(infos.length, ctx)) return;
      const [best] = infos.sort((a, b) => b.epoch - a.epoch || b.history.length - a.history.length);
      Object.assign(state, { role: "leader", currentEpoch: epoch, history: best!.history, infos: {} });
      ctx.persist();
      ctx.cancelTimer("election");
      ctx.emit("election.won", { term: epoch });
      propose(state, ctx);
    },
    Propose(state, { epoch, history, delivered }, from, ctx) {
      if (epoch < state.acceptedEpoch) return;
      if (epoch > state.acceptedEpoch || state.role !== "follower") accept(state, ctx, epoch, "follower");
      if (epoch > state.currentEpoch || history.length > state.history.length) {
        Object.assign(state, { currentEpoch: epoch, history });
        ctx.persist();
      }
      Object.assign(state, { leader: from, delivered: Math.max(state.delivered, delivered) });
      wait(ctx);
      ctx.send(from, { type: "Ack", epoch, length: state.history.length });
    },
    Ack(state, { epoch, length }, from, ctx) {
      if (state.role !== "leader" || epoch !== state.currentEpoch) return;
      state.acked[from] = Math.max(length, state.acked[from] ?? 0);
      if (isQuorum(1 + Object.values(state.acked).filter((one) => one >= length).length, ctx))
        state.delivered = Math.max(state.delivered, length);
      for (const { request, length } of state.waiting)
        if (length <= state.delivered) ctx.reply(request, { type: "ok" });
      state.waiting = state.waiting.filter(({ length }) => length > state.delivered);
    },
  },
  inspect: ({ role, acceptedEpoch, history, delivered }) => ({ role, term: acceptedEpoch, history, delivered }),
  invariants: [
    {
      name: "total order",
      summary: "All nodes deliver the same transactions in the same order.",
      fields: ["delivered"],
      begin: (): number[] => [],
      onChange(order, node, view) {
        const { history, delivered } = view.shown(node)!;
        const at = history
          .slice(0, delivered)
          .findIndex(({ value }: Transaction, index: number) => (order[index] ??= value) !== value);
        return at < 0
          ? undefined
          : {
              message: `${node} delivers ${history[at]!.value} at ${at}, but ${order[at]} was delivered there`,
              nodes: [node],
            };
      },
    },
  ],
  swarm: { asynchronous: true, nodes: [3, 5] },
});
