/** Raft whose leader, when it is elected again, starts from the match indexes of its previous term. */
import { raft } from "../../../protocols/raft/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";

const { boot, onMessage, rules } = raft as any;

export default {
  ...raft,
  name: "old-term-progress",
  boot: (...args: any[]) => ({ ...boot(...args), previous: {} }),
  rules: {
    ...rules,
    sendClientsAway(state: any, ctx: any) {
      state.previous = { ...state.matchIndex };
      rules.sendClientsAway(state, ctx);
    },
  },
  onMessage: {
    ...onMessage,
    RequestVoteReply(state: any, message: any, from: any, ctx: any) {
      const wasLeader = state.role === "leader";
      onMessage.RequestVoteReply(state, message, from, ctx);
      if (wasLeader || state.role !== "leader") return;
      state.matchIndex = Object.fromEntries(
        Object.keys(state.matchIndex).map((peer) => [peer, state.previous[peer] ?? 0]),
      );
    },
  },
} as AnyProtocol;
