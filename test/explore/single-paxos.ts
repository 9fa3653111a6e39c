/** Single-decree Paxos, in which any node proposes a client's value. A retry or a timeout starts a higher ballot. */
import { defineProtocol, ms, type Ctx } from "../../sim/protocol.ts";

function prepare(state: any, ctx: Ctx<any, "retry">) {
  const index = ctx.nodes.indexOf(ctx.self);
  const ballot = (Math.floor(state.promised / ctx.nodes.length) + 1) * ctx.nodes.length + index;
  state.round = { ballot, phase: 1, votes: [], highest: state.accepted };
  state.promised = ballot;
  ctx.persist();
  for (const node of ctx.nodes) if (node !== ctx.self) ctx.send(node, { type: "Prepare", ballot });
}

/** With the proposer's own vote. */
function hasQuorum({ round }: any, { ballot }: any, from: string, phase: number, ctx: Ctx<any, "retry">) {
  if (round?.ballot !== ballot || round.phase !== phase || round.votes.includes(from)) return false;
  round.votes = [...round.votes, from];
  return round.votes.length + 1 > ctx.nodes.length / 2;
}

export const singlePaxos = (retries: boolean) =>
  defineProtocol<any, any, "retry">({
    name: "single-paxos",
    boot: () => ({ promised: 0, accepted: { ballot: 0, value: null }, round: null, request: null }),
    durable: ["promised", "accepted"],
    onRequest: {
      write(state, request, ctx) {
        const isProposing = state.request !== null;
        state.request = request;
        if (retries) ctx.setTimer("retry", ms(100));
        if (retries || !isProposing) prepare(state, ctx);
      },
    },
    onTimer: {
      retry(state, ctx) {
        ctx.setTimer("retry", ms(100));
        prepare(state, ctx);
      },
    },
    onMessage: {
      Prepare(state, { ballot }, from, ctx) {
        if (ballot <= state.promised) return;
        state.promised = ballot;
        ctx.persist();
        ctx.send(from, { type: "Promise", ballot, accepted: state.accepted });
      },
      Promise(state, message, from, ctx) {
        const { ballot, accepted } = message;
        if (state.round?.ballot === ballot && accepted.ballot > state.round.highest.ballot)
          state.round.highest = accepted;
        if (!hasQuorum(state, message, from, 1, ctx) || state.promised !== ballot) return;
        state.accepted = { ballot, value: state.round.highest.value ?? state.request.value };
        state.round = { ...state.round, phase: 2, votes: [] };
        ctx.persist();
        for (const node of ctx.nodes) if (node !== ctx.self) ctx.send(node, { type: "Accept", ...state.accepted });
      },
      Accept(state, { ballot, value }, from, ctx) {
        if (ballot < state.promised) return;
        Object.assign(state, { promised: ballot, accepted: { ballot, value } });
        ctx.persist();
        ctx.send(from, { type: "Accepted", ballot });
      },
      Accepted(state, message, from, ctx) {
        if (!hasQuorum(state, message, from, 2, ctx)) return;
        ctx.reply(state.request, { type: "ok", value: state.request.value });
        ctx.cancelTimer("retry");
        Object.assign(state, { round: null, request: null });
      },
    },
  });
