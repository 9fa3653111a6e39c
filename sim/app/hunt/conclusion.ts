/**
 * Concludes a hunt from the tally of its runs: its ledger, its verdict and its remarks. The command line and
 * `assertProperty` both end here, so neither decides a verdict. It uses none of Node's modules.
 */
import { expectationName } from "../../campaign/audit/audit.ts";
import { sizeRemarks } from "../../campaign/checks/report.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import { verdictOfLedger } from "../../campaign/tally/ledger.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { namesakeRemarks } from "../../observe/setup/namesake.ts";
import { settingsRemarks } from "../../observe/setup/settings.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ignoredActions } from "../../services/hunt/actions.ts";
import type { HuntCampaign } from "./campaign.node.ts";
import { choosesChecks, entriesOfRuns, ledgerFields, type RecordedHunt, nothingToCheck } from "./ledger.ts";
import type { Entry } from "../../campaign/tally/entries.ts";
import { skippedChecks, untestedEntries, type HuntInput } from "./omissions.ts";
import { huntRemarkFields } from "./remarks.ts";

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

/** For a journal, whose scenario is not loaded. Its ledger has only what follows from the runs' outcomes. */
export function concludeRecorded(hunt: RecordedHunt, { report, ended, remarks = [] }: FinishedSearch) {
  return conclusionOf(entriesOfRuns(hunt, report, ended === "incomplete"), report, remarks);
}

/** For a hunt whose scenario is loaded. Its ledger also has what the runs left out. */
export function conclude(input: HuntInput, searched: FinishedSearch): Conclusion {
  const { plan, scenario, isFaultFree } = input;
  const { report, ended, remarks = [] } = searched;
  const hunt = { protocol: scenario.protocolName, plan, isFaultFree };

  const ledger = [
    ...entriesOfRuns(hunt, report, ended === "incomplete"),
    ...skippedChecks(input, report),
    ...untestedEntries(input, report, remarks),
  ];
  const isEmptyPass = verdictOfLedger(ledger) === "pass" && !hasAnyCheck(hunt, scenario, report);
  if (isEmptyPass) ledger.push(nothingToCheck(report.runs));

  return conclusionOf(ledger, report, [...remarks, ...oversizeRemarks(input, searched), ...inputRemarks(input)]);
}

/** Everything but the remarks is derived from the ledger. */
function conclusionOf(ledger: readonly Entry[], report: HuntReport, remarks: readonly Remark[]) {
  const verdict = verdictOfLedger(ledger);
  return { verdict, runs: report.runs, ...ledgerFields(ledger), ...huntRemarkFields(report, verdict, remarks) };
}

function hasAnyCheck(hunt: RecordedHunt, { protocol, expect, deployment }: Scenario, report: HuntReport): boolean {
  // Services always have their test.
  if (deployment !== undefined) return true;

  const hasInvariants = (protocol.invariants ?? []).length > 0;
  const declaresWork = protocol.work !== undefined || protocol.unfinished !== undefined;
  const checks = choosesChecks(hunt) ? Object.keys(report.checked ?? {}) : expect.map(expectationName);
  return hasInvariants || declaresWork || checks.some((name) => name !== "invariants");
}

/** About the user's files, whatever the runs did. */
function inputRemarks({ plan, scenario, loaded }: HuntInput): Remark[] {
  const ofSizes = sizeRemarks(plan);
  if (loaded === undefined) return ofSizes;

  return [
    ...ofSizes,
    ...namesakeRemarks(loaded.scenario),
    ...settingsRemarks(loaded.scenario),
    ...(scenario.warnings ?? []).map((text) => remark("scenario.input", text)),
    ...ignoredActions(scenario, plan.search?.targets.actions).map((text) => remark("hunt.ignoredActions", text)),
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
