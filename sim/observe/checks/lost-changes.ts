/**
 * Points to a missing `persist()` when a run of a user's module fails. Most lost changes are harmless, so a report
 * names one only if the failure's story traces the violated check back to it.
 *
 * A *lost change* is state that a node changed without persisting it, and lost in a restart. The *story* is the later
 * analysis of what caused the failure. `report` lists the suspects, and `afterStory` keeps those that it confirms.
 */
import type { LostChange } from "../../explain/lost-changes.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import type { RunResult } from "../../result/result.ts";
import { SimulatedNode } from "../../world/node/simulated-node.ts";
import type { World } from "../../world/world.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

const MOST_NAMED = 2;

/** Bundled protocols leave some changes unpersisted on purpose, so the hint would mislead there. */
export function observeLostChanges(run: Run): Observer | undefined {
  // A user's module is named by a path, which has a dot or a slash.
  if (!/[./]/.test(run.scenario.protocolName)) return undefined;

  return {
    report({ verdict }) {
      const lostChanges = verdict === "fail" ? lostChangesIn(run.world).slice(0, MOST_NAMED) : [];
      return lostChanges.length === 0 ? {} : { lostChanges };
    },
    afterStory: (result, neededLosses) => withTracedLosses(run, result, neededLosses),
  };
}

/** Keeps the lost changes that are among a story's `neededLosses`, and adds a remark for each. */
function withTracedLosses(run: Run, result: RunResult, neededLosses: readonly LostChange[]): RunResult {
  const { lostChanges: suspected, ...withoutLosses } = result;
  if (suspected === undefined) return result;

  const traced = lostChangesIn(run.world).flatMap((lost) => {
    const restart = neededLosses.find(({ node, timeNs }) => node === lost.node && timeNs === lost.timeNs);
    const fields = lost.fields.filter((field) => restart?.fields.includes(field));
    return fields.length === 0 ? [] : { ...lost, fields };
  });
  if (traced.length === 0) return withoutLosses;

  const lostChanges = traced.slice(0, MOST_NAMED);
  const remarks = lostChanges.map((lost) => remark("protocol.lostChange", lost.fields.join(), lost));
  return withRemarks({ ...result, lostChanges }, remarks);
}

function lostChangesIn(world: World): LostChange[] {
  return world.nodes
    .flatMap((node) => (node instanceof SimulatedNode && node.lostChange ? [{ node, ...node.lostChange }] : []))
    .sort((a, b) => a.timeNs - b.timeNs)
    .map(({ node, timeNs, fields }) => ({ node: world.nameOf(node.index), timeNs, fields }));
}
