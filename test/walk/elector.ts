/**
 * Two nodes gossip the owner that an operator has appointed. `ties` never resolves equal versions, and `slow` needs 300
 * rounds. With `removes`, a node also stops contacting and believing its peer, which still gossips.
 */
import { defineProtocol, ms } from "../../sim/protocol.ts";

export const electorOf = (form: "correct" | "ties" | "removes" | "slow") =>
  defineProtocol<any, any, string>({
    name: "elector",
    promises: { converged: { within: form === "slow" ? "20s" : "1s" } },
    boot: () => ({ owner: "n1", version: 0, removed: [], rounds: 0 }),
    durable: ["owner", "version", "removed"],
    replicated: (state) => state.owner,
    onStart: (_state, ctx) => ctx.setTimer("gossip", ms(50)),
    onRequest: {},
    commands: { appoint: { owner: { type: "node" }, deputy: { type: "node" } } },
    onCommand: {
      appoint(state, request, ctx) {
        const { owner } = request.value as { owner?: string };
        if (owner === undefined) return ctx.reply(request, { type: "fail", error: "no owner" });
        Object.assign(state, { owner, version: state.version + 1, removed: form === "removes" ? ctx.peers : [] });
        ctx.persist();
        ctx.reply(request, { type: "ok" });
      },
    },
    onTimer: {
      gossip(state, ctx) {
        ctx.setTimer("gossip", ms(50));
        state.rounds += 1;
        for (const peer of ctx.peers)
          if (!state.removed.includes(peer))
            ctx.send(peer, { type: "Owner", owner: state.owner, version: state.version });
      },
    },
    onMessage: {
      Owner(state: any, { owner, version }: any, from: string, ctx: any) {
        if (state.removed.includes(from)) return ctx.send(from, { type: "Refused" });
        if (form === "slow" && state.rounds < 300) return;
        const winsTie = form !== "ties" && version === state.version && owner > state.owner;
        if (version <= state.version && !winsTie) return;
        Object.assign(state, { owner, version });
        ctx.persist();
      },
      Refused() {},
    },
    live: {
      members: ({ nodes, state }) =>
        nodes.flatMap((node) => state(node)?.removed ?? []).map((node) => ({ type: "left", node })),
    },
    swarm: { nodes: [2] },
  });
