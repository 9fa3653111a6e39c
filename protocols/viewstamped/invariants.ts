/**
 * The safety properties of Viewstamped Replication. An op-number is a position in the log. A node shows its view number
 * as `term`; the parameter `view` is something else, the invariant's access to the nodes' states.
 */
import { equal } from "../../sim/protocol.ts";
import type { Invariant, NodeId } from "../../sim/protocol.ts";
import { describeCommand, type Command } from "../consensus/index.ts";
import type { Shown } from "./state.ts";

/** By op-number, from 0: the first commit on any node. */
type Commits = { readonly command: Command; readonly node: NodeId; readonly view: number }[];

function noteCommits(commits: Commits, node: NodeId, { log, commitIndex, term }: Shown): void {
  while (commits.length < commitIndex) commits.push({ command: log.at(commits.length)!.command, node, view: term });
}

const agreement: Invariant<Shown, Commits> = {
  name: "agreement",
  summary: "No two nodes ever commit different operations with the same op-number.",
  fields: ["commitIndex"],
  begin: () => [],
  onChange(commits, node, view) {
    const shown = view.shown(node)!;
    noteCommits(commits, node, shown);
    for (let at = view.before(node)?.commitIndex ?? 0; at < shown.commitIndex; at += 1) {
      const { command } = shown.log.at(at)!;
      const first = commits[at]!;
      if (equal(command, first.command)) continue;
      const message =
        `${node} committed ${describeCommand(command)} as op ${at + 1}, ` +
        `where ${first.node} had committed ${describeCommand(first.command)}`;
      return { message, nodes: [...new Set([first.node, node])] };
    }
    return undefined;
  },
};

const commitsSurvive: Invariant<Shown, Commits> = {
  name: "commits survive view changes",
  summary: "A node starts normal operation in a view with every operation that was committed in an earlier view.",
  fields: ["lastNormalView", "commitIndex"],
  begin: () => [],
  onChange(commits, node, view) {
    const shown = view.shown(node)!;
    const before = view.before(node);
    const { lastNormalView, term, log } = shown;
    noteCommits(commits, node, shown);
    if (lastNormalView !== term || before?.lastNormalView === term) return undefined;

    const at = commits.findIndex(
      (commit, index) => commit.view < term && !equal(commit.command, log.at(index)?.command),
    );
    const lost = commits[at];
    if (lost === undefined) return undefined;
    const message =
      `${node} entered view ${term} without op ${at + 1}, ${describeCommand(lost.command)}, ` +
      `which ${lost.node} had committed in view ${lost.view}`;
    return { message, nodes: [node] };
  },
};

export const invariants = [agreement, commitsSurvive];
