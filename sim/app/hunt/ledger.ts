/**
 * Completes the ledger of a hunt's runs (`campaign/ledger/ledger.ts`) with the rules about what a pass needs. For
 * example, if no fault affected any node, it adds an `unknown` entry for the dimension `faults`. Each rule is here
 * once, for the command line, the library and the browser.
 */
import { isLiveness } from "../../campaign/checks/generated.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { isLesser, isListed, isNotable, neverChecked } from "../../campaign/ledger/gaps.ts";
import { unknownEntry, type CountedGap, type LedgerEntry } from "../../campaign/ledger/ledger.ts";
import { entriesOfVerdicts } from "../../campaign/ledger/verdicts.ts";
import { whyText, gapReasons, type GapReason } from "../../explain/remarks/checks.ts";
import { MIN_ATTEMPTS } from "../../observe/checks/rules/answers.ts";
import { stateHint } from "../../scenario/outcome/invariant-gaps.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { countOf } from "../../text/units.ts";

/** What a journal knows of its hunt, without loading the scenario or the protocol. */
export interface RecordedHunt {
  readonly protocol: string;
  readonly plan: Pick<CampaignPlan, "swarm" | "written" | "continuesSchedule">;
  /** The user asked for runs without faults. */
  readonly isFaultFree?: boolean | undefined;
}

/** Some generated runs give a check nothing to examine, or exhaust its budget. This share of them is tolerated. */
const MAX_UNKNOWN_SHARE = 0.05;

/** Whether the hunt chooses the checks, in place of a scenario's `expect`. */
export const choosesChecks = ({ plan, protocol }: RecordedHunt): boolean =>
  plan.swarm !== undefined || protocol === SERVICES;

/** The entries that follow from the runs' outcomes. */
export function entriesOfRuns(hunt: RecordedHunt, report: HuntReport, isIncomplete: boolean): LedgerEntry[] {
  const missingShards = unknownEntry("shards", report.runs, "some runs are missing", "Run the missing shards.");
  return [
    ...entriesOfVerdicts(report, choosesChecks(hunt) ? MAX_UNKNOWN_SHARE : 0),
    ...(isIncomplete ? [missingShards] : []),
    ...missingResponses(hunt, report),
    ...report.ledger.map((entry) => withItems(withRemedy(entry, hunt), hunt, report)),
    ...missingFaults(hunt, report),
    ...undecidedLimits(hunt, report),
    ...undecidedGuarantees(hunt, report),
  ];
}

const NO_PROOF = "so the runs do not show that";

/** Says what to change if one of the runs' own entries makes the hunt unknown. */
function withRemedy(entry: LedgerEntry, { protocol }: RecordedHunt): LedgerEntry {
  if (entry.status !== "unknown") return entry;
  if (entry.dimension === "invariants") return { ...entry, remedy: stateHint(protocol).trim() };

  if (entry.dimension === "work") {
    const reason = `every run left its work unfinished, ${NO_PROOF} the protocol works`;
    return { ...entry, reason, remedy: `In the first: ${entry.reason}` };
  }

  const remedy =
    "Check an invariant or a guarantee, or add `random: {}` to `faults` to enforce the scenario's limits on metrics.";
  return { ...entry, remedy };
}

/** Marks the gaps that "Not tested" lists. For services, those are the checks that additional runs relaxed. */
function withItems(entry: LedgerEntry, { protocol }: RecordedHunt, { covered }: HuntReport): LedgerEntry {
  const { gap, name, search } = entry;
  if (gap === undefined || !isListed(gap)) return entry;

  if (protocol === SERVICES) return search === undefined ? entry : { ...entry, items: [name] };
  return { ...entry, items: isNotable(gap, covered) ? [name] : [] };
}

const hasNoResponse = ({ operations }: HuntReport): boolean =>
  operations !== undefined && operations.invoked > 0 && operations.answered === 0;

