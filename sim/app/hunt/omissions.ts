/**
 * The entries of a hunt's ledger about what it left out: the checks that its plan removed, the inputs that no run had,
 * and the code that no run reached. For example:
 *
 *     { dimension: "operations", name: "", status: "skipped", reason: "never invoked: cas", items: ["cas"] }
 */
import { rulesOf } from "../../campaign/audit/rules.ts";
import { coveredKey, runsWith, type CodePath } from "../../campaign/coverage/covered.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import {
  checkedIn,
  skippedChecksIn,
  untested,
  type Dimension,
  type Ledger,
  type LedgerEntry,
  type Untested,
} from "../../campaign/ledger/ledger.ts";
import { omissionsOf } from "../../campaign/search/scheduler.ts";
import { untestedBy } from "../../campaign/swarm/untested.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { transactionsOf } from "../../scenario/workload/transactions.ts";
import { uninterruptedStatements } from "../../services/hunt/statements.ts";
import { unreachedTimers, untriedFaults } from "../../services/hunt/untried.ts";
import { TXN } from "../../world/clients/steps.ts";
import { choosesChecks, type RecordedHunt } from "./ledger.ts";
import type { PlannedHunt } from "./scenario-plan.ts";

export interface HuntInput extends Pick<PlannedHunt, "plan" | "scenario" | "registry"> {
  /** What the hunt of a written scenario leaves out of its checks. */
  readonly leftOut?: PlannedHunt["leftOut"];
  readonly notAsked?: PlannedHunt["notAsked"];
  /** Absent if the hunt has no scenario file or module. */
  readonly loaded?: PlannedHunt["loaded"];
  readonly isFaultFree?: boolean;
  /** Whether the user wrote the protocol. Default: it comes from a module. */
  readonly isOwnProtocol?: boolean;
  /** True: the runs did not record which rules they called. */
  readonly skipsRules?: boolean;
  /** The searches that the caller's options rule out, with the reason. */
  readonly omission?: string | undefined;
}

const skippedInAllRuns = ({ runs }: HuntReport, omissions: readonly (Untested & { name?: string })[]): LedgerEntry[] =>
  omissions.map(({ dimension, name = "", reason, items }) => ({
    dimension,
    name,
    status: "skipped",
    reason,
    runs,
    items,
  }));

/** The omissions that only the loaded scenario shows. `remarks` has those of the probe. */
export function omissionsOfScenario(input: HuntInput, report: HuntReport, remarks: readonly Remark[]): LedgerEntry[] {
  const { plan, scenario, registry, omission, leftOut = [], notAsked = [] } = input;
  const { deployment, protocol } = scenario;
  const { isOwnProtocol = plan.module !== undefined && deployment === undefined } = input;
  const because = (dimension: Dimension, name: string, reason: string) => ({ dimension, name, reason });

  // A search either had no turn in a hunt this short, or cannot run for a reason.
  const withoutTurn: string[] = [];
  const ruledOut: Untested[] = [];
  for (const { title, reason } of omissionsOf({ plan, protocols: registry }, report)) {
    if (reason === undefined) withoutTurn.push(title);
    else ruledOut.push({ ...because("searches", title, reason), items: [`${title}, because ${reason}`] });
  }
  if (omission !== undefined) withoutTurn.push(omission);

  const unusedInputs = deployment
    ? [...untriedFaults(deployment, report, plan.search), ...unreachedTimers(plan, report)]
    : untestedBy({ plan, protocol, isOwnProtocol }, report, remarks, withoutTurn);
  return skippedInAllRuns(report, [
    ...leftOut.map((name) => because("limits", name, "limits on metrics apply only to the scenario's own faults")),
    ...notAsked.map(({ name, reason }) => because("promises", name, reason)),
    ...unusedInputs,
    ...ruledOut,
    ...unreachedConditions(scenario, report, isOwnProtocol),
    ...unreachedCode(input, report),
  ]);
}

/** The omissions that a journal shows too. `ledger` has all other entries. */
export function omissionsOfRuns(hunt: RecordedHunt, report: HuntReport, ledger: Ledger): LedgerEntry[] {
  const omissions =
    hunt.protocol === SERVICES
      ? untested("statements", "never interrupted: ", uninterruptedStatements(report.covered))
      : untested("undeclared guarantees", "none for ", undeclaredGuarantees(hunt, report, ledger));
  return skippedInAllRuns(report, omissions);
}

/** Which of "consistency" and "progress" a protocol with clients lacks a guarantee for. No generated run checks it. */
function undeclaredGuarantees(hunt: RecordedHunt, { operations }: HuntReport, ledger: Ledger): string[] {
  if (!choosesChecks(hunt) || !operations?.invoked || operations.bareUpdates !== undefined) return [];

  const declared = [...Object.keys(checkedIn(ledger)), ...skippedChecksIn(ledger)];
  const hasSafety = declared.some((name) => !["invariants", "progress", "converged"].includes(name));
  return [...(hasSafety ? [] : ["consistency"]), ...(declared.includes("progress") ? [] : ["progress"])];
}

/** The `sometimes` conditions that no run reached: the user's own, and the rare ones that a bundled protocol marks. */
function unreachedConditions(scenario: Scenario, { runs, covered }: HuntReport, isOwnProtocol: boolean): Untested[] {
  if (runs === 0) return [];

  const ofScenario = (scenario.sometimes ?? []).map(({ name }) => name);
  const unreached = [...new Set([...ofScenario, ...Object.keys(scenario.protocol.sometimes ?? {})])].filter(
    (name) => runsWith(covered, { kind: "sometimes", name }) + runsWith(covered, { kind: "reached", name }) === 0,
  );
  const usersOwn = unreached.filter((name) => isOwnProtocol || ofScenario.includes(name));
  const rare = unreached.filter((name) => !usersOwn.includes(name));
  return [
    ...untested("conditions", "never reached: ", usersOwn),
    ...untested("rare conditions", "never reached: ", rare),
  ];
}

/** The protocol's rules and handlers that no run called. If every worker died, the calls are not known. */
function unreachedCode({ plan, scenario, skipsRules }: HuntInput, { events, covered }: HuntReport): Untested[] {
  if (skipsRules || events === 0) return [];

  const paths = rulesOf(scenario.protocol)
    .filter((path) => runsWith(covered, path) === 0)
    .filter((path) => plan.swarm !== undefined || mayBeReached(path, scenario));
  return untested("code paths", "never ran: ", paths.map(coveredKey));
}

/** A workload has either only transactions or none, so no seed can reach the handlers of the other kind. */
function mayBeReached({ kind, name }: CodePath, { protocol, world }: Scenario): boolean {
  if (kind !== "request" || transactionsOf(protocol).length === 0) return true;
  return (name === TXN) === (world.workload.transactions !== undefined);
}
