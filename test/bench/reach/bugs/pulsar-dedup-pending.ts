// Pulsar, https://github.com/apache/pulsar/issues/5218, fixed in pull 5243. The broker deduplicates against the highest sequence
// that it has pushed, not persisted. After a failed write, the retry is acknowledged as a duplicate and the message is lost.
// The nodes are a producer, a broker and a bookie, which stands for the ledger.
import { defineInvariant, defineProtocol, ms } from "splitbrain";
const FIXED = false;
const PRODUCE = ms(1000),
  SEND_TIMEOUT = ms(30_000),
  BACKOFF = ms(100),
  ADD_TIMEOUT = ms(5000);
interface State {
  role: string;
  acked: number;
  pushed: number;
  persisted: number;
  stored: Record<number, boolean>;
}

function send(s: State, ctx) {
  ctx.send(ctx.nodes[1], { type: "Send", sequence: s.acked + 1 });
  ctx.setTimer("send", SEND_TIMEOUT);
}
export default defineProtocol<State, any, string>({
  name: "pulsar-dedup-pending",
  boot: (ctx) => ({
    role: ["producer", "broker", "bookie"][ctx.nodes.indexOf(ctx.self)],
    acked: 0,
    pushed: 0,
    persisted: 0,
    stored: {},
  }),
  durable: ["acked", "persisted", "stored"],
  onStart(s, ctx) {
    s.pushed = s.persisted;
    if (s.role === "producer") ctx.setTimer("send", PRODUCE);
  },
  onTimer: {
    send,
    addFailed(s, ctx) {
      if (FIXED) s.pushed = s.persisted;
      ctx.send(ctx.nodes[0], { type: "SendError" });
    },
  },
  onMessage: {
    Send(s, { sequence }, from, ctx) {
      if (sequence <= s.pushed) {
        return ctx.send(from, FIXED && sequence > s.persisted ? { type: "SendError" } : { type: "Receipt", sequence });
      }
      s.pushed = sequence;
      ctx.send(ctx.nodes[2], { type: "Add", sequence });
      ctx.setTimer("addFailed", ADD_TIMEOUT);
    },
    Add(s, { sequence }, from, ctx) {
      s.stored[sequence] = true;
      ctx.persist();
      ctx.send(from, { type: "Added", sequence });
    },
    Added(s, { sequence }, from, ctx) {
      s.persisted = Math.max(s.persisted, sequence);
      s.pushed = Math.max(s.pushed, sequence);
      ctx.persist();
      if (sequence === s.pushed) ctx.cancelTimer("addFailed");
      ctx.send(ctx.nodes[0], { type: "Receipt", sequence });
    },
    Receipt(s, { sequence }, from, ctx) {
      if (sequence !== s.acked + 1) return;
      s.acked = sequence;
      ctx.persist();
      ctx.setTimer("send", PRODUCE);
    },
    SendError: (s, m, from, ctx) => ctx.setTimer("send", BACKOFF),
  },
  onRequest: {},
  invariants: [
    defineInvariant<State>(
      "an acknowledged message is stored",
      (node, { all: states }) => node.acked === 0 || states.some((other) => node.acked in other.stored),
    ),
  ],
  swarm: { nodes: [3] },
});
