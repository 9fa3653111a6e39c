// Redis 4.0, https://github.com/redis/redis/issues/4316, case 1. An instance that starts as a master restores the replication ID and
// offset from its RDB file. Its own writes do not advance the offset, so a later partial resync keeps them.
// The fix restores them only on a replica. The first node is the master. A supervisor beside it sends SLAVEOF every 10 s.
import { defineInvariant, defineProtocol, equal, Log, ms } from "splitbrain";
const FIXED = false;
const SUPERVISE = ms(10_000),
  CRON = ms(1000),
  SAVE = ms(60_000);
function save(s, ctx) {
  s.rdb = { values: { ...s.values }, replid: s.replid, offset: s.offset };
  ctx.persist();
  ctx.setTimer("save", SAVE);
}
function psync(s, ctx) {
  ctx.send(ctx.nodes[0], { type: "Psync", replid: s.replid, offset: s.offset });
  ctx.setTimer("psync", CRON);
}
function supervise(s, ctx) {
  for (const peer of ctx.peers) ctx.send(peer, { type: "SlaveOf" });
  ctx.setTimer("supervise", SUPERVISE);
}
const isCurrent = (s, m) => s.role === "replica" && m.replid === s.replid && m.offset === s.offset;

export default defineProtocol<any, any, string>({
  name: "redis-rdb-replid",
  model: "kv",
  durable: ["rdb", "boots"],
  boot: () => ({
    rdb: null,
    boots: 0,
    role: "master",
    isLinked: false,
    values: {},
    replid: "",
    offset: 0,
    backlog: Log.of(),
  }),
  onStart(s, ctx) {
    s.replid = `${ctx.self}/${++s.boots}`;
    ctx.persist();
    ctx.setTimer("save", SAVE);
    if (s.rdb) s.values = { ...s.rdb.values };
    if (ctx.self === ctx.nodes[0]) {
      s.isLinked = true;
      supervise(s, ctx);
    } // creating a backlog gives it a new ID
    else if (s.rdb && !FIXED) {
      s.replid = s.rdb.replid;
      s.offset = s.rdb.offset;
    }
  },
  onTimer: { save, psync, supervise },
  onMessage: {
    SlaveOf(s, m, from, ctx) {
      if (s.role === "master") {
        s.role = "replica";
        psync(s, ctx);
      }
    },
    Psync(s, { replid, offset }, from, ctx) {
      if (replid === s.replid && offset <= s.offset) {
        ctx.send(from, { type: "Continue", replid, offset, writes: s.backlog.slice(offset, s.offset) });
      } else {
        ctx.send(from, {
          type: "Full",
          replid,
          offset,
          rdb: { values: { ...s.values }, replid: s.replid, offset: s.offset },
        });
      }
    },
    Full(s, m, from, ctx) {
      if (!isCurrent(s, m)) return;
      s.values = { ...m.rdb.values };
      s.replid = m.rdb.replid;
      s.offset = m.rdb.offset;
      s.isLinked = true;
      save(s, ctx);
    },
    Continue(s, m, from, ctx) {
      if (!isCurrent(s, m)) return;
      for (const { key, value } of m.writes) s.values[key] = value;
      s.offset += m.writes.length;
      s.isLinked = true;
    },
  },
  onRequest: {
    read: (s, request, ctx) => ctx.reply(request, { type: "ok", value: s.values[request.key] ?? null }),
    write(s, request, ctx) {
      if (s.role !== "master") return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
      const write = { key: request.key, value: request.value };
      s.values[write.key] = write.value;
      if (ctx.self === ctx.nodes[0]) {
        // only this node has replicas and a backlog
        for (const peer of ctx.peers) {
          ctx.send(peer, { type: "Continue", replid: s.replid, offset: s.offset, writes: [write] });
        }
        s.backlog = s.backlog.append(write);
        s.offset++;
      }
      ctx.reply(request, { type: "ok" });
    },
  },
  invariants: [
    defineInvariant<any>(
      "linked nodes at the same offset have the same data",
      (node, { up }) =>
        !node.isLinked ||
        up.every(
          (other) =>
            !other.isLinked ||
            other.replid !== node.replid ||
            other.offset !== node.offset ||
            equal(other.values, node.values),
        ),
    ),
  ],
  swarm: { nodes: [2, 3] },
});
