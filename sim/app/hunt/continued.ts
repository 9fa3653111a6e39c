/** Puts a failure that only a copy of its run showed into the scenario itself, so that the trace has it. */
import { isLiveness } from "../../campaign/checks/generated.ts";
import type { Failure } from "../../campaign/jobs/job.ts";
import { scenarioFrom } from "../../campaign/shrink/candidate.ts";
import { unlessRejected } from "../../campaign/unless-rejected.ts";
import { OBSERVERS } from "../../observe/index.ts";
import { driveToEnd } from "../../run/drive.ts";
import type { Registry } from "../../scenario/load.ts";
import { withSettings } from "../../scenario/versions/explicit.ts";

/** The scenario with the copy's healing and its client's retries. Undefined if it needs none, or cannot have them. */
export function continuedText(text: string, { name }: Failure, registry: Registry): string | undefined {
  if (!isLiveness(name)) return undefined;
  return unlessRejected(() => {
    const { continuation } = driveToEnd(scenarioFrom(text, registry), OBSERVERS, { purpose: "search" });
    if (continuation === undefined) return undefined;

    const continued = withSettings(text, continuation);
    // A longer run can contradict another setting, such as the time of the final reads.
    scenarioFrom(continued, registry);
    return continued;
  });
}
