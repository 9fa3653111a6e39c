// Chitchat, https://github.com/quickwit-oss/chitchat/pull/155. Nodes declare a member dead at different times, so a node can
// receive the member again after it has garbage-collected it. The fix remembers the last heartbeat of collected members.
// Quickwit's grace period is 2 h (quickwit pull 4986). A fixed 10 s stands for the phi-accrual detector.
import { defineInvariant, defineProtocol, ms } from "splitbrain";
const FIXED = false;
const GOSSIP = ms(1000),
  DEAD_AFTER = ms(10_000),
  GRACE = ms(2 * 3600_000);
interface Member {
  heartbeat: number;
  seenAt: number;
  deadAt: number | null;
}
interface State {
  generation: number;
  members: Record<string, Member>;
  collected: Record<string, number>;
}
const idOf = (s: State, ctx) => `${ctx.self}/${s.generation}`;

/** A dead member is shared for the first half of the grace period. */
function digest(s: State, ctx) {
  const shared = Object.entries(s.members).filter(([, { deadAt }]) => deadAt === null || ctx.now < deadAt + GRACE / 2);
  return Object.fromEntries(shared.map(([id, { heartbeat }]) => [id, heartbeat]));
}
function reportHeartbeats(s: State, heartbeats: Record<string, number>, ctx) {
  for (const [id, heartbeat] of Object.entries(heartbeats)) {
    const known = s.members[id];
    if (id === idOf(s, ctx) || (known && heartbeat <= known.heartbeat)) continue;
    if (FIXED && id in s.collected && heartbeat <= s.collected[id]) continue;
    s.members[id] = { heartbeat, seenAt: ctx.now, deadAt: null };
  }
}
export default defineProtocol<State, any, "gossip">({
  name: "chitchat-dead-node",
  boot: () => ({ generation: 0, members: {}, collected: {} }), // without the fix, only the invariant reads `collected`
  durable: ["generation"],
  onStart(s, ctx) {
    s.generation++;
    ctx.persist();
    ctx.setTimer("gossip", [ms(1), GOSSIP]);
  },
  onTimer: {
    gossip(s, ctx) {
      const self = idOf(s, ctx);
      s.members[self] = { heartbeat: (s.members[self]?.heartbeat ?? 0) + 1, seenAt: ctx.now, deadAt: null };
      for (const peer of ctx.peers) ctx.send(peer, { type: "Syn", digest: digest(s, ctx) });
      for (const [id, member] of Object.entries(s.members)) {
        if (member.deadAt === null) {
          if (ctx.now >= member.seenAt + DEAD_AFTER) s.members[id] = { ...member, deadAt: ctx.now };
        } else if (ctx.now >= member.deadAt + GRACE) {
          s.collected[id] = member.heartbeat;
          delete s.members[id];
        }
      }
      ctx.setTimer("gossip", GOSSIP);
    },
  },
  onMessage: {
    Syn(s, m, from, ctx) {
      reportHeartbeats(s, m.digest, ctx);
      ctx.send(from, { type: "SynAck", digest: digest(s, ctx) });
    },
    SynAck: (s, m, from, ctx) => reportHeartbeats(s, m.digest, ctx),
  },
  onRequest: {},
  invariants: [
    defineInvariant<State>("a collected member returns only with a newer heartbeat", (node) =>
      Object.keys(node.collected).every(
        (id) => !(id in node.members) || node.members[id].heartbeat > node.collected[id],
      ),
    ),
  ],
  swarm: { nodes: [3, 4], without: ["skew"] }, // Instant is monotonic
});
