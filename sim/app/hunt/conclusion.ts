/**
 * Completes a hunt's ledger, and derives the verdict and the remarks from it. The command line, `assertProperty` and
 * the browser all end here, so none of them decides a verdict. It uses none of Node's modules.
 */
import { expectationName } from "../../campaign/audit/audit.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import { checkedIn, entriesIn, verdictOfLedger, type Ledger } from "../../campaign/ledger/ledger.ts";
import { undecidedRuns } from "../../campaign/ledger/verdicts.ts";
import { sizeRemarks } from "../../campaign/swarm/untested-bounds.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { namesakeRemarks } from "../../observe/setup/namesake.ts";
import { settingsRemarks } from "../../observe/setup/settings.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ignoredActions } from "../../services/hunt/actions.ts";
import type { HuntCampaign } from "./campaign.node.ts";
import { choosesChecks, entriesOfRuns, type RecordedHunt, nothingToCheck } from "./ledger.ts";
import { omissionsOfRuns, omissionsOfScenario, type HuntInput } from "./omissions.ts";
import { huntRemarkFields } from "./remarks.ts";

export interface FinishedSearch extends Pick<HuntCampaign, "report" | "ended"> {
  /** What the caller noticed besides the runs' outcomes. */
  readonly remarks?: readonly Remark[];
}

export type Conclusion = ReturnType<typeof concludeRecorded>;

/** Whether the user's invariants are worth trying on damaged states. The caller adds that probe's remarks. */
export function needsProbe({ report, ended }: FinishedSearch): boolean {
  const hasPassedRuns = report.failures.length === 0 && report.outcomes.pass > 0;
  const hasIdleInvariant = entriesIn(report.ledger, "invariants", "unknown").length > 0;
  return hasPassedRuns && !hasIdleInvariant && ended !== "interrupted";
}

/** For a journal, whose scenario is not loaded. Its ledger has only what follows from the runs' outcomes. */
export function concludeRecorded(hunt: RecordedHunt, { report, ended, remarks = [] }: FinishedSearch) {
  return conclusionOf(hunt, entriesOfRuns(hunt, report, ended === "incomplete"), report, remarks);
}

/** For a hunt whose scenario is loaded. Its ledger also has what the runs left out. */
export function conclude(input: HuntInput, searched: FinishedSearch): Conclusion {
  const { plan, scenario, isFaultFree } = input;
  const { report, ended, remarks = [] } = searched;
  const hunt = { protocol: scenario.protocolName, plan, isFaultFree };

  const ledger = [
    ...entriesOfRuns(hunt, report, ended === "incomplete"),
    ...omissionsOfScenario(input, report, remarks),
  ];
  const isEmptyPass = verdictOfLedger(ledger) === "pass" && !hasAnyCheck(hunt, scenario, report);
  if (isEmptyPass) ledger.push(nothingToCheck(report.runs));

  return conclusionOf(hunt, ledger, report, [...remarks, ...oversizeRemarks(input, searched), ...inputRemarks(input)]);
}

function conclusionOf(hunt: RecordedHunt, entries: Ledger, report: HuntReport, remarks: readonly Remark[]) {
  const ledger: Ledger = [...entries, ...omissionsOfRuns(hunt, report, entries)];
  return {
    verdict: verdictOfLedger(ledger),
    runs: report.runs,
    ledger,
    withoutVerdict: undecidedRuns(report),
    ...huntRemarkFields(ledger, report, remarks),
  };
}

function hasAnyCheck(hunt: RecordedHunt, { protocol, expect, deployment }: Scenario, report: HuntReport): boolean {
  // Services always have their test.
  if (deployment !== undefined) return true;

  const hasInvariants = (protocol.invariants ?? []).length > 0;
  const declaresWork = protocol.work !== undefined || protocol.unfinished !== undefined;
  const checks = choosesChecks(hunt) ? Object.keys(checkedIn(report.ledger)) : expect.map(expectationName);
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
