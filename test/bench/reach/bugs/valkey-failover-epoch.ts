// Valkey Cluster's automatic failover, with config epochs and CLUSTER BUMPEPOCH.
// Source: https://github.com/valkey-io/valkey/issues/2169; fix: https://github.com/valkey-io/valkey/pull/2178
//
// Bug: voters refuse a replica whose config epoch for the slots is older than theirs, and only the failed primary
// could have sent it the newer one. Every election then fails. Fix: a voter that refuses sends an UPDATE.
//
// Simplifications: n1 and n4 are the primary and the replica of the only shard that has keys. n2 and n3 are the
// primaries of two other shards, and only vote. Each node pings all others every second. A node uses its own suspicion
// in place of the FAIL state, which still needs both voters. Data is in memory and replicated asynchronously, so only
// progress is guaranteed. A replica repeats its request for votes every second of an election, in place of TCP's
// retransmission. cluster-node-timeout is the default, 15 s.
import { defineProtocol, ms, type Ctx, type NodeId, type Request, type Value } from "splitbrain";

const FIXED = false;

const NODE_TIMEOUT = ms(15_000);
const PING_INTERVAL = ms(1_000);
const AUTH_TIMEOUT = 2 * NODE_TIMEOUT;
const AUTH_RETRY = 2 * AUTH_TIMEOUT;
const PRIMARIES = 3;
const QUORUM = 2;

interface Slots {
  owner: NodeId;
  configEpoch: number;
}
interface State {
  role: "primary" | "backup" | "voter";
  currentEpoch: number;
  slots: Slots;
  suspected: NodeId[];
  values: Record<string, Value>;
  // A voter.
  ownConfigEpoch: number;
  lastVote: { epoch: number; candidate: NodeId } | null;
  hasVotedRecently: boolean;
  // A replica.
  isElectionScheduled: boolean;
  election: { epoch: number; slots: Slots; votes: NodeId[] } | null;
}
type Message =
  | { type: "Ping"; currentEpoch: number; claimedEpoch: number | null }
  | { type: "Update"; currentEpoch: number; slots: Slots }
  | { type: "AuthRequest"; currentEpoch: number; slots: Slots }
  | { type: "AuthAck"; currentEpoch: number }
  | { type: "Replicate"; key: string; value: Value };
type Timer = "ping" | "silence" | "election" | "authTimeout" | "mayVoteAgain";
type Context = Ctx<Message, Timer>;

const votersOf = (ctx: Context): NodeId[] => ctx.nodes.slice(1, PRIMARIES);

function broadcastPing({ role, currentEpoch, slots }: State, ctx: Context): void {
  const claimedEpoch = role === "primary" ? slots.configEpoch : null;
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "Ping", currentEpoch, claimedEpoch });
  }
}

function setSlots(state: State, slots: Slots, ctx: Context): void {
  state.slots = slots;
  if (state.role !== "voter") {
    state.role = slots.owner === ctx.self ? "primary" : "backup";
  }
  ctx.persist();
}

function onHeader(state: State, currentEpoch: number, from: NodeId, ctx: Context): void {
  if (state.suspected.includes(from)) {
    state.suspected = state.suspected.filter((node) => node !== from);
  }
  ctx.setTimer("silence", NODE_TIMEOUT, from);
  if (currentEpoch <= state.currentEpoch) {
    return;
  }
  state.currentEpoch = currentEpoch;
  ctx.persist();
}

function bumpEpoch(state: State, ctx: Context): void {
  state.currentEpoch++;
  if (state.role === "primary") {
    state.slots = { owner: ctx.self, configEpoch: state.currentEpoch };
  } else {
    state.ownConfigEpoch = state.currentEpoch;
  }
  ctx.persist();
  broadcastPing(state, ctx);
}

const needsFailover = ({ role, suspected, slots }: State): boolean =>
  role === "backup" && suspected.includes(slots.owner);

function sendUpdate({ currentEpoch, slots }: State, to: NodeId, ctx: Context): void {
  ctx.send(to, { type: "Update", currentEpoch, slots: { ...slots } });
}

function requestVotes(state: State, ctx: Context): void {
  if (state.election === null || !needsFailover(state)) {
    return;
  }
  const { epoch, slots } = state.election;
  for (const voter of votersOf(ctx)) {
    ctx.send(voter, { type: "AuthRequest", currentEpoch: epoch, slots: { ...slots } });
  }
}

/** Returns whether this node serves the request. If not, it has replied. */
function serves(state: State, request: Request, ctx: Context): boolean {
  if (state.role !== "primary") {
    ctx.reply(request, { type: "redirect", to: state.slots.owner });
  } else if (votersOf(ctx).every((voter) => state.suspected.includes(voter))) {
    ctx.reply(request, { type: "redirect" });
  } else {
    return true;
  }
  return false;
}

