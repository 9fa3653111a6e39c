/** The consensus protocols other than Raft, whose log needs no display. */
import { countOf } from "../../sim/text/units.ts";
import { listOf } from "../../sim/explain/value.ts";
import { GRAPH_TAB } from "../drawing/graph.ts";
import { entryText } from "../model/layout/entries.ts";
import type { Display, Snapshot } from "./display.ts";

export const multiPaxos: Display = {
  reproposes: true,
  notes: {
    log: "A node’s log has the slots that it knows to be chosen. Its later votes are under Accepted.",
    accepted: "By slot: the proposal that each node has accepted, until the slot enters its log.",
  },
  entry: (entry, field) => (field === "accepted" ? `${entryText(entry)}\nballot ${entry.term}` : undefined),
  caption({ state }) {
    const open = Object.keys(state["accepted"]).length;
    return open === 0 ? {} : { note: `${countOf(open, "open slot")} accepted` };
  },
};

function recoveryNote({ nodes }: Snapshot): string {
  const running = nodes.filter(({ isDown }) => !isDown);
  const recovering = running.filter(({ state }) => state["role"] === "recovering").map(({ name }) => name);
  const rule = "The log is kept only in memory.";
  if (recovering.length === 0) return rule;
  const quorum = Math.floor(nodes.length / 2) + 1;
  const intact = running.length - recovering.length;
  const need = `${listOf(recovering)} lost it, and must hear from ${quorum} nodes that have it, including the primary.`;
  return `${rule} ${need}${intact < quorum ? ` That is more than the ${intact} left.` : ""}`;
}

export const viewstamped: Display = { volatile: ["log", "commitIndex"], notes: { log: recoveryNote } };

export const epaxos: Display = {
  notes: {
    [GRAPH_TAB]:
      "There is no shared log. Each command is named after its coordinator; w is a write, and r a read. Arrows " +
      "point to its dependencies. The fast path takes one round trip, and the slow path two.",
  },
  vertex: ({ path }) => (path === "fast" || path === "slow" ? `${path} path` : path),
  entry: (entry, field) => (field === "instances" ? `${entryText(entry)}\n${entry.phase}` : undefined),
};

/** A block's id ends in its hash. */
const blockName = (id: string): string => id.split("-")[0]!;

export const hotstuff: Display = {
  notes: {
    [GRAPH_TAB]:
      "A block is named by its term and round, and points to its parent. A quorum’s votes certify a block. " +
      "Certificates of the blocks that follow it first lock it, and then commit it.",
  },
  caption: ({ state: { voted } }) => (voted && voted !== "genesis" ? { note: `voted for ${blockName(voted)}` } : {}),
};
