// KAFKA-7164, https://github.com/confluentinc/kafka/pull/176. A follower skips truncation if the leader is unchanged, although it
// may have missed an epoch with another leader. The fix skips it only for the next epoch. The first node is the controller.
// Fetches carry the epoch (KIP-320) and truncation follows KIP-279, so that only this bug remains.
import { defineInvariant, defineProtocol, Log, ms } from "splitbrain";
const FIXED = false;
const SESSION = ms(6000),
  PING = ms(2000),
  FETCH = ms(500),
  MAX_LAG = ms(10_000);
const lastEpoch = (s) => s.log.last()?.epoch ?? 0;
function endOf(s, epoch) {
  let end = s.log.length;
  while (end > 0 && s.log.at(end - 1).epoch > epoch) end--;
  return end;
}
function publish(s, leader, isr, ctx) {
  s.partition = { epoch: s.partition.epoch + 1, leader, isr };
  ctx.persist();
  for (const peer of ctx.peers) if (s.alive[peer]) ctx.send(peer, { type: "LeaderAndIsr", ...s.partition });
}
function fetch(s, ctx) {
  ctx.setTimer("fetch", FETCH);
  if (s.role !== "follower" || !s.leader) return;
  ctx.send(s.leader, {
    type: s.isTruncating ? "EpochEnd" : "Fetch",
    epoch: s.epoch,
    offset: s.log.length,
    last: lastEpoch(s),
  });
}
const isCurrent = (s, m) =>
  s.role === "follower" && m.epoch === s.epoch && m.offset === s.log.length && m.last === lastEpoch(s);
export default defineProtocol<any, any, string>({
  name: "kafka-missed-epoch",
  model: "kv",
  durable: ["partition", "log", "epoch"],
  boot: () => ({
    partition: null,
    alive: {},
    log: Log.of(),
    epoch: 0,
    leader: null,
    role: "none",
    isTruncating: true,
    caughtUpAt: {},
  }),
  onStart(s, ctx) {
    if (ctx.self !== ctx.nodes[0]) {
      ctx.setTimer("ping", [ms(1), ms(100)]);
      return fetch(s, ctx);
    }
    s.role = "controller";
    s.partition ??= { epoch: 1, leader: ctx.peers[0], isr: [...ctx.peers] };
    ctx.persist();
    for (const peer of ctx.peers) {
      s.alive[peer] = true;
      ctx.setTimer("session", SESSION, peer);
    }
  },
  onTimer: {
    fetch,
    ping(s, ctx) {
      const isr =
        s.role === "leader"
          ? [ctx.self, ...Object.keys(s.caughtUpAt).filter((node) => ctx.now < s.caughtUpAt[node] + MAX_LAG)]
          : null;
      ctx.send(ctx.nodes[0], { type: "Ping", epoch: s.epoch, isr });
      ctx.setTimer("ping", PING);
    },
    session(s, ctx, broker) {
      s.alive[broker] = false;
      const { leader, isr } = s.partition,
        rest = isr.filter((node) => node !== broker);
      if (isr.includes(broker)) {
        publish(
          s,
          leader === broker ? (rest.find((node) => s.alive[node]) ?? null) : leader,
          rest.length > 0 ? rest : isr,
          ctx,
        );
      }
    },
  },
  onMessage: {
    Ping(s, m, from, ctx) {
      s.alive[from] = true;
      ctx.setTimer("session", SESSION, from);
      if (s.partition.leader === null && s.partition.isr.includes(from)) return publish(s, from, s.partition.isr, ctx);
      if (m.isr && m.epoch === s.partition.epoch) {
        s.partition = { ...s.partition, isr: m.isr.filter((node) => s.alive[node]) };
        ctx.persist();
      }
      ctx.send(from, { type: "LeaderAndIsr", ...s.partition });
    },
    LeaderAndIsr(s, m, from, ctx) {
      if (m.epoch < s.epoch || (m.epoch === s.epoch && s.role !== "none")) return;
      const isUnchanged = m.leader === s.leader && (!FIXED || m.epoch === s.epoch + 1);
      if (!isUnchanged) s.isTruncating = true;
      s.epoch = m.epoch;
      s.leader = m.leader;
      s.role = m.leader === ctx.self ? "leader" : "follower";
      ctx.persist();
      s.caughtUpAt = Object.fromEntries(m.isr.filter((node) => node !== ctx.self).map((node) => [node, ctx.now]));
      fetch(s, ctx);
    },
    EpochEnd(s, m, from, ctx) {
      if (s.role !== "leader" || m.epoch !== s.epoch) return;
      const end = endOf(s, m.last);
      ctx.send(from, { ...m, type: "EpochEnded", end, found: end === 0 ? 0 : s.log.at(end - 1).epoch });
    },
    EpochEnded(s, m, from, ctx) {
      if (!s.isTruncating || !isCurrent(s, m)) return;
      s.log = s.log.truncate(Math.min(m.end, endOf(s, m.found)));
      ctx.persist();
      s.isTruncating = s.log.length > 0 && lastEpoch(s) !== m.found;
      fetch(s, ctx);
    },
    Fetch(s, m, from, ctx) {
      if (s.role !== "leader" || m.epoch !== s.epoch) return;
      if (m.offset === s.log.length) {
        s.caughtUpAt[from] = ctx.now;
        return;
      }
      ctx.send(from, {
        ...m,
        type: "Records",
        end: s.log.length,
        records: m.offset < s.log.length ? s.log.slice(m.offset, s.log.length) : [],
      });
    },
    Records(s, m, from, ctx) {
      if (s.isTruncating || !isCurrent(s, m)) return;
      if (m.end < m.offset) s.log = s.log.truncate(m.end); // offset out of range
      for (const record of m.records) s.log = s.log.append(record);
      ctx.persist();
      fetch(s, ctx);
    },
  },
  onRequest: {
    write(s, request, ctx) {
      // acks=1
      if (s.role !== "leader") {
        return ctx.reply(request, { type: "redirect", to: s.leader ?? s.partition?.leader ?? undefined });
      }
      s.log = s.log.append({ epoch: s.epoch, value: request.value });
      ctx.persist();
      ctx.reply(request, { type: "ok" });
    },
  },
  invariants: [
    defineInvariant<any>(
      "logs with the same epoch at an offset agree below it",
      (node, { before, up }) =>
        node.log.length === before.log.length ||
        up.every((other) => {
          let i = Math.min(node.log.length, other.log.length) - 1;
          if (i < 0 || node.log[i].epoch !== other.log[i].epoch) return true;
          for (; i >= 0; i--) if (node.log[i].epoch !== other.log[i].epoch) return false;
          return true;
        }),
    ),
  ],
  swarm: { nodes: [4] },
});