export default defineProtocol<State, Message, Timer>({
  name: "valkey-failover-epoch",
  model: "kv",
  boot: (ctx) => ({
    role: ctx.nodes.slice(1, PRIMARIES).includes(ctx.self) ? "voter" : "backup",
    currentEpoch: PRIMARIES,
    slots: { owner: ctx.nodes[0]!, configEpoch: 1 },
    suspected: [],
    values: {},
    ownConfigEpoch: ctx.nodes.indexOf(ctx.self) + 1,
    lastVote: null,
    hasVotedRecently: false,
    isElectionScheduled: false,
    election: null,
  }),
  durable: ["currentEpoch", "slots", "ownConfigEpoch", "lastVote"],
  onStart(state, ctx) {
    setSlots(state, state.slots, ctx);
    for (const peer of ctx.peers) {
      ctx.setTimer("silence", NODE_TIMEOUT, peer);
    }
    ctx.setTimer("ping", [ms(100), PING_INTERVAL]);
  },
  onMessage: {
    Ping(state, { currentEpoch, claimedEpoch }, from, ctx) {
      onHeader(state, currentEpoch, from, ctx);
      if (claimedEpoch === null) {
        return;
      }
      const { owner, configEpoch } = state.slots;
      if (claimedEpoch > configEpoch) {
        setSlots(state, { owner: from, configEpoch: claimedEpoch }, ctx);
      } else if (claimedEpoch < configEpoch && owner !== from) {
        sendUpdate(state, from, ctx);
      } else if (claimedEpoch === configEpoch && state.role === "primary" && ctx.self < from) {
        bumpEpoch(state, ctx);
      }
    },
    Update(state, { currentEpoch, slots }, from, ctx) {
      onHeader(state, currentEpoch, from, ctx);
      if (slots.configEpoch > state.slots.configEpoch) {
        setSlots(state, slots, ctx);
      }
    },
    AuthRequest(state, { currentEpoch, slots }, from, ctx) {
      onHeader(state, currentEpoch, from, ctx);
      if (state.lastVote?.epoch === currentEpoch) {
        if (state.lastVote.candidate === from) {
          ctx.send(from, { type: "AuthAck", currentEpoch });
        }
        return;
      }
      if (currentEpoch < state.currentEpoch) {
        return;
      }
      if (!state.suspected.includes(slots.owner) || state.hasVotedRecently) {
        return;
      }
      if (slots.configEpoch < state.slots.configEpoch) {
        if (FIXED) {
          sendUpdate(state, from, ctx);
        }
        return;
      }
      state.lastVote = { epoch: currentEpoch, candidate: from };
      state.hasVotedRecently = true;
      ctx.persist();
      ctx.setTimer("mayVoteAgain", 2 * NODE_TIMEOUT);
      ctx.send(from, { type: "AuthAck", currentEpoch });
    },
    AuthAck(state, { currentEpoch }, from, ctx) {
      onHeader(state, currentEpoch, from, ctx);
      const { election } = state;
      if (election?.epoch !== currentEpoch || election.votes.includes(from)) {
        return;
      }
      const votes = [...election.votes, from];
      state.election = { ...election, votes };
      if (votes.length < QUORUM || !needsFailover(state) || currentEpoch <= state.slots.configEpoch) {
        return;
      }
      state.election = null;
      setSlots(state, { owner: ctx.self, configEpoch: currentEpoch }, ctx);
      ctx.emit("primary.promoted");
      broadcastPing(state, ctx);
    },
    Replicate(state, { key, value }, from) {
      if (from === state.slots.owner) {
        state.values[key] = value;
      }
    },
  },
  onTimer: {
    ping(state, ctx) {
      broadcastPing(state, ctx);
      requestVotes(state, ctx);
      ctx.setTimer("ping", PING_INTERVAL);
      if (!needsFailover(state) || state.isElectionScheduled) {
        return;
      }
      state.isElectionScheduled = true;
      ctx.setTimer("election", [ms(500), ms(1_000)]);
    },
    silence(state, _, peer) {
      state.suspected = [...state.suspected, peer];
    },
    election(state, ctx) {
      state.isElectionScheduled = needsFailover(state);
      if (!state.isElectionScheduled) {
        return;
      }
      state.election = { epoch: ++state.currentEpoch, slots: { ...state.slots }, votes: [] };
      ctx.persist();
      requestVotes(state, ctx);
      ctx.setTimer("authTimeout", AUTH_TIMEOUT);
      ctx.setTimer("election", AUTH_RETRY);
    },
    authTimeout(state) {
      state.election = null;
    },
    mayVoteAgain(state) {
      state.hasVotedRecently = false;
    },
  },
  onRequest: {
    read(state, request, ctx) {
      if (serves(state, request, ctx)) {
        ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null });
      }
    },
    write(state, request, ctx) {
      if (!serves(state, request, ctx)) {
        return;
      }
      const { key, value } = request;
      state.values[key] = value;
      for (const peer of ctx.peers) {
        if (!votersOf(ctx).includes(peer)) ctx.send(peer, { type: "Replicate", key, value });
      }
      ctx.reply(request, { type: "ok" });
    },
  },
  commands: { bumpEpoch: { type: "node" } },
  onCommand: {
    bumpEpoch(state, request, ctx) {
      if (request.value !== ctx.self) {
        return ctx.reply(request, { type: "redirect", to: request.value as NodeId });
      }
      const configEpoch = state.role === "primary" ? state.slots.configEpoch : state.ownConfigEpoch;
      if (state.role !== "backup" && configEpoch < state.currentEpoch) {
        bumpEpoch(state, ctx);
      }
      ctx.reply(request, { type: "ok" });
    },
  },
  validate: (_, { nodes }) =>
    nodes.length === 4 ? [] : [{ option: "nodes", severity: "error", message: "It needs exactly four nodes." }],
  // The deadline allows for failure detection and three elections.
  promises: { progress: { within: "200s" } },
  // The command never removes a node, hence the empty actions.
  staysLive: ({ available, members }) => available.length >= members.length - 1,
  swarm: { nodes: [4], tolerates: () => ({}), actions: {} },
});
