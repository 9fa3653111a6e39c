/** Published variants, written as a user would. Each uses rules or hooks that the bundled examples do not. */
import { defineInvariant, extend, ms } from "../../../sim/index.ts";

/** In a cluster of three or more, the last node votes and acknowledges entries, but is sent no commands. */
export const witness = extend(
  "raft",
  {
    name: "witness",
    state: (ctx) => ({ witness: ctx.nodes.length >= 3 ? ctx.nodes.at(-1)! : null, self: ctx.self }),
    inspect: ({ witness: name, self }) => ({ isWitness: name === self }),
  },
  (base) => ({
    rules: {
      mayCampaign: (state, ctx) => state.witness !== ctx.self && base.rules.mayCampaign(state, ctx),
      serveRead(state, request, ctx) {
        if (state.witness === ctx.self) ctx.reply(request, { type: "redirect", to: state.leader ?? undefined });
        else base.rules.serveRead(state, request, ctx);
      },
    },
    onSend: {
      AppendEntries(state, message, to, ctx) {
        if (to !== state.witness) return ctx.send(to, message);
        ctx.send(to, { ...message, entries: message.entries.map((entry) => ({ ...entry, command: null })) });
      },
    },
    replicated: (state) => (state.witness === state.self ? undefined : base.replicated?.(state)),
    inherited: { "log matching": (node) => !node.isWitness, "state machine safety": (node) => !node.isWitness },
    invariants: [
      defineInvariant(
        "the witness has no data",
        (node) => !node.isWitness || node.log.every(({ command }) => !command),
      ),
    ],
  }),
);

/** Flexible quorums on Raft (Howard and others, 2016): every voter elects a leader, which then commits alone. */
export const unanimousElections = extend("raft", { name: "unanimous-elections" }, (base) => ({
  rules: {
    isQuorum(state, nodes, purpose, ctx) {
      if (state.configuration !== null) return base.rules.isQuorum(state, nodes, purpose, ctx);
      return purpose === "commit" ? nodes.length >= 1 : ctx.nodes.every((node) => nodes.includes(node));
    },
  },
  swarm: { without: ["reconfigure", "addLearner", "promote", "addVoter", "removeMember"] },
}));

/** CRAQ (Terrace and Freedman, 2009). Any server serves reads, and asks the tail for the version of a dirty key. */
export const craq = extend(
  "chain",
  {
    name: "craq",
    entryFields: (state) => ({ version: state.history.length + 1 }),
    messages: {
      VersionQuery: ({ key }: { id: number; key: string; client: string; epoch: number }) => `VersionQuery ${key}`,
      Version: ({ key, version }: { id: number; key: string; client: string; epoch: number; version: number }) =>
        `Version ${version} of ${key}`,
    },
    rules: {
      isDirty: (state, _ctx, key: string) => state.history.slice(state.stable).some((item) => item.key === key),
    },
  },
  (base) => ({
    rules: {
      readers: (servers) => servers,
      isStillTail: (epoch, state) => epoch === state.config.epoch,
      serveRead(state, read, ctx) {
        const { chain, epoch } = state.config;
        if (!chain.some(({ node }) => node === ctx.self)) return;
        if (!ctx.rules.isDirty(state, ctx, read.key)) return base.rules.serveRead(state, read, ctx);
        ctx.send(chain.at(-1)!.node, { type: "VersionQuery", ...read, epoch });
      },
    },
    onMessage: {
      VersionQuery(state, query, from, ctx) {
        if (query.epoch !== state.config.epoch || !ctx.rules.mayServe(state)) return;
        const version = state.history.slice().findLast(({ key }) => key === query.key)?.version ?? 0;
        ctx.send(from, { ...query, type: "Version", version });
      },
      Version(state, { id, client, epoch, version }, _from, ctx) {
        if (epoch !== state.config.epoch) return;
        const value = state.history.slice().find((update) => update.version === version)?.value ?? null;
        ctx.send(client, { type: "Done", id, value });
      },
    },
    mutants: {
      "dirty-read": { summary: "Returns a value that has not reached the tail.", rules: { isDirty: () => false } },
    },
  }),
);

