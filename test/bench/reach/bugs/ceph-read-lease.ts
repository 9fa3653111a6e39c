// Ceph's read leases for one placement group. The first node is the monitor, and the other three are OSDs. Every
// change of the OSD map starts an interval, whose acting set is the OSDs that are up and whose primary is the first of
// them. A primary serves reads while the whole acting set has acknowledged its lease. A new primary peers, and waits
// for the leases of prior intervals before it accepts writes. Objects and PG logs are not modelled.
//
// https://github.com/ceph/ceph/pull/44015
// https://github.com/ceph/ceph/pull/28636
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId } from "splitbrain";

const FIXED = false;

const HEARTBEAT = ms(6_000);
const GRACE = ms(20_000);
const LEASE = ms(16_000);
const MIN_SIZE = 2;

interface OsdMap {
  epoch: number;
  acting: NodeId[];
}
interface State {
  map: OsdMap;
  /** Upper bounds on the read leases of this interval and of the prior ones. OSDs share the latter when they peer. */
  leaseBound: number | null;
  priorBound: number | null;
  /** The rest is for the primary. `acks` has the send time of the latest lease that each replica acknowledged. */
  phase: "idle" | "peering" | "waiting" | "active";
  replied: NodeId[];
  acks: Record<NodeId, number>;
  readableUntil: number | null;
}
type Message =
  | { type: "Beacon" }
  | { type: "Map"; map: OsdMap }
  | { type: "Query"; map: OsdMap; hasPriorBound: boolean }
  | { type: "Info"; epoch: number; remaining: number }
  | { type: "Lease"; epoch: number; sentAt: number; hasPriorBound: boolean }
  | { type: "LeaseAck"; epoch: number; sentAt: number };
type Timer = "heartbeat" | "grace" | "renew" | "activate";
type Context = Ctx<Message, Timer>;

const osds = (ctx: Context) => ctx.nodes.slice(1);
const replicas = (state: State) => state.map.acting.slice(1);
const remaining = (bound: number | null, ctx: Context) => (bound === null ? 0 : Math.max(0, bound - ctx.now));
const reachesEveryOsd = (state: State, ctx: Context) => state.map.acting.length === osds(ctx).length;

function mark(state: State, osd: NodeId, isUp: boolean, ctx: Context): void {
  if (state.map.acting.includes(osd) === isUp) return;
  const acting = osds(ctx).filter((node) => (node === osd ? isUp : state.map.acting.includes(node)));
  state.map = { epoch: state.map.epoch + 1, acting };
  ctx.persist();
  for (const node of acting) ctx.send(node, { type: "Map", map: state.map });
}

function adoptMap(state: State, map: OsdMap, ctx: Context): void {
  if (map.epoch <= state.map.epoch) return;
  state.map = map;
  ctx.persist();
  state.priorBound = ctx.now + Math.max(remaining(state.priorBound, ctx), remaining(state.leaseBound, ctx));
  Object.assign(state, { leaseBound: null, phase: "idle", replied: [], acks: {}, readableUntil: null });
  ctx.cancelTimer("renew");
  ctx.cancelTimer("activate");
  peer(state, ctx);
}

function peer(state: State, ctx: Context): void {
  if (state.map.acting[0] !== ctx.self || state.map.acting.length < MIN_SIZE) return;
  if (state.phase !== "idle" && state.phase !== "peering") return;
  state.phase = "peering";
  if (!FIXED && reachesEveryOsd(state, ctx)) state.priorBound = null;
  const hasPriorBound = state.priorBound !== null;
  for (const osd of replicas(state)) ctx.send(osd, { type: "Query", map: state.map, hasPriorBound });
}

function renew(state: State, ctx: Context): void {
  state.leaseBound = ctx.now + LEASE;
  const lease = { epoch: state.map.epoch, sentAt: ctx.now, hasPriorBound: state.priorBound !== null };
  for (const osd of replicas(state)) ctx.send(osd, { type: "Lease", ...lease });
  ctx.setTimer("renew", LEASE / 2);
}

