/** The harm that no expectation covers, in a run that passed. */
import { harmRemark } from "../../explain/remarks/remark.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { Run } from "../../run/run.ts";
import { lostWrites, uncheckedHarm, type EndState } from "../warnings/unchecked.ts";
import { observeExpectations } from "./expectations.ts";
import { observeHistory } from "./history.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";
import { observeSubject } from "./subject.ts";
import { observeWork } from "./work.ts";

export function observeHarm(run: Run): Observer | undefined {
  if (!run.seesHarm && !run.options.isGenerated) return undefined;
  return {
    remarks({ verdict, expectations, faults, understatesStaleness = false }) {
      if (verdict !== "pass") return [];
      const facts = run.observer(observeExpectations).facts();
      // A lean run counts its lost writes if a check needs the history anyway.
      if (!run.seesHarm) return lostWrites({ facts, expectations }).map(harmRemark);
      const { world } = run;
      const endState: EndState = {
        scenario: run.scenario,
        expectations,
        faults,
        facts,
        observed: run.observer(observeMetrics).fold.observed(run.runEnd),
        work: run.observer(observeWork).done(),
        wipes: run.observer(observeHistory).wipes,
        understatesStaleness,
        down: world.present.filter((node) => !world.isUp(node)).map((node) => world.nameOf(node)),
        ending: run.ending,
        isEveryNodeDown: run.world.nodes.every(({ isUp }) => !isUp),
        blocksOnlyDownNodes: faults
          .filter(({ fault, untilNs }) => untilNs === null && hasEffect(fault, "partition"))
          .every(({ fault, nodes }) => fault === "block" && nodes.every((id) => !world.isUp(world.endpoint(id)))),
      };
      return uncheckedHarm(endState, run.observer(observeSubject).judge).map(harmRemark);
    },
  };
}
