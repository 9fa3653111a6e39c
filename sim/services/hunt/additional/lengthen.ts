/** A scenario with added faults, and with the time that they and the recovery from them need. */
import { planChecks } from "../../../campaign/checks/plan.ts";
import { faultsOf, readData, timeOf, timeText, type ScenarioData } from "../../../campaign/shrink/data.ts";
import { isFields, time, type Fields } from "../../../campaign/swarm/data.ts";
import { ms } from "../../../kernel/time.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { RECOVERS } from "../../../scenario/services/config.ts";
import type { WorkloadConfig } from "../../../world/config.ts";
import type { AddedFaults } from "./faults.ts";

/** A closed loop, and a rate that has stages or bursts, continue throughout a long outage. */
export const canRest = ({ rate, bursts, script }: WorkloadConfig): boolean =>
  script !== undefined || (typeof rate === "number" && bursts === undefined);

function restingWorkload(written: ScenarioData["workload"], workload: WorkloadConfig, { rest }: AddedFaults): Fields {
  if (rest === undefined || !canRest(workload)) return {};
  const delayed = (call: Fields, atNs = timeOf(call["at"]) ?? 0): Fields =>
    atNs < ms(rest.fromMs) ? call : { ...call, at: timeText(atNs + ms(rest.lengthMs)) };
  if (written?.script !== undefined) return { script: written.script.map((call) => delayed(call)) };
  const rate = written?.["rate"] ?? `${workload.rate as number}/s`;
  const before = { for: timeText(ms(rest.fromMs) - workload.from), rate };
  return { rate: [before, { for: time(rest.lengthMs), rate: "0/s" }, { rate }] };
}

export const checksFor = (scenario: Scenario, { recoveryMs }: AddedFaults) =>
  planChecks({
    purpose: "lengthened",
    scenario,
    recoveryMs,
    deadlines: { [RECOVERS]: scenario.deployment?.recoversWithinNs },
  });

/** When the workload and the run end. `check` keeps at least the time that it had. */
export function timesOf({ world: { workload, duration } }: Scenario, { rest, endMs, recoveryMs }: AddedFaults) {
  const untilNs = workload.until + ms(rest?.lengthMs ?? 0);
  const settledNs = Math.max(untilNs, ms(endMs));
  const quietNs = duration - workload.until;
  // Final reads are postponed by the recovery, whereas `check` is retried during it.
  const afterNs = workload.final === undefined ? Math.max(quietNs, ms(recoveryMs)) : quietNs + ms(recoveryMs);
  return { untilNs, settledNs, durationNs: settledNs + afterNs };
}

export function lengthened(scenario: Scenario, added: AddedFaults): ScenarioData {
  const data = readData(scenario.source);
  const { workload, seed } = scenario.world;
  const { untilNs, durationNs } = timesOf(scenario, added);
  const recoveryNs = ms(added.recoveryMs);
  const afterNs = timeOf(Object(data.workload?.["final"]).after);
  const final = afterNs !== undefined && { final: { after: timeText(afterNs + recoveryNs) } };
  const calls = { ...restingWorkload(data.workload, workload, added), until: timeText(untilNs), ...final };
  return {
    ...data,
    seed,
    duration: timeText(durationNs),
    ...(workload.clients > 0 && { workload: { ...data.workload, ...calls } }),
    faults: [...faultsOf(data), ...added.faults],
    ...(isFields(data["expect"]) && { expect: checksFor(scenario, added).expect }),
  };
}
