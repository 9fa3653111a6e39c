/** Writes the scenarios of violations that are only remarks: of an untimed walk, and of an unconfirmed lead. */
import { remark, type CountedRemark } from "../../explain/remarks/remark.ts";
import type { UnconfirmedLead } from "../../explain/remarks/timing.ts";
import type { UntimedViolation } from "../../explain/remarks/walks.ts";
import { loadFor } from "../../scenario/load.ts";
import type { HuntCampaign } from "./campaign.node.ts";
import { FailureFile, type Output } from "./failure-file.node.ts";
import type { PlannedHunt } from "./plan.ts";
import { ifValid } from "../../campaign/long-faults/scenarios.ts";

export function withRemarkFiles(campaign: HuntCampaign, planned: PlannedHunt, output: Output): HuntCampaign {
  const { report } = campaign;
  const withFile = <Counted extends CountedRemark>(original: Counted): Counted => {
    // The report of a failure has no reservations.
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
