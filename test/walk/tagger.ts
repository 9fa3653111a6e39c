/**
 * n1 leads, and sends n2 the number of commands. `stale` always sends 0. After a command, `evicts` removes n2.
 */
import { ms } from "../../sim/protocol.ts";

export const taggerOf = (form: "correct" | "stale" | "evicts"): any => ({
  name: "tagger",
  promises: { converged: { within: "1s" } },
  boot: ({ self }: any) => ({ role: self === "n1" ? "leader" : "follower", tags: 0 }),
  durable: ["tags"],
  replicated: ({ tags }: any) => tags,
  onStart: ({ role }: any, ctx: any) => void (role === "leader" && ctx.setTimer("beat", ms(50))),
  onRequest: {
    write({ role }: any, request: any, ctx: any) {
      if (role !== "leader") ctx.reply(request, { type: "redirect", to: "n1" });
      else ctx.reply(request, { type: "ok" });
    },
  },
  commands: { tag: { type: "node" } },
  onCommand: {
    tag(state: any, request: any, ctx: any) {
      if (state.role !== "leader") return ctx.reply(request, { type: "redirect", to: "n1" });
      state.tags += 1;
      ctx.persist();
      ctx.reply(request, { type: "ok" });
    },
  },
  onTimer: {
    beat({ tags }: any, ctx: any) {
      ctx.setTimer("beat", ms(50));
      if (form !== "evicts" || tags === 0) ctx.send("n2", { type: "Beat", tags: form === "correct" ? tags : 0 });
    },
  },
  onMessage: {
    Beat(state: any, { tags }: any, from: string, ctx: any) {
      state.tags = Math.max(state.tags, tags);
      ctx.send(from, { type: "Ack" });
    },
    Ack() {},
  },
  live: {
    members: ({ state }: any) => (form === "evicts" && state("n1")?.tags > 0 ? [{ type: "left", node: "n2" }] : []),
  },
  swarm: { nodes: [2] },
});
