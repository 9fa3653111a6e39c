/** How `splitbrain explore` treats Raft. */
import type { Explorable } from "../../sim/protocol.ts";
import type { Options } from "./context.ts";
import { protectsLeader } from "./lease.ts";
import type { State } from "./state.ts";

/** The key by which equal states are recognized. It omits fields that only record how a node reached its state. */
function stateKey(state: State, options: Options): { readonly [field: string]: unknown } {
  const isLeader = state.role === "leader";
  return {
    ...state,
    votes: new Set(state.votes),
    // This time matters only with pre-votes, leases, or membership changes.
    heardLeaderAt: options.preVote || protectsLeader(state, options) ? state.heardLeaderAt : undefined,
    // This term matters only while it is ahead of the node's own.
    toldTerm: state.toldTerm > state.currentTerm ? state.toldTerm : undefined,
    // A node sets these again when it becomes leader, or when a request starts to wait.
    round: isLeader ? state.round : undefined,
    termStart: isLeader ? state.termStart : undefined,
    waitingFrom: state.waiting.length > 0 ? state.waitingFrom : undefined,
  };
}

export const explore: Explorable<State, Options> = {
  // Two elections with a crash and an operation are too many states for a default, so each search has two of the three.
  bounds: [
    { operations: 1, timeouts: 1, crashes: 1 },
    { operations: 0, timeouts: 2, crashes: 1 },
    { operations: 1, timeouts: 2, crashes: 0 },
  ],
  // A later reply has the same or a higher term, which only weakens “nothing acknowledged is lost”.
  earlyReplies: true,
  symmetric: true,
  symmetricClients: true,
  stateKey,
};
