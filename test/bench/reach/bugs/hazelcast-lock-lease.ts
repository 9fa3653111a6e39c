// Hazelcast 3.6's ILock with a lease time, on one partition with an owner and a backup.
// Source and fix: https://github.com/hazelcast/hazelcast/pull/7367
//
// Bug: the operation that ends an expired lease is rejected on a backup. If the owner never sends its unlock, the
// backup is promoted with a lock that has no timer. Fix: the operation also runs on backups.
//
// Simplifications: the first node is a master without data, whose partition table is durable. Members keep locks in
// memory only. The master removes a member after 300 s without a heartbeat, or when it returns as a new process.
// Backups are asynchronous and carry the whole partition. Every lease is 30 s. There is no split-brain merge, and
// mutual exclusion is not guaranteed, as in Hazelcast 3.
import { defineProtocol, ms, type Ctx, type NodeId, type Request } from "splitbrain";

const FIXED = false;

const LEASE = ms(30_000);
const HEARTBEAT_INTERVAL = ms(1_000);
const MAX_NO_HEARTBEAT = ms(300_000);
const BACKUP_SYNC_INTERVAL = ms(30_000);

interface Member {
  node: NodeId;
  process: number;
}
/** The oldest member owns the partition, and the second oldest is its backup. */
interface Table {
  version: number;
  members: Member[];
}
interface Lock {
  holder: string;
  expiresAt: number;
}
interface State {
  role: "master" | "primary" | "backup" | "member";
  process: number;
  table: Table;
  savedTable: Table;
  locks: Record<string, Lock>;
  replicaVersion: { table: number; change: number };
}
type Message =
  | { type: "Heartbeat"; process: number }
  | { type: "Table"; table: Table }
  | { type: "Backup"; table: Table; change: number; leases: { key: string; holder: string; remaining: number }[] };
type Timer = "heartbeat" | "removeMember" | "leaseExpired" | "syncBackup";
type Context = Ctx<Message, Timer>;

function publish(state: State, members: Member[], ctx: Context): void {
  state.savedTable = state.table = { version: state.table.version + 1, members };
  ctx.persist();
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "Table", table: state.table });
  }
}

function sendBackup(state: State, ctx: Context): void {
  const backup = state.table.members[1];
  if (state.role !== "primary" || backup === undefined) {
    return;
  }
  state.replicaVersion = { table: state.table.version, change: state.replicaVersion.change + 1 };
  const leases = Object.entries(state.locks).map(([key, { holder, expiresAt }]) => ({
    key,
    holder,
    remaining: Math.min(LEASE, Math.max(ms(1), expiresAt - ctx.now)),
  }));
  ctx.send(backup.node, { type: "Backup", table: state.table, change: state.replicaVersion.change, leases });
}

function applyTable(state: State, table: Table, ctx: Context): void {
  if (table.version <= state.table.version) {
    return;
  }
  state.table = table;
  const position = table.members.findIndex(({ node, process }) => node === ctx.self && process === state.process);
  state.role = (["primary", "backup"] as const)[position] ?? "member";
  if (state.role === "member") {
    replaceLocks(state, [], ctx);
  }
  sendBackup(state, ctx);
}

function lock(state: State, key: string, holder: string, lease: number, ctx: Context): void {
  state.locks[key] = { holder, expiresAt: ctx.now + lease };
  ctx.setTimer("leaseExpired", lease, key);
}

function unlock(state: State, key: string, ctx: Context): void {
  delete state.locks[key];
  ctx.cancelTimer("leaseExpired", key);
}

function replaceLocks(state: State, leases: { key: string; holder: string; remaining: number }[], ctx: Context): void {
  for (const key of Object.keys(state.locks)) {
    unlock(state, key, ctx);
  }
  for (const { key, holder, remaining } of leases) {
    lock(state, key, holder, remaining, ctx);
  }
}

function onLeaseExpired(state: State, ctx: Context, key: string): void {
  if (!FIXED && state.role !== "primary") {
    return;
  }
  unlock(state, key, ctx);
  sendBackup(state, ctx);
}

function redirect(state: State, request: Request, ctx: Context): void {
  const owner = state.table.members[0]?.node;
  ctx.reply(
    request,
    owner === undefined || owner === ctx.self ? { type: "redirect" } : { type: "redirect", to: owner },
  );
}

