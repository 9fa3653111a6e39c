/** The entries of a hunt's ledger about what it left out. One with a `row` is listed under "Not tested". */
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import { omissionsOf } from "../../campaign/search/scheduler.ts";
import { untestedBy, type Untested } from "../../campaign/swarm/untested.ts";
import type { Entry } from "../../campaign/tally/entries.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import { unreachedTimers, untriedFaults } from "../../services/hunt/untried.ts";
import type { PlannedHunt } from "./scenario-plan.ts";

export interface HuntInput extends Pick<PlannedHunt, "plan" | "scenario" | "registry"> {
  /** What the hunt of a written scenario leaves out of its checks. */
  readonly leftOut?: PlannedHunt["leftOut"];
  readonly notAsked?: PlannedHunt["notAsked"];
  /** Absent if the hunt has no scenario file or module. */
  readonly loaded?: PlannedHunt["loaded"];
  readonly isFaultFree?: boolean;
  /** The searches that the caller's options rule out, with the reason. */
  readonly omission?: string | undefined;
}

function skipped({ runs }: HuntReport, dimension: Entry["dimension"], name: string, reason: string): Entry {
  return { dimension, name, status: "skipped", reason, runs };
}

/** The checks that the plan took out before any run. */
export function skippedChecks({ leftOut = [], notAsked = [] }: HuntInput, report: HuntReport): Entry[] {
  const whyNoLimit = "limits on metrics apply only to the scenario's own faults";
  const limits = leftOut.map((name) => skipped(report, "limits", name, whyNoLimit));
  const guarantees = notAsked.map(({ name, reason }) => skipped(report, "promises", name, reason));
  return [...limits, ...guarantees];
}

/** The dimensions that no run varied, and the searches that did not run. `remarks` has those of the probe. */
export function untestedEntries(input: HuntInput, report: HuntReport, remarks: readonly Remark[]): Entry[] {
  const { plan, scenario, registry, omission } = input;

  // A search either had no turn in a hunt this short, or cannot run for a reason.
  const withoutTurn: string[] = [];
  const ruledOut: Entry[] = [];
  for (const { title, reason } of omissionsOf({ plan, protocols: registry }, report)) {
    if (reason === undefined) {
      withoutTurn.push(title);
      continue;
    }

    const detail = `${title}, because ${reason}`;
    const row: Untested = { dimension: "searches", detail, items: [detail] };
    ruledOut.push({ ...skipped(report, "searches", title, reason), row });
  }
  if (omission !== undefined) withoutTurn.push(omission);

  const rows = scenario.deployment
    ? [...untriedFaults(scenario.deployment, report, plan.search), ...unreachedTimers(plan, report)]
    : untestedBy(plan, scenario.protocol, report, remarks, withoutTurn);
  const unvaried = rows.map((row) => ({ ...skipped(report, row.dimension, "", row.detail), row }));
  return [...unvaried, ...ruledOut];
}
