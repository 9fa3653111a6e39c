/** Points to a missing `persist()` when a run of a user's module fails. */
import type { LostChange } from "../../../explain/lost-changes.ts";
import { remark } from "../../../explain/remarks/remark.ts";
import { SimulatedNode } from "../../../world/node/simulated-node.ts";
import type { World } from "../../../world/world.ts";
import type { Run } from "../../run.ts";
import type { Observer } from "../observer.ts";

const MOST_NAMED = 2;

/** Bundled protocols leave some changes unpersisted on purpose, so the hint would mislead there. */
export function observeLostChanges(run: Run): Observer | undefined {
  if (!/[./]/.test(run.scenario.protocolName)) return undefined;
  return {
    report({ verdict }) {
      const lostChanges = verdict === "fail" ? lostChangesIn(run.world) : [];
      return lostChanges.length === 0 ? {} : { lostChanges };
    },
    remarks: ({ lostChanges = [] }) => lostChanges.map((one) => remark("protocol.lostChange", one.fields.join(), one)),
  };
}

function lostChangesIn(world: World): LostChange[] {
  return world.nodes
    .flatMap((node) => (node instanceof SimulatedNode && node.lostChange ? [{ node, ...node.lostChange }] : []))
    .sort((a, b) => a.timeNs - b.timeNs)
    .slice(0, MOST_NAMED)
    .map(({ node, timeNs, fields }) => ({ node: world.nameOf(node.index), timeNs, fields }));
}
