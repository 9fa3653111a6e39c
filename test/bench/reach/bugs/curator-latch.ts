// Apache Curator's LeaderLatch on ZooKeeper sessions.
// Source: https://github.com/apache/curator/issues/1211 (CURATOR-696); fix: https://github.com/apache/curator/pull/500
//
// Bug: after a reconnection the latch accepts its old znode as proof of leadership, although the znode can belong to
// a session that the client has abandoned. Fix: compare the znode's owner with the current session.
//
// Simplifications: the first node is the whole ensemble, and the others are participants. The list of children has
// each znode's owner, which saves the fix a second request. Deleting the old znode and creating the new one are one
// request. A waiting participant lists the children again after each ping, in place of TCP's reliable watch delivery.
// The session timeout is 30 s, with ZooKeeper's ping interval (1/3) and read timeout (2/3).
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId } from "splitbrain";

const FIXED = false;

const SESSION_TIMEOUT = ms(30_000);
const READ_TIMEOUT = ms(20_000);
const PING_INTERVAL = ms(10_000);
const RETRY_INTERVAL = ms(1_000);

interface Znode {
  sequence: number;
  owner: string;
  guid: string;
}
interface State {
  role: "server" | "participant" | "leader";
  // The ensemble.
  sessions: Record<string, NodeId>;
  znodes: Znode[];
  lastId: number;
  // A participant.
  starts: number;
  requests: number;
  session: string | null;
  isConnected: boolean;
  /** The request in progress. Its id also protects a retried create. */
  pending: { kind: "connect" | "create" | "list"; id: string } | null;
  ourZnode: number | null;
  obsoleteZnode: number | null;
  watched: number | null;
}
type Message =
  | { type: "Connect"; id: string; session: string | null }
  | { type: "Connected"; id: string; session: string }
  | { type: "Expired"; session: string }
  | { type: "Ping"; session: string }
  | { type: "Pong"; session: string }
  | { type: "Create"; id: string; session: string; replaces: number | null }
  | { type: "Created"; id: string; sequence: number }
  | { type: "List"; id: string; session: string }
  | { type: "Children"; id: string; znodes: Znode[] }
  | { type: "Deleted"; sequence: number };
type Timer = "expireSession" | "ping" | "readTimeout" | "sessionLost" | "retry";
type Context = Ctx<Message, Timer>;

/** Extends a session, or notifies the client that it has expired. */
function touch(state: State, session: string, from: NodeId, ctx: Context): boolean {
  const isLive = session in state.sessions;
  if (isLive) {
    ctx.setTimer("expireSession", SESSION_TIMEOUT, session);
  } else {
    ctx.send(from, { type: "Expired", session });
  }
  return isLive;
}

function deleteZnodes(state: State, isDeleted: (znode: Znode) => boolean, ctx: Context): void {
  const deleted = state.znodes.filter(isDeleted);
  state.znodes = state.znodes.filter((znode) => !isDeleted(znode));
  ctx.persist();
  for (const { sequence } of deleted) {
    for (const peer of ctx.peers) ctx.send(peer, { type: "Deleted", sequence });
  }
}

function sendPending({ pending, session, obsoleteZnode }: State, ctx: Context): void {
  if (pending === null) {
    return;
  }
  const server = ctx.nodes[0]!;
  const { kind, id } = pending;
  if (kind === "connect") {
    ctx.send(server, { type: "Connect", id, session });
  } else if (kind === "create") {
    ctx.send(server, { type: "Create", id, session: session!, replaces: obsoleteZnode });
  } else {
    ctx.send(server, { type: "List", id, session: session! });
  }
  ctx.setTimer("retry", RETRY_INTERVAL);
}

function request(state: State, kind: "connect" | "create" | "list", ctx: Context): void {
  // A create that a disconnection interrupted keeps its id, so that it finds its znode again.
  const id = kind === "create" ? `${state.session}/${state.obsoleteZnode}` : `${state.starts}.${++state.requests}`;
  state.pending = { kind, id };
  state.watched = null;
  sendPending(state, ctx);
}

function resetLatch(state: State, ctx: Context): void {
  state.role = "participant";
  state.obsoleteZnode = state.ourZnode ?? state.obsoleteZnode;
  state.ourZnode = null;
  request(state, "create", ctx);
}

function disconnect(state: State, ctx: Context): void {
  state.role = "participant";
  state.isConnected = false;
  ctx.cancelTimer("readTimeout");
  request(state, "connect", ctx);
}

function abandonSession(state: State, ctx: Context): void {
  state.session = null;
  ctx.cancelTimer("sessionLost");
  disconnect(state, ctx);
}

