/**
 * Decides which checks a run has, and their deadlines. A check is an entry of `expect`, or an invariant. It is dropped
 * or relaxed only with a reason, which a *gap* records. For example, a run whose faults come after the workload drops
 * `progress`, with the reason `clientsStop`. This file is step 1 of the following:
 *
 * 1. `planChecks` decides the checks and deadlines of every run that a search generates or derives from a scenario. Its
 *    rules are in `generated.ts` and `written.ts`. Dropping or extending a check takes a reason from the table in
 *    `explain/remarks/checks.ts`.
 * 2. After every run, `gapsOfRun` compares what the protocol declares with the checks that the run evaluated and the
 *    hooks that it called. The plan only supplies the reasons, so no declared check is missing without a gap.
 * 3. `LedgerCounter` counts the gaps of a hunt, a property or one cell of a sweep. A check that no run made becomes a
 *    remark in the verdict line, unless `isLesser` says otherwise.
 * 4. `observe/checks/untested-checks.ts` reports what a protocol no longer declares or compares: the invariants of a
 *    variant's base, and a constant `replicated`.
 * 5. After a pass, `probeChecks` (`app/probe`) records some runs again, and tries each user's invariant on damaged
 *    states.
 *
 * Each invariant has one `CheckRecord` (`protocol/invariants/check-record.ts`) with its origin and form, which
 * `derivedFrom` passes to a wrapper. The probe and the explanation call it with `callHook`, and record its reads with
 * `watchedView`.
 *
 * `campaign/long-faults` watches a seed's timers, and may add a run that outlasts one. `services/hunt/additional`
 * does the same for services: `Profiler` watches the seed's run, `chooseFaults` picks the faults, and `lengthened`
 * makes room for them.
 */
import { isMap } from "yaml";
import { implies } from "../../check/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import type { Fields, SwarmData } from "../swarm/data.ts";
import { withinMs } from "../swarm/timeline.ts";
import { drop, type CheckPlan } from "./changes.ts";
import { generatedChecks, guaranteed, walkChecks, type GeneratedShape } from "./generated.ts";
import {
  addedGuarantees,
  lengthenedChecks,
  questionChecks,
  withoutLimits,
  type Deadlines,
  type HuntRoom,
  type ScenarioChange,
} from "./written.ts";
import { declaresGuarantees } from "../../scenario/contract/guarantees.ts";

/** The runs that need checks. */
export type CheckRequest =
  | { purpose: "generated"; protocol: AnyProtocol; data: SwarmData; shape: GeneratedShape }
  | { purpose: "walk"; protocol: AnyProtocol; data: SwarmData; settles: boolean }
  | { purpose: ScenarioChange | "question"; scenario: Scenario }
  | { purpose: "addedGuarantees"; scenario: Scenario; room: HuntRoom }
  | { purpose: "lengthened"; scenario: Scenario; recoveryMs: number; deadlines: Deadlines }
  | { purpose: "faultsAfterWorkload"; expect: Fields };

/** The `expect` section for a run of this purpose, and a gap for each check that it drops or extends. */
export function planChecks(request: CheckRequest): CheckPlan {
  switch (request.purpose) {
    case "generated":
      return generatedChecks(request.protocol, request.data, request.shape);
    case "walk":
      return walkChecks(request.protocol, request.data, request.settles);
    case "addedFaults":
    case "variedSettings":
    case "longOutage":
      return withoutLimits(request.scenario, request.purpose);
    case "addedGuarantees":
      return addedGuarantees(request.scenario, request.room);
    case "lengthened":
      return lengthenedChecks(request.scenario, request.recoveryMs, request.deadlines);
    case "faultsAfterWorkload":
      return drop({ expect: request.expect, gaps: [] }, ["progress"], "clientsStop");
    case "question":
      return questionChecks(request.scenario);
  }
}

/** Removes what a plan dropped from a scenario, and keeps the rest as the user wrote it. */
export function removeDropped(document: ScenarioDocument, gaps: CheckPlan["gaps"]): void {
  const expect = document.resolve(document.yaml.get("expect", true));
  if (isMap(expect)) for (const { name } of gaps) expect.delete(name);
}

/** Passes the reasons on to the runs, and so to the ledger. */
export const withDropped = (plan: CampaignPlan, gaps: CheckPlan["gaps"]): CampaignPlan =>
  gaps.length === 0 ? plan : { ...plan, dropped: [...(plan.dropped ?? []), ...gaps] };

export const guaranteesOf = (protocol: AnyProtocol, data: SwarmData): Fields => guaranteed(protocol, data).expect;

/** Whether a run's expectation asks for more than the protocol guarantees in it. False if it guarantees nothing at all. */
export function exceedsGuarantees(protocol: AnyProtocol, data: SwarmData, name: string): boolean {
  const { expect = {} } = data;
  if (!declaresGuarantees(protocol) || !(name in expect) || name === "invariants") return false;
  const declared = guaranteesOf(protocol, data);
  if (name in declared) {
    return (name === "progress" || name === "converged") && withinMs(expect, name) < withinMs(declared, name);
  }
  return !(isLevel(name) && Object.keys(declared).some((level) => isLevel(level) && implies(level, name)));
}