const COLUMNS = 2;

/** The lines of a grid with two columns: its rows for phase 1, and its columns for phase 2. */
function linesOf(nodes: readonly string[], purpose: "election" | "commit"): string[][] {
  const lineOf = (at: number): number => (purpose === "election" ? Math.floor(at / COLUMNS) : at % COLUMNS);
  const lines = new Set(nodes.map((_, at) => lineOf(at)));
  return [...lines].map((line) => nodes.filter((_, at) => lineOf(at) === line));
}

/** Grid quorums (Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016): every row intersects every column. */
export const gridPaxos = extend("multi-paxos", { name: "grid-paxos" }, () => ({
  rules: {
    isQuorum: (_state, nodes, purpose, ctx) =>
      linesOf(ctx.nodes, purpose).some((line) => line.every((node) => nodes.includes(node))),
  },
  swarm: { nodes: [4, 6] },
  mutants: {
    "rows-only": {
      summary: "Both phases use rows, which do not intersect.",
      rules: {
        isQuorum: (_state, nodes, _purpose, ctx) =>
          linesOf(ctx.nodes, "election").some((line) => line.every((node) => nodes.includes(node))),
      },
    },
  },
}));

const LEASE = ms(100);

/** Master leases (Chandra and others, "Paxos Made Live", 2007): an acceptor that hears its leader promises no other. */
export const masterLease = extend(
  "multi-paxos",
  {
    name: "master-lease",
    state: (ctx) => {
      const granted: Record<string, number> = {};
      return { granted, heartbeatSentAt: 0, grantedUntil: ctx.now + LEASE };
    },
    messageFields: {
      Heartbeat: (_state, ctx) => ({ sentAt: ctx.now }),
      HeartbeatReply: (state) => ({ sentAt: state.heartbeatSentAt }),
    },
  },
  (base) => ({
    onMessage: {
      Heartbeat(state, message, from, ctx) {
        state.heartbeatSentAt = message.sentAt;
        if (message.ballot >= state.promised) state.grantedUntil = ctx.now + LEASE;
        base.onMessage.Heartbeat(state, message, from, ctx);
      },
      HeartbeatReply(state, message, from, ctx) {
        if (message.ballot === state.promised) state.granted[from] = message.sentAt + LEASE;
        base.onMessage.HeartbeatReply(state, message, from, ctx);
      },
      Prepare(state, message, from, ctx) {
        if (ctx.now >= state.grantedUntil) base.onMessage.Prepare(state, message, from, ctx);
      },
    },
    rules: {
      serveRead(state, request, ctx) {
        const grantors = ctx.peers.filter((peer) => (state.granted[peer] ?? 0) > ctx.now);
        const hasLease = state.role === "leader" && ctx.rules.isQuorum(state, [ctx.self, ...grantors], "commit", ctx);
        if (!hasLease || !ctx.rules.hasRecovered(state)) return base.rules.serveRead(state, request, ctx);
        ctx.reply(request, ctx.rules.query(state, request, state.appliedCommands, ctx));
      },
    },
  }),
);

/** Least outstanding requests, the baseline of C3 (Suresh and others, 2015): a read avoids replicas that are behind. */
export const leastOutstanding = extend(
  "quorum-store",
  { name: "least-outstanding", state: (): { outstanding: Record<string, number> } => ({ outstanding: {} }) },
  (base) => ({
    rules: {
      readTargets(state, replicas, level, fallbacks, ctx) {
        const { length } = base.rules.readTargets(state, replicas, level, fallbacks, ctx);
        const load = (node: string): number => state.outstanding[node] ?? 0;
        return replicas.toSorted((a, b) => load(a) - load(b)).slice(0, length);
      },
    },
    onSend: {
      Get(state, message, to, ctx) {
        state.outstanding[to] = (state.outstanding[to] ?? 0) + 1;
        ctx.send(to, message);
      },
    },
    onMessage: {
      GetReply(state, message, from, ctx) {
        state.outstanding[from] = Math.max(0, (state.outstanding[from] ?? 0) - 1);
        base.onMessage.GetReply(state, message, from, ctx);
      },
    },
  }),
);
