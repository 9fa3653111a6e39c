import { defineProtocol } from "splitbrain";
// An in-memory store. A write goes to every node, and a read takes the largest value of a majority.
export default defineProtocol<any, any, never, { waitFor: "self" | "all" }>({
  name: "mem",
  model: "kv",
  options: {
    waitFor: { type: "choice", of: ["self", "all"], default: "all", summary: "Whose copy a write waits for." },
  },
  boot: () => ({ data: {}, open: {} }),
  onRequest: {
    write(state, request, ctx) {
      state.data[request.key] = request.value;
      if (ctx.options.waitFor === "self") return ctx.reply(request, { type: "ok" });
      state.open[request.operation] = { request, left: ctx.nodes.length, best: null };
      for (const node of ctx.nodes) {
        ctx.send(node, { type: "Put", id: request.operation, key: request.key, value: request.value });
      }
    },
    read(state, request, ctx) {
      state.open[request.operation] = { request, left: Math.floor(ctx.nodes.length / 2) + 1, best: null };
      for (const node of ctx.nodes) ctx.send(node, { type: "Get", id: request.operation, key: request.key });
    },
  },
  onMessage: {
    Put(state, { id, key, value }, from, ctx) {
      state.data[key] = Math.max(value, state.data[key] ?? 0);
      ctx.send(from, { type: "Done", id, value: null });
    },
    Get: (state, { id, key }, from, ctx) => ctx.send(from, { type: "Done", id, value: state.data[key] ?? null }),
    Done(state, { id, value }, _, ctx) {
      const open = state.open[id];
      if (open === undefined) return;
      const { request, left } = open;
      const best = value !== null && value > (open.best ?? 0) ? value : open.best;
      state.open[id] = { request, best, left: left - 1 };
      if (left > 1) return;
      delete state.open[id];
      ctx.reply(request, request.f === "read" ? { type: "ok", value: best } : { type: "ok" });
    },
  },
});
