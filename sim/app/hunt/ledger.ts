/**
 * Makes the entries of a hunt's ledger (`campaign/tally/ledger.ts`), and derives the result's fields from them. Each
 * rule about what a pass needs is here, once, for the command line, the library and the browser.
 */
import { gapText, itemsOfGap } from "../../campaign/checks/report.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import type { Untested } from "../../campaign/swarm/untested.ts";
import { effectOf } from "../../campaign/checks/gap-effects.ts";
import { type CountedGap, isLesser, neverChecked } from "../../campaign/tally/gaps.ts";
import { entriesOfVerdicts, unknownEntry, type Entry } from "../../campaign/tally/entries.ts";
import { checkLabel, whyText, gapReasons, type GapReason } from "../../explain/remarks/checks.ts";
import { MIN_ATTEMPTS } from "../../observe/checks/rules/answers.ts";
import { stateHint } from "../../scenario/outcome/invariant-gaps.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { countOf } from "../../text/units.ts";
import { isLiveness } from "../../campaign/checks/generated.ts";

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
export function entriesOfRuns(hunt: RecordedHunt, report: HuntReport, isIncomplete: boolean): Entry[] {
  const { runs, checked = {}, checkGaps = [] } = report;
  const entries = entriesOfVerdicts(report, choosesChecks(hunt) ? MAX_UNKNOWN_SHARE : 0);
  if (isIncomplete) entries.push(unknownEntry("shards", runs, "some runs are missing", "Run the missing shards."));
  entries.push(...missingEvidence(hunt, report), ...undecidedLimits(hunt, report));
  entries.push(...undecidedGuarantees(hunt, report));

  for (const [name, count] of Object.entries(checked)) {
    entries.push({ dimension: "checks", name, status: "checked", reason: "", runs: count });
  }
  for (const gap of checkGaps) {
    const status = effectOf(gap) === "dropped" ? "skipped" : "relaxed";
    const items = hunt.protocol === SERVICES ? undefined : itemsOfGap(gap, report);
    const row: Untested | undefined = items && { dimension: "checks", detail: gapText(gap), items };
    const extent = { runs: gap.runs, search: gap.additional };
    entries.push({ dimension: "checks", name: checkLabel(gap), status, reason: whyText(gap), ...extent, gap, row });
  }
  return entries;
}

const NO_PROOF = "so the runs do not show that";

/** The reasons why the absence of failures would mean nothing. */
function missingEvidence({ protocol, isFaultFree, plan }: RecordedHunt, report: HuntReport): Entry[] {
  const { runs, checked, invariantGaps = [], operations, outages, unfinished, faults, outcomes } = report;
  const isServices = protocol === SERVICES;
  const entries: Entry[] = [];

  const hasNoResponse = operations !== undefined && operations.invoked > 0 && operations.answered === 0;
  if (hasNoResponse) {
    const reason = isServices
      ? `no call of \`client\` succeeded, ${NO_PROOF} the services work`
      : `no operation got a response, ${NO_PROOF} the protocol works`;
    const tooShort = isServices
      ? ""
      : " If it waits before it serves, the runs may be too short: set a longer `duration`.";
    entries.push(unknownEntry("responses", runs, reason, `Run it without faults to see why.${tooShort}`));
  }

  const unserved = report.neverCompleted?.find(([, attempts]) => attempts >= MIN_ATTEMPTS);
  if (unserved !== undefined && !hasNoResponse) {
    const [f, attempts] = unserved;
    const reason = `no \`${f}\` completed, in ${countOf(attempts, "attempt")}, ${NO_PROOF} the protocol works`;
    entries.push(unknownEntry("responses", runs, reason, "Run it without faults to see why, or try more runs."));
  }

  if (unfinished !== undefined) {
    const reason = `every run left its work unfinished, ${NO_PROOF} the protocol works`;
    entries.push({ ...unknownEntry("work", runs, reason, `In the first: ${unfinished}`), unfinished });
  }

  if (outages !== undefined && outages.caught + outages.missed + outages.unknown === 0) {
    const reason = "no run had an outage as long as monitoring.minOutage, so the alerts were not graded";
    const remedy =
      "Try more runs or a longer `duration`. If the scenario has its own `random` faults, give them a `length`.";
    entries.push(unknownEntry("outages", runs, reason, remedy));
  }

  for (const gap of invariantGaps) entries.push(unknownEntry("invariants", runs, gap, stateHint(protocol).trim()));

  if (outcomes.pass > 0 && checked !== undefined && Object.keys(checked).length === 0) {
    const remedy =
      "Check an invariant or a guarantee, or add `random: {}` to `faults` to enforce the scenario's limits on metrics.";
    entries.push(unknownEntry("checks", runs, "the runs checked no expectation", remedy));
  }

  const hadNoFault = outcomes.pass + outcomes.unknown > 0 && Object.keys(faults).every((kind) => kind === "heal");
  // Services that never answer have not started, and neither have the faults.
  if (hadNoFault && !isFaultFree && !plan.continuesSchedule && !(isServices && hasNoResponse)) {
    const remedy = isServices
      ? "Faults start only after the services and the test's `setup`, and some runs have none, so try more runs."
      : "Check that `nodes` under `random` matches nodes of this protocol, or try more runs.";
    entries.push(unknownEntry("faults", runs, "no fault affected any node", remedy));
  }
  return entries;
}

