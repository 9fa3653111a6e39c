/** Raft with lease reads. */
import { raft } from "../../../protocols/raft/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";

/** The bug: a restarted follower forgets the lease that it granted, and votes for another leader while it lasts. */
export const lease = (hasBug: boolean): AnyProtocol => ({
  ...raft,
  name: "lease",
  onStart(state, ctx) {
    raft.onStart?.(state, ctx);
    if (hasBug) state.heardLeaderAt = -1;
  },
});
