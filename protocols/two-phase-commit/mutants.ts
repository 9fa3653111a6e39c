/** Two-phase commit without one of its rules. */
import type { Mutant } from "../../sim/protocol.ts";

export const mutants: { readonly [name: string]: Mutant } = {
  "aborts-in-doubt": {
    summary: "A prepared participant aborts after a timeout. It never blocks, but the coordinator may have committed.",
    rules: { abortsInDoubt: () => true },
  },
  "one-vote-is-enough": {
    summary: "The coordinator commits on the first yes vote, although another participant may vote no.",
    rules: { mayCommit: () => true },
  },
};