const readsAreCurrent = defineInvariant<State>("no OSD serves reads while a later interval is active", (_, view) => {
  const active = view.up.filter((osd) => osd.phase === "active");
  const readable = active.filter((osd) => osd.readableUntil !== null && view.clockOf(osd) < osd.readableUntil);
  return readable.every((reader) => active.every((writer) => writer.map.epoch <= reader.map.epoch));
});

export default defineProtocol<State, Message, Timer>({
  name: "ceph-read-lease",
  boot: () => ({
    map: { epoch: 0, acting: [] },
    leaseBound: null,
    priorBound: null,
    phase: "idle",
    replied: [],
    acks: {},
    readableUntil: null,
  }),
  durable: ["map"],
  onStart(state, ctx) {
    if (ctx.self === ctx.nodes[0]) return osds(ctx).forEach((osd) => ctx.setTimer("grace", GRACE, osd));
    // A restarted OSD may have acknowledged a lease just before it stopped.
    if (state.map.epoch > 0) state.leaseBound = state.priorBound = ctx.now + LEASE;
    ctx.setTimer("heartbeat", [ms(1), ms(100)]);
  },
  onTimer: {
    heartbeat(state, ctx) {
      ctx.send(ctx.nodes[0]!, { type: "Beacon" });
      peer(state, ctx);
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
    grace: (state, ctx, osd) => mark(state, osd, false, ctx),
    renew,
    activate: (state) => {
      state.phase = "active";
    },
  },
  onMessage: {
    Beacon(state, _, from, ctx) {
      mark(state, from, true, ctx);
      ctx.setTimer("grace", GRACE, from);
      ctx.send(from, { type: "Map", map: state.map });
    },
    Map: (state, { map }, _, ctx) => adoptMap(state, map, ctx),
    Query(state, { map, hasPriorBound }, from, ctx) {
      adoptMap(state, map, ctx);
      if (map.epoch !== state.map.epoch) return;
      if (!hasPriorBound) state.priorBound = null;
      ctx.send(from, { type: "Info", epoch: map.epoch, remaining: remaining(state.priorBound, ctx) });
    },
    Info(state, info, from, ctx) {
      if (info.epoch !== state.map.epoch || state.phase !== "peering" || state.replied.includes(from)) return;
      state.replied = [...state.replied, from];
      if (info.remaining > remaining(state.priorBound, ctx)) state.priorBound = ctx.now + info.remaining;
      if (state.replied.length < replicas(state).length) return;

      // An OSD that has replied knows that the prior intervals are over, and serves no more reads for them.
      if (reachesEveryOsd(state, ctx)) state.priorBound = null;
      state.phase = "waiting";
      ctx.setTimer("activate", remaining(state.priorBound, ctx) + ms(1));
      renew(state, ctx);
    },
    Lease(state, { epoch, sentAt, hasPriorBound }, from, ctx) {
      if (epoch !== state.map.epoch) return;
      if (!hasPriorBound) state.priorBound = null;
      state.leaseBound = ctx.now + LEASE;
      ctx.send(from, { type: "LeaseAck", epoch, sentAt });
    },
    LeaseAck(state, { epoch, sentAt }, from) {
      if (epoch !== state.map.epoch) return;
      state.acks[from] = Math.max(state.acks[from] ?? sentAt, sentAt);
      const times = Object.values(state.acks);
      if (times.length === replicas(state).length) state.readableUntil = Math.min(...times) + LEASE;
    },
  },
  onRequest: {},
  commands: { markDown: { type: "node" } }, // ceph osd down
  onCommand: {
    markDown(state, request, ctx) {
      if (ctx.self !== ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
      mark(state, String(request.value), false, ctx);
      ctx.reply(request, { type: "ok" });
    },
  },
  invariants: [readsAreCurrent],
  // Leases use monotonic clocks, which are assumed to run at the same rate.
  swarm: { nodes: [4], without: ["skew", "diskLoss"] },
});