function checkLeadership(state: State, znodes: Znode[], ctx: Context): void {
  const position = znodes.findIndex(({ sequence }) => sequence === state.ourZnode);
  if (position < 0) {
    resetLatch(state, ctx);
  } else if (position > 0) {
    state.watched = znodes[position - 1]!.sequence;
  } else if (FIXED && znodes[0]!.owner !== state.session) {
    resetLatch(state, ctx);
  } else {
    state.role = "leader";
  }
}

const oneLeader = defineInvariant<State>("at most one leader has a live session", (_, { all: states, up }) => {
  const server = states.find(({ role }) => role === "server");
  if (server === undefined) {
    return true;
  }
  const live = Object.keys(server.sessions);
  return up.filter(({ role, session }) => role === "leader" && live.includes(session!)).length <= 1;
});

export default defineProtocol<State, Message, Timer>({
  name: "curator-latch",
  boot: (ctx) => ({
    role: ctx.self === ctx.nodes[0] ? "server" : "participant",
    sessions: {},
    znodes: [],
    lastId: 0,
    starts: 0,
    requests: 0,
    session: null,
    isConnected: false,
    pending: null,
    ourZnode: null,
    obsoleteZnode: null,
    watched: null,
  }),
  durable: ["sessions", "znodes", "lastId", "starts"],
  onStart(state, ctx) {
    if (state.role === "server") {
      for (const session of Object.keys(state.sessions)) {
        ctx.setTimer("expireSession", SESSION_TIMEOUT, session);
      }
      return;
    }
    state.starts++;
    ctx.persist();
    request(state, "connect", ctx);
    ctx.setTimer("ping", PING_INTERVAL);
  },
  onMessage: {
    Connect(state, { id, session }, from, ctx) {
      if (session === null) {
        session = `s${++state.lastId}`;
        state.sessions[session] = from;
        ctx.persist();
      }
      if (touch(state, session, from, ctx)) {
        ctx.send(from, { type: "Connected", id, session });
      }
    },
    Ping(state, { session }, from, ctx) {
      if (touch(state, session, from, ctx)) {
        ctx.send(from, { type: "Pong", session });
      }
    },
    Create(state, { id, session, replaces }, from, ctx) {
      if (!touch(state, session, from, ctx)) {
        return;
      }
      const existing = state.znodes.find(({ guid }) => guid === id);
      const znode = existing ?? { sequence: ++state.lastId, owner: session, guid: id };
      if (existing === undefined) {
        state.znodes = [...state.znodes, znode];
      }
      deleteZnodes(state, ({ sequence }) => sequence === replaces, ctx);
      ctx.send(from, { type: "Created", id, sequence: znode.sequence });
    },
    List(state, { id, session }, from, ctx) {
      if (touch(state, session, from, ctx)) {
        ctx.send(from, { type: "Children", id, znodes: [...state.znodes] });
      }
    },
    Connected(state, { id, session }, _, ctx) {
      if (id !== state.pending?.id) {
        return;
      }
      state.session = session;
      state.isConnected = true;
      ctx.cancelTimer("sessionLost");
      ctx.setTimer("readTimeout", READ_TIMEOUT);
      request(state, state.ourZnode === null ? "create" : "list", ctx);
    },
    Expired(state, { session }, _, ctx) {
      if (session === state.session) {
        abandonSession(state, ctx);
      }
    },
    Pong(state, { session }, _, ctx) {
      if (session !== state.session || !state.isConnected) {
        return;
      }
      ctx.setTimer("readTimeout", READ_TIMEOUT);
      if (state.watched !== null) {
        request(state, "list", ctx);
      }
    },
    Created(state, { id, sequence }, _, ctx) {
      if (id !== state.pending?.id) {
        return;
      }
      state.ourZnode = sequence;
      request(state, "list", ctx);
    },
    Children(state, { id, znodes }, _, ctx) {
      if (id !== state.pending?.id) {
        return;
      }
      state.pending = null;
      ctx.cancelTimer("retry");
      checkLeadership(state, znodes, ctx);
    },
    Deleted(state, { sequence }, _, ctx) {
      if (sequence === state.watched) {
        request(state, "list", ctx);
      }
    },
  },
  onTimer: {
    expireSession(state, ctx, session) {
      delete state.sessions[session];
      deleteZnodes(state, ({ owner }) => owner === session, ctx);
    },
    ping(state, ctx) {
      if (state.isConnected) {
        ctx.send(ctx.nodes[0]!, { type: "Ping", session: state.session! });
      }
      ctx.setTimer("ping", PING_INTERVAL);
    },
    readTimeout(state, ctx) {
      disconnect(state, ctx);
      ctx.setTimer("sessionLost", SESSION_TIMEOUT);
    },
    sessionLost: abandonSession,
    retry: sendPending,
  },
  onRequest: {},
  invariants: [oneLeader],
  swarm: { nodes: [3, 4], asynchronous: true },
});
