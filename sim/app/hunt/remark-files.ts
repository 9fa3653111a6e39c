/**
 * Writes a scenario file for each violation that a hunt reports only as a remark, not as a failure:
 *
 * - `walks.untimed`: it occurred in a walk, a short random schedule whose timers fire at any moment;
 * - `timing.unconfirmed`, a "lead": it occurred only with changed durations.
 */
import { remark, type CountedRemark } from "../../explain/remarks/remark.ts";
import type { UnconfirmedLead } from "../../explain/remarks/timing.ts";
import type { UntimedViolation } from "../../explain/remarks/walks.ts";
import { loadFor } from "../../scenario/load.ts";
import type { HuntCampaign } from "./campaign.node.ts";
import { FailureFile, type Output } from "./failure-file.node.ts";
import type { PlannedHunt } from "./plan.ts";
import { ifValid } from "../../campaign/long-faults/scenarios.ts";

/** Returns the campaign with the path of each written file in its remark, in place of the scenario's text. */
export function withRemarkFiles(campaign: HuntCampaign, planned: PlannedHunt, output: Output): HuntCampaign {
  const { report } = campaign;
  const withFile = <Counted extends CountedRemark>(original: Counted): Counted => {
    // A lead qualifies a pass. It is not shown if the hunt has a failure, so it then needs no file.
    const isLead = original.kind === "timing.unconfirmed" && report.failures.length === 0;
    if (!isLead && original.kind !== "walks.untimed") return original;
    const { scenario, ...figures } = (original.figures ?? {}) as UntimedViolation & UnconfirmedLead;
    if (scenario === undefined) return original;
    // A journal of another release may have a scenario that this one refuses.
    const found = ifValid(() => loadFor(planned.registry[planned.scenario.protocolName]!, scenario, planned.plan.file));
    if (found === undefined) return original;
    const file = new FailureFile(found, original.seed ?? 0, planned, output, undefined, isLead ? "lead" : "schedule");
    file.write(scenario);
    const kind = isLead ? "timing.unconfirmed" : "walks.untimed";
    return { ...original, ...remark(kind, original.subject, { ...figures, file: file.path }) };
  };
  return report.remarks === undefined
    ? campaign
    : { ...campaign, report: { ...report, remarks: report.remarks.map(withFile) } };
}
