import { defineProtocol, ms } from "splitbrain";
// Last write wins, with gossip. `stamp` gives a write its timestamp.
export const register = (stamp: (seen: number, now: number) => number) =>
  defineProtocol<any, any, "gossip">({
    name: "stamped",
    model: "kv",
    boot(ctx) {
      ctx.setTimer("gossip", ms(100));
      return { cells: {} };
    },
    durable: ["cells"],
    onTimer: {
      gossip(state, ctx) {
        for (const peer of ctx.peers) ctx.send(peer, { type: "Gossip", cells: { ...state.cells } });
        ctx.setTimer("gossip", ms(100));
      },
    },
    onMessage: {
      Gossip(state, { cells }) {
        for (const key in cells) merge(state, key, cells[key]);
      },
    },
    onRequest: {
      read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.cells[request.key]?.value ?? null }),
      write(state, request, ctx) {
        merge(state, request.key, {
          value: request.value,
          at: stamp(state.cells[request.key]?.at ?? 0, ctx.now),
          by: ctx.self,
        });
        ctx.persist();
        ctx.reply(request, { type: "ok" });
      },
    },
    replicated: ({ cells }) => cells,
  });
function merge(state: any, key: string, cell: any) {
  const old = state.cells[key];
  if (!old || cell.at > old.at || (cell.at === old.at && cell.by > old.by)) state.cells[key] = cell;
}
