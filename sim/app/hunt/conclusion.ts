/**
 * Concludes a hunt from the tally of its runs: its ledger, its verdict and its remarks. The command line and
 * `assertProperty` both end here, so neither decides a verdict. It uses none of Node's modules.
 */
import { expectationName } from "../../campaign/audit/audit.ts";
import { sizeRemarks } from "../../campaign/checks/report.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import { omissionsOf } from "../../campaign/search/scheduler.ts";
import { untestedBy, type Untested } from "../../campaign/swarm/untested.ts";
import { verdictOfLedger } from "../../campaign/tally/ledger.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { namesakeRemarks } from "../../observe/setup/namesake.ts";
import { settingsRemarks } from "../../observe/setup/settings.ts";
import { ignoredActions } from "../../services/hunt/actions.ts";
import { unreachedTimers, untriedFaults } from "../../services/hunt/untried.ts";
import type { HuntCampaign } from "./campaign.node.ts";
import { choosesChecks, entriesOfRuns, ledgerFields, type RecordedHunt, nothingToCheck } from "./ledger.ts";
import type { Entry } from "../../campaign/tally/entries.ts";
import { huntRemarkFields } from "./remarks.ts";
import type { PlannedHunt } from "./scenario-plan.ts";

export interface HuntInput extends Pick<PlannedHunt, "plan" | "scenario" | "registry" | "leftOut" | "notAsked"> {
  /** Absent if the hunt has no scenario file or module. */
  readonly loaded?: PlannedHunt["loaded"];
  readonly isFaultFree?: boolean;
  /** The searches that the caller's options rule out, with the reason. */
  readonly omission?: string | undefined;
}

export interface FinishedSearch extends Pick<HuntCampaign, "report" | "ended"> {
  /** What the caller noticed besides the runs' outcomes. */
  readonly remarks?: readonly Remark[];
}

export type Conclusion = ReturnType<typeof concludeRecorded>;

/** Whether the user's invariants are worth trying on damaged states. The caller adds that probe's remarks. */
export function needsProbe({ report, ended }: FinishedSearch): boolean {
  const hasPassedRuns = report.failures.length === 0 && report.outcomes.pass > 0;
  return hasPassedRuns && report.invariantGaps === undefined && ended !== "interrupted";
}

/** The verdict, the ledger and the remarks. `more` has the entries that the outcomes alone do not give. */
export function concludeRecorded(hunt: RecordedHunt, searched: FinishedSearch, more: readonly Entry[] = []) {
  const { report, ended, remarks = [] } = searched;
  const entries = [...entriesOfRuns(hunt, report, ended === "incomplete"), ...more];
  const verdict = verdictOfLedger(entries);
  return { verdict, runs: report.runs, ...ledgerFields(entries), ...huntRemarkFields(report, verdict, remarks) };
}

/** The same for a hunt whose scenario is loaded, which also shows what the runs left out. */
export function conclude(input: HuntInput, searched: FinishedSearch): Conclusion {
  const { plan, scenario, loaded, isFaultFree } = input;
  const { report, remarks: noticed = [] } = searched;
  const hunt = { protocol: scenario.protocolName, plan, isFaultFree };
  const entries = entriesOfPlan(input, report, noticed);

  const checks = choosesChecks(hunt) ? Object.keys(report.checked ?? {}) : scenario.expect.map(expectationName);
  const { invariants, work, unfinished } = scenario.protocol;
  const checksWork = (work ?? unfinished) !== undefined;
  const hasChecks = invariants?.length || checksWork || checks.some((name) => name !== "invariants");
  const hasPassed = concludeRecorded(hunt, searched).verdict === "pass";
  const isUnchecked = hasPassed && !hasChecks && scenario.deployment === undefined;
  if (isUnchecked) entries.push(nothingToCheck(report.runs));

  const remarks = [
    ...noticed,
    ...oversizeRemarks(input, searched),
    ...sizeRemarks(plan),
    ...(loaded ? [...namesakeRemarks(loaded.scenario), ...settingsRemarks(loaded.scenario)] : []),
    ...(loaded ? (scenario.warnings ?? []).map((text) => remark("scenario.input", text)) : []),
    ...ignoredActions(scenario, plan.search?.targets.actions).map((text) => remark("hunt.ignoredActions", text)),
  ];
  return concludeRecorded(hunt, { ...searched, remarks }, entries);
}

/** The checks and searches that the plan leaves out, and the dimensions that no run varied. */
function entriesOfPlan(input: HuntInput, report: HuntReport, probed: readonly Remark[]): Entry[] {
  const { plan, scenario, registry, leftOut, notAsked, omission } = input;
  const { protocol, deployment } = scenario;
  const skipped = (dimension: Entry["dimension"], name: string, reason: string, row?: Untested): Entry => {
    return { dimension, name, status: "skipped", reason, runs: report.runs, row };
  };

  const omissions = omissionsOf({ plan, protocols: registry }, report);
  const withoutTurn = omissions.flatMap(({ title, reason }) => (reason === undefined ? title : []));
  const untried = omission === undefined ? withoutTurn : [...withoutTurn, omission];
  const rows = deployment
    ? [...untriedFaults(deployment, report, plan.search), ...unreachedTimers(plan, report)]
    : untestedBy(plan, protocol, report, probed, untried);

  return [
    ...leftOut.map((name) => skipped("limits", name, "limits on metrics apply only to the scenario's own faults")),
    ...notAsked.map(({ name, reason }) => skipped("promises", name, reason)),
    ...rows.map((row) => skipped(row.dimension, "", row.detail, row)),
    ...omissions.flatMap(({ title, reason }) => {
      if (reason === undefined) return [];

      const detail = `${title}, because ${reason}`;
      return skipped("searches", title, reason, { dimension: "searches", detail, items: [detail] });
    }),
  ];
}

/** Runs with fewer operations take well under a second, so their size is not why none finished. */
const MANY_OPERATIONS = 2_000;

function oversizeRemarks({ plan, scenario: { world } }: HuntInput, { report, ended }: FinishedSearch): Remark[] {
  const { rate, from, until } = world.workload;
  if (ended !== "time" || report.runs > 0 || plan.swarm !== undefined || typeof rate !== "number") return [];

  const operations = Math.round((rate * (until - from)) / 1e9);
  return operations < MANY_OPERATIONS
    ? []
    : [remark("hunt.size", "", { operations, rate, durationNs: world.duration })];
}
