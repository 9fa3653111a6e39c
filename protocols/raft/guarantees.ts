/** What Raft guarantees, whichever state machine it replicates. */
import type { Guarantees, GuaranteeSetup } from "../../sim/protocol.ts";
import type { Options } from "./context.ts";

export const promises: Guarantees<Options> = {
  progress: { within: "3s" },
  converged: {
    within: "2s",
    // A removed node hears of its removal only from a member that it knows, and every node knows the initial ones.
    unless: ({ nodes, members }) =>
      !members.some((member) => nodes.includes(member)) && "a removed node may know none of the remaining members",
  },
};

export function promisesWith({ reads }: Options, { uses }: GuaranteeSetup): Guarantees<Options> {
  if (reads !== "lease" || !uses("skew")) return {};
  const level = uses("transactions") ? "strictSerializable" : "linearizable";
  return { [level]: { unless: () => "lease reads need accurate clocks" } };
}
