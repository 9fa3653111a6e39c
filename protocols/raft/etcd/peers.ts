/**
 * Which peers a member is connected to, and for how long (rafthttp's `peerStatus`). A leader that stops hands over to
 * the one that has been connected longest (`longestConnected` in etcdserver/util.go).
 *
 * A connection starts with a peer's first message, and ends with a refusal or a silence of `ConnReadTimeout`. Real
 * followers also keep idle connections to each other. Ours do not, so a new leader ranks them by their first replies.
 */
import type { Ctx, NodeId } from "../../../sim/protocol.ts";
import { RAFT_READ_TIMEOUT } from "../../presets/index.ts";

export interface Peers {
  /** When each peer last sent a message, in the order in which they connected. */
  sb_connections: { readonly peer: NodeId; readonly heardAt: number }[];
}

type Clock = Pick<Ctx<never, string>, "now">;

const isOpen = ({ heardAt }: Peers["sb_connections"][number], { now }: Clock): boolean =>
  now - heardAt < RAFT_READ_TIMEOUT.value;

export function disconnect(state: Peers, lost: NodeId): void {
  state.sb_connections = state.sb_connections.filter(({ peer }) => peer !== lost);
}

export function noteMessage(state: Peers, from: NodeId, ctx: Clock): void {
  const at = state.sb_connections.findIndex((connection) => connection.peer === from && isOpen(connection, ctx));
  const connection = { peer: from, heardAt: ctx.now };
  if (at >= 0) {
    state.sb_connections[at] = connection;
    return;
  }
  disconnect(state, from);
  state.sb_connections.push(connection);
}

export const longestConnected = (state: Peers, voters: readonly NodeId[], ctx: Clock): NodeId | undefined =>
  state.sb_connections.find((connection) => voters.includes(connection.peer) && isOpen(connection, ctx))?.peer;