export default defineProtocol<State, Message, Timer>({
  name: "hazelcast-lock-lease",
  model: "mutex",
  boot: (ctx) => ({
    role: ctx.self === ctx.nodes[0] ? "master" : "member",
    process: 0,
    table: { version: 0, members: [] },
    savedTable: { version: 0, members: [] },
    locks: {},
    replicaVersion: { table: 0, change: 0 },
  }),
  durable: ["process", "savedTable"],
  onStart(state, ctx) {
    if (state.role === "master") {
      state.table = state.savedTable;
      for (const { node } of state.table.members) {
        ctx.setTimer("removeMember", MAX_NO_HEARTBEAT, node);
      }
      return;
    }
    state.process++;
    ctx.persist();
    ctx.send(ctx.nodes[0]!, { type: "Heartbeat", process: state.process });
    ctx.setTimer("heartbeat", HEARTBEAT_INTERVAL);
    ctx.setTimer("syncBackup", BACKUP_SYNC_INTERVAL);
  },
  onMessage: {
    Heartbeat(state, { process }, from, ctx) {
      const known = state.table.members.find(({ node }) => node === from);
      if (known !== undefined && process < known.process) {
        return;
      }
      ctx.setTimer("removeMember", MAX_NO_HEARTBEAT, from);
      if (process === known?.process) {
        return ctx.send(from, { type: "Table", table: state.table });
      }
      publish(state, [...state.table.members.filter(({ node }) => node !== from), { node: from, process }], ctx);
    },
    Table: (state, { table }, _, ctx) => applyTable(state, table, ctx),
    Backup(state, { table, change, leases }, _, ctx) {
      applyTable(state, table, ctx);
      if (state.role !== "backup" || table.version < state.table.version) {
        return;
      }
      if (table.version === state.replicaVersion.table && change <= state.replicaVersion.change) {
        return;
      }
      state.replicaVersion = { table: table.version, change };
      replaceLocks(state, leases, ctx);
    },
  },
  onTimer: {
    heartbeat(state, ctx) {
      ctx.send(ctx.nodes[0]!, { type: "Heartbeat", process: state.process });
      ctx.setTimer("heartbeat", HEARTBEAT_INTERVAL);
    },
    removeMember: (state, ctx, silent) =>
      publish(
        state,
        state.table.members.filter(({ node }) => node !== silent),
        ctx,
      ),
    leaseExpired: onLeaseExpired,
    syncBackup(state, ctx) {
      sendBackup(state, ctx);
      ctx.setTimer("syncBackup", BACKUP_SYNC_INTERVAL);
    },
  },
  onRequest: {
    acquire(state, request, ctx) {
      if (state.role !== "primary") {
        return redirect(state, request, ctx);
      }
      const holder = state.locks[request.key]?.holder ?? request.client;
      if (holder !== request.client) {
        return ctx.reply(request, { type: "fail", error: "locked", attemptOnly: true });
      }
      lock(state, request.key, holder, LEASE, ctx);
      sendBackup(state, ctx);
      ctx.reply(request, { type: "ok" });
    },
    release(state, request, ctx) {
      if (state.role !== "primary") {
        return redirect(state, request, ctx);
      }
      if (state.locks[request.key]?.holder !== request.client) {
        return ctx.reply(request, { type: "fail", error: "not-holder", attemptOnly: true });
      }
      unlock(state, request.key, ctx);
      sendBackup(state, ctx);
      ctx.reply(request, { type: "ok" });
    },
  },
  refusals: { locked: "Another client holds the lock.", "not-holder": "The client does not hold the lock." },
  invariants: [
    {
      name: "every lease ends",
      summary: "Once the clients stop, the partition's owner releases every lock.",
      onEnd(_, view) {
        for (const node of view.nodes) {
          const { role, locks } = view.shown(node);
          const [key] = Object.keys(locks);
          if (role === "primary" && key !== undefined) {
            return { message: `${node} never releases ${key}`, nodes: [node] };
          }
        }
        return undefined;
      },
    },
  ],
  swarm: { nodes: [3, 4] },
});