export function nothingToCheck(runs: number): Entry {
  const remedy = "Declare `promises` or `invariants` in the protocol, or check more in a scenario's `expect`.";
  return unknownEntry("checks", runs, "no invariant or guarantee was checked, so wrong replies would pass too", remedy);
}

/** With these reasons, the user's options, workload or `expect` turned the guarantee off. */
const TURNED_OFF: readonly GapReason[] = ["options", "expect", "workload", "question", "version"];

/** The safety guarantees that no run decided. Liveness needs an end of the run that a short hunt may lack. */
function undecidedGuarantees({ plan }: RecordedHunt, report: HuntReport): Entry[] {
  const isTurnedOff = (gap: CountedGap): boolean =>
    isLesser(gap) || TURNED_OFF.includes(gap.reason) || (gap.reason === "withdrawn" && plan.swarm === undefined);
  const undecided = neverChecked(report).filter(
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
function undecidedLimits({ plan }: RecordedHunt, { asWritten }: HuntReport): Entry[] {
  const remarks = asWritten?.remarks ?? [];
  const isUndecided = (name: string): boolean =>
    remarks.some(({ kind, subject }) => kind === "written.aborted" || (kind === "written.unknown" && subject === name));

  const remedy = "`splitbrain run` says why. Change the scenario so that it tests the limit, or remove the limit.";
  const names = [...new Set(plan.written?.skipped)].filter(isUndecided);
  return names.map((name) => ({ ...unknownEntry("limits", 1, `no run decided the limit on ${name}`, remedy), name }));
}

/** The fields of a hunt's result that qualify its verdict. */
export function ledgerFields(entries: readonly Entry[]) {
  const having = (dimension: Entry["dimension"], status: Entry["status"]): Entry[] =>
    entries.filter((entry) => entry.dimension === dimension && entry.status === status);
  const unlessEmpty = <Item>(items: Item[]): Item[] | undefined => (items.length > 0 ? items : undefined);
  const hasFailed = having("checks", "failed").length > 0;

  // "Not tested" lists the dimensions of the search, then the checks, and then the timers and sizes.
  const rank = ({ dimension, gap }: Entry): number => (["timers", "sizes"].includes(dimension) ? 2 : Number(!!gap));

  return {
    ledger: entries.map(({ gap: _gap, row: _row, undecided: _undecided, unfinished: _unfinished, ...entry }) => entry),
    checked: Object.fromEntries(having("checks", "checked").map(({ name, runs }) => [name, runs])),
    checkGaps: unlessEmpty(entries.flatMap(({ gap }) => gap ?? [])),
    invariantGaps: unlessEmpty(having("invariants", "unknown").map(({ reason }) => reason)),
    unfinished: hasFailed ? undefined : having("work", "unknown")[0]?.unfinished,
    withoutVerdict: entries.flatMap(({ undecided }) => undecided ?? []),
    untested: entries.toSorted((a, b) => rank(a) - rank(b)).flatMap(({ row }) => row ?? []),
    leftOut: having("limits", "skipped").map(({ name }) => name),
    notAsked: unlessEmpty(having("promises", "skipped").map(({ name, reason }) => ({ name, reason }))),
  };
}
