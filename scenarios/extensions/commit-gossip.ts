// Raft in which each node regularly tells a random peer how much it knows to be committed.
import { defineInvariant, extend, ms } from "splitbrain";

export default extend(
  "raft",
  {
    name: "commit-gossip",
    options: { gossip: { type: "duration", min: ms(1), default: ms(100), summary: "How often a node gossips." } },
    state: () => ({ highestCommit: 0 }),
    messages: { Committed: ({ index }: { index: number }) => `Committed up to ${index}` },
    timers: ["gossip"],
    rules: { announced: (state) => state.commitIndex },
  },
  (base) => ({
    onStart(state, ctx) {
      base.onStart?.(state, ctx);
      if (ctx.peers.length > 0) ctx.setTimer("gossip", ctx.options.gossip);
    },
    onTimer: {
      gossip(state, ctx) {
        ctx.send(ctx.pick(ctx.peers), { type: "Committed", index: ctx.rules.announced(state) });
        ctx.setTimer("gossip", ctx.options.gossip);
      },
    },
    onMessage: {
      Committed(state, { index }) {
        state.highestCommit = Math.max(state.highestCommit, index);
      },
    },
    invariants: [
      defineInvariant("announced entries exist", (node, cluster) =>
        cluster.all.some(({ log }) => log.length >= node.highestCommit),
      ),
    ],
    mutants: {
      "one-ahead": { summary: "Announces one entry too many.", rules: { announced: (state) => state.commitIndex + 1 } },
    },
  }),
);
