import { changedEntries, entryOf, type Invariant } from "../../sim/protocol.ts";
import type { State } from "./index.ts";

export const atomicity: Invariant<State, null> = {
  name: "atomicity",
  summary: "No node commits a transaction that another node aborts.",
  fields: ["transactions"],
  begin: () => null,
  onChange(_memory, node, view) {
    for (const [id, phase] of changedEntries("transactions", view.shown(node) ?? {}, view.before(node))) {
      if (phase !== "committed" && phase !== "aborted") continue;
      const opposite = phase === "committed" ? "aborted" : "committed";
      const other = view.nodes.find((peer) => entryOf("transactions", view.shown(peer), id) === opposite);
      if (other !== undefined) {
        return { message: `${node} ${phase} transaction ${id}, which ${other} ${opposite}`, nodes: [node, other] };
      }
    }
    return undefined;
  },
};
