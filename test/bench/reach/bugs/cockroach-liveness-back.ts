// CockroachDB, https://github.com/cockroachdb/cockroach/pull/23104. If the clock moves back while the process is down, the next
// heartbeat shortens the liveness record. The next lease can then start below a timestamp that was already read.
// The fix refuses such a heartbeat. The first node stands for the replicated liveness and lease records.
// Simplified: a restarted node keeps its epoch, and messages do not advance the hybrid clock.
import { defineProtocol, ms } from "splitbrain";
const FIXED = false;
const LIVENESS = ms(9000),
  HEARTBEAT = ms(4500),
  MAX_OFFSET = ms(500),
  READ = ms(1000);
/** Never moves back while the process runs. */
const hlc = (s, ctx) => (s.clock = Math.max(s.clock ?? ctx.now, ctx.now));
const show = (s, to, ctx) =>
  ctx.send(to, { type: "View", version: s.version, records: { ...s.records }, lease: s.lease });
function changed(s, from, ctx) {
  s.version++;
  ctx.persist();
  show(s, from, ctx);
}
function heartbeat(s, ctx) {
  ctx.setTimer("heartbeat", HEARTBEAT);
  if (!s.view) return;
  const old = s.view.records[ctx.self] ?? null,
    expiration = hlc(s, ctx) + LIVENESS;
  if (FIXED && old && expiration < old.expiration) return;
  ctx.send(ctx.nodes[0], { type: "Heartbeat", old, expiration });
}
function read(s, ctx) {
  ctx.setTimer("read", READ);
  ctx.send(ctx.nodes[0], { type: "Get" });
  if (!s.view) return;
  const now = hlc(s, ctx),
    { records, lease } = s.view,
    mine = records[ctx.self];
  if (!mine || now >= mine.expiration - MAX_OFFSET) return;
  if (lease?.holder === ctx.self && lease.epoch === mine.epoch) {
    if (now >= lease.start) ctx.emit("read.served", { sequence: lease.sequence, start: lease.start, timestamp: now });
  } else if (!lease || records[lease.holder].epoch > lease.epoch || now > records[lease.holder].expiration) {
    ctx.send(ctx.nodes[0], { type: "Acquire", after: lease?.sequence ?? 0, epoch: mine.epoch, start: now });
  }
}
export default defineProtocol<any, any, string>({
  name: "cockroach-liveness-back",
  boot: () => ({ records: {}, lease: null, version: 0, view: null, clock: null }),
  durable: ["records", "lease", "version"],
  onStart(s, ctx) {
    if (ctx.self !== ctx.nodes[0]) ctx.setTimer("read", [ms(1), READ]);
  },
  onTimer: { heartbeat, read },
  onMessage: {
    Get: (s, m, from, ctx) => show(s, from, ctx),
    View(s, m, from, ctx) {
      const isFirst = !s.view;
      if (isFirst || m.version > s.view.version) s.view = m;
      if (isFirst) heartbeat(s, ctx);
    },
    Heartbeat(s, { old, expiration }, from, ctx) {
      // a conditional put
      const record = s.records[from];
      if (record?.epoch !== old?.epoch || record?.expiration !== old?.expiration) return show(s, from, ctx);
      s.records[from] = { epoch: record?.epoch ?? 1, expiration };
      changed(s, from, ctx);
    },
    Acquire(s, { after, epoch, start }, from, ctx) {
      if (after !== (s.lease?.sequence ?? 0) || s.records[from]?.epoch !== epoch) return;
      if (s.lease) {
        const record = s.records[s.lease.holder];
        if (start <= record.expiration || start <= s.lease.start) return;
        s.records[s.lease.holder] = { ...record, epoch: record.epoch + 1 };
      }
      s.lease = { holder: from, epoch, start, sequence: after + 1 };
      changed(s, from, ctx);
    },
  },
  onRequest: {},
  invariants: [
    {
      name: "a lease starts above all reads under earlier leases",
      summary: "Otherwise a write can land below a served read.",
      begin: () => new Map(),
      onEvent: {
        "read.served"(leases, source, { sequence, start, timestamp }) {
          leases.set(sequence, { start, read: Math.max(timestamp, leases.get(sequence)?.read ?? timestamp) });
          for (const [other, lease] of leases) {
            if ((other < sequence && lease.read >= start) || (other > sequence && timestamp >= lease.start)) {
              return { message: `leases ${other} and ${sequence} overlap`, nodes: [source] };
            }
          }
        },
      },
    },
  ],
  swarm: { nodes: [3, 4] },
});