/** A pass needs a response to each kind of operation that the clients tried often. */
function missingResponses({ protocol }: RecordedHunt, report: HuntReport): LedgerEntry[] {
  const { runs, neverCompleted = [] } = report;

  if (hasNoResponse(report)) {
    const isServices = protocol === SERVICES;
    const reason = isServices
      ? `no call of \`client\` succeeded, ${NO_PROOF} the services work`
      : `no operation got a response, ${NO_PROOF} the protocol works`;
    const tooShort = isServices
      ? ""
      : " If it waits before it serves, the runs may be too short: set a longer `duration`.";
    return [unknownEntry("responses", runs, reason, `Run it without faults to see why.${tooShort}`)];
  }

  const unserved = neverCompleted.find(([, attempts]) => attempts >= MIN_ATTEMPTS);
  if (unserved === undefined) return [];

  const [f, attempts] = unserved;
  const reason = `no \`${f}\` completed, in ${countOf(attempts, "attempt")}, ${NO_PROOF} the protocol works`;
  return [unknownEntry("responses", runs, reason, "Run it without faults to see why, or try more runs.")];
}

/** A pass needs a fault that affected a node, and an outage if the scenario grades its alerts. */
function missingFaults({ protocol, isFaultFree, plan }: RecordedHunt, report: HuntReport): LedgerEntry[] {
  const { runs, outages, faults, outcomes } = report;
  const isServices = protocol === SERVICES;
  const entries: LedgerEntry[] = [];

  if (outages !== undefined && outages.caught + outages.missed + outages.unknown === 0) {
    const reason = "no run had an outage as long as monitoring.minOutage, so the alerts were not graded";
    const remedy =
      "Try more runs or a longer `duration`. If the scenario has its own `random` faults, give them a `length`.";
    entries.push(unknownEntry("outages", runs, reason, remedy));
  }

  const hadNoFault = outcomes.pass + outcomes.unknown > 0 && Object.keys(faults).every((kind) => kind === "heal");
  // Services that never answer have not started, and neither have the faults.
  if (hadNoFault && !isFaultFree && !plan.continuesSchedule && !(isServices && hasNoResponse(report))) {
    const remedy = isServices
      ? "Faults start only after the services and the test's `setup`, and some runs have none, so try more runs."
      : "Check that `nodes` under `random` matches nodes of this protocol, or try more runs.";
    entries.push(unknownEntry("faults", runs, "no fault affected any node", remedy));
  }
  return entries;
}

export function nothingToCheck(runs: number): LedgerEntry {
  const remedy = "Declare `promises` or `invariants` in the protocol, or check more in a scenario's `expect`.";
  return unknownEntry("checks", runs, "no invariant or guarantee was checked, so wrong replies would pass too", remedy);
}

/** With these reasons, the user's options, workload or `expect` turned the guarantee off. */
const TURNED_OFF: readonly GapReason[] = ["options", "expect", "workload", "question", "version"];

/** The safety guarantees that no run decided. Liveness needs an end of the run that a short hunt may lack. */
function undecidedGuarantees({ plan }: RecordedHunt, report: HuntReport): LedgerEntry[] {
  const isTurnedOff = (gap: CountedGap): boolean =>
    isLesser(gap) || TURNED_OFF.includes(gap.reason) || (gap.reason === "withdrawn" && plan.swarm === undefined);
  const undecided = neverChecked(report.ledger).filter(
    (gap) => !gap.isInvariant && !isLiveness(gap.name) && !isTurnedOff(gap),
  );

  return undecided.map((gap) => {
    const reason = `no run decided \`${gap.name}\`, because ${whyText(gap)}`;
    return {
      ...unknownEntry("guarantees", report.runs, reason, `To check it, ${gapReasons[gap.reason].remedy}.`),
      name: gap.name,
    };
  });
}

/** Runs under random faults skip most limits on metrics, so only the run of the scenario as written can decide them. */
function undecidedLimits({ plan }: RecordedHunt, { asWritten }: HuntReport): LedgerEntry[] {
  const remarks = asWritten?.remarks ?? [];
  const isUndecided = (name: string): boolean =>
    remarks.some(({ kind, subject }) => kind === "written.aborted" || (kind === "written.unknown" && subject === name));

  const remedy = "`splitbrain run` says why. Change the scenario so that it tests the limit, or remove the limit.";
  const names = [...new Set(plan.written?.skipped)].filter(isUndecided);
  return names.map((name) => ({ ...unknownEntry("limits", 1, `no run decided the limit on ${name}`, remedy), name }));
}
