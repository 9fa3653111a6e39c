import type { Invariant, NodeId } from "../../sim/protocol.ts";
import type { State } from "./index.ts";

export const atomicity: Invariant<State, null> = {
  name: "atomicity",
  summary: "No node commits a transaction that another node aborts.",
  fields: ["transactions"],
  begin: () => null,
  onChange(_memory, node, view) {
    const before = view.before(node)?.transactions ?? {};
    const conflict = (id: number, phase: string, other: NodeId): boolean =>
      view.shown(other)?.transactions[id] === (phase === "committed" ? "aborted" : "committed");
    for (const [key, phase] of Object.entries(view.shown(node)?.transactions ?? {})) {
      const id = Number(key);
      if (before[id] === phase || (phase !== "committed" && phase !== "aborted")) continue;
      const other = view.nodes.find((one) => conflict(id, phase, one));
      if (other !== undefined)
        return {
          message: `${node} ${phase} transaction ${id}, which ${other} ${view.shown(other)?.transactions[id]}`,
          nodes: [node, other],
        };
    }
    return undefined;
  },
};
