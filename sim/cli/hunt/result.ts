/** What a hunt comes to, as `hunt --json` prints it (version 1; fields are only ever added), and its exit code. */
import type { GradedOutages } from "../../campaign/jobs/graded-outages.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import { CONFIDENCE, failureRateBound } from "../../campaign/hunt/evidence.ts";
import { expectationName, type AuditedMutant } from "../../campaign/audit/audit.ts";
import type { Operations, OutcomeKind } from "../../campaign/jobs/job.ts";
import type { AssertionTotal } from "../../campaign/hunt/assertions.ts";
import { statementCoverage, type StatementCoverage } from "../../services/hunt/statements.ts";
import { actionCoverage, excusedFindings, ignoredActions, type ActionCoverage } from "../../services/hunt/actions.ts";
import { untriedFaults } from "../../services/hunt/untried.ts";
import { targetCoverage, type TargetCoverage } from "../../services/hunt/targets.ts";
import type { Acted } from "../../campaign/hunt/tally.ts";
import { rulesOf } from "../../campaign/audit/rules.ts";
import { untestedBy, type Untested } from "../../campaign/swarm/untested.ts";
import { countOf, formatTime } from "../../explain/index.ts";
import type { Shard } from "../../campaign/journal/shard.ts";
import type { Mutant } from "../../protocol.ts";
import type { NotAsked } from "../../scenario/outcome/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { transactionsOf } from "../../scenario/workload/transactions.ts";
import { TXN } from "../../world/clients/steps.ts";
import { exitCodeOf, exitCodes } from "../exit.ts";
import type { HuntCampaign } from "./campaign.ts";
import type { WrittenFailure } from "./failures.ts";
import type { MissingPart } from "./missing.ts";
import type { PlannedHunt } from "./plan.ts";
import { huntedInvariantGaps } from "../../run/own-invariants.ts";

export interface HuntResult {
  readonly version: 1;
  readonly scenario: string;
  readonly protocol: string;
  readonly mutant?: string | undefined;
  readonly verdict: VerdictKind;
  /** What it ended by. */
  readonly ended: HuntCampaign["ended"];
  readonly firstSeed: number;
  readonly runs: number;
  readonly events: number;
  readonly virtualTime: string;
  readonly virtualTimeNs: number;
  readonly outcomes: { readonly [Kind in OutcomeKind]: number };
  /** What clients asked in all runs together, and how much of it was answered: where nothing is, little can fail. */
  readonly operations?: Operations | undefined;
  /** Set if an expectation is about missed outages: how those of all runs were graded. */
  readonly outages?: GradedOutages | undefined;
  /** Set if no generated run finished its work: what the protocol's `unfinished` said about the first. */
  readonly unfinished?: string | undefined;
  /** Set if no run evaluated one of the scenario's own invariants, or had a field that it reads. */
  readonly invariantGaps?: readonly string[] | undefined;
  /** Set if runs of a scenario passed with harm that no expectation covers. */
  readonly unchecked?: HuntCampaign["report"]["unchecked"];
  readonly failures: readonly HuntFailure[];
  /** Runs that came to no verdict, by why they did not, with the first of them. */
  readonly withoutVerdict: readonly { readonly kind: OutcomeKind; readonly message: string; readonly seed: number; readonly runs: number }[];
  /** Of each kind of fault: in how many runs it struck, and how often. */
  readonly faults: { readonly [kind: string]: { readonly runs: number; readonly times: number } };
  /** In how many runs the protocol came by each of its moments. */
  readonly moments: { readonly [event: string]: number };
  /** Those of its moments that no run came by. */
  readonly momentsNeverSeen: readonly string[];
  /** In how many runs each thing that the scenario's `sometimes` names was reached, and what else the protocol marks as good or rare. */
  readonly reached: { readonly [name: string]: number };
  /** Those that no run reached, the scenario's first. They leave the verdict as it is: nothing has failed. */
  readonly neverReached: readonly string[];
  /** Set if some of those are the scenario's own. */
  readonly sometimesNeverReached?: readonly string[] | undefined;
  /** Rules and handlers of the protocol that no run called: of what is wrong in them, the campaign says nothing. */
  readonly rulesNeverReached: readonly string[];
  /** With `services`: the statements that they sent, and in how many runs each was interrupted. */
  readonly statements?: readonly StatementCoverage[] | undefined;
  /** With `services`: those that are no jobs, and in how many runs each kind of fault named each. */
  readonly services?: readonly string[] | undefined;
  readonly targets?: readonly TargetCoverage[] | undefined;
  /** The test's `actions` that were called, if any. */
  readonly actions?: readonly ActionCoverage[] | undefined;
  readonly discoveries?: HuntCampaign["report"]["discoveries"];
  /** The runs that restarted a service from a saved boot, if any. */
  readonly savedBootRuns?: number | undefined;
  /** With `services`: each named assertion in their code, with how often it held. */
  readonly assertions?: readonly AssertionTotal[] | undefined;
  /** Kinds of faults in the protocol's phases, `crash @ election.won`, and in how many runs each was met. */
  readonly phases: { readonly [fault: string]: number };
  /** With a mutant: in how many runs its mistake acted, and how often. */
  readonly acted?: Acted | undefined;
  /** What the same runs come to with each of the protocol's mutants in place, on `--audit`. */
  readonly audit?: readonly AuditedMutant[] | undefined;
  /** What each run was asked for, by name. */
  readonly expected?: readonly string[] | undefined;
  /** Set if the runs were generated: in how many of them each expectation was checked. */
  readonly checked?: { readonly [expectation: string]: number } | undefined;
  readonly violated?: HuntCampaign["report"]["violated"];
  /** What the runs did not vary or never used, by dimension. */
  readonly untested?: readonly Untested[] | undefined;
  /** Expectations of the scenario that were not asked under random faults. */
  readonly leftOut: readonly string[];
  /** What the protocol promises and these runs have no room for. */
  readonly notAsked?: readonly NotAsked[] | undefined;
  /** What looks wrong in the protocol and changes nothing, such as a field that nobody reads. */
  readonly warnings?: readonly string[] | undefined;
  /** Options that are set because the mutant changes nothing without them. */
  readonly needs?: Mutant["needs"];
  /** The same of operations that clients ask for. */
  readonly asks?: readonly string[] | undefined;
  /** Without a failure: with this confidence, at most this share of such runs fails. */
  readonly failureRate?: { readonly atMost: number; readonly confidence: number } | undefined;
  readonly interrupted?: boolean | undefined;
  /** Of a part of a campaign: which. */
  readonly shard?: string | undefined;
  /** Of a campaign in shards: what is not there, and the command that does it. The campaign is over when this is empty or not there. */
  readonly missing?: readonly MissingPart[] | undefined;
  /** All that depends on the machine. */
  readonly wallTimeMs: number;
  /** With real programs: the CPU time of all processes, without shrinking. */
  readonly cpuTimeMs?: number | undefined;
  /** A hunt of `services` has a page. */
  readonly files: { readonly journal: string; readonly page?: string };
}

type Unreported = Exclude<keyof HuntCampaign["report"]["failures"][number], "name" | "message" | "also" | "runs">;

export interface HuntFailure extends Omit<WrittenFailure, Unreported | "isReproduced"> {
  readonly seed: number;
  /** Later runs that failed at the same assertion with other messages. */
  readonly variants?: readonly { readonly seed: number; readonly message: string }[] | undefined;
  readonly reproduced: boolean;
}

const NO_OUTAGE =
  "No run had an outage as long as monitoring.minOutage, so the alerts were not graded. Try more runs or a longer `duration`. If the scenario has its own `random` faults, give them a `length`.";
const MAX_FINDINGS = 10;

const ONLY_FIXED_FAULTS =
  "no random fault affected any node, so the runs tested only the scenario's fixed faults; check `nodes` under `random`, or try more runs";

export const ONLY_EXCEPTIONS =
  "no invariant or guarantee was checked, so wrong replies pass too; declare `invariants` or `promises` in the protocol, or `expect` in a scenario";

export function huntResult({ plan, scenario, firstSeed, leftOut, notAsked, unmet: { needs, asks } }: PlannedHunt, campaign: HuntCampaign, failures: readonly WrittenFailure[], shard?: Shard): HuntResult {
  const { report } = campaign;
  const recorded = recordedResult({ scenario: scenario.name, protocol: scenario.protocolName, mutant: scenario.mutant, firstSeed, isGenerated: plan.swarm !== undefined }, campaign, failures);
  const known = Object.keys(scenario.protocol.events ?? {});
  const expected = recorded.expected ?? scenario.expect.map(expectationName);
  const isUnchecked = recorded.verdict === "pass" && scenario.deployment === undefined && (scenario.protocol.invariants ?? []).length === 0 && expected.every((name) => name === "invariants");
  const warnings = [...(isUnchecked ? [ONLY_EXCEPTIONS] : []), ...(scenario.warnings ?? []), ...(recorded.warnings ?? []), ...findingWarnings(report),
    ...ignoredActions(scenario, plan.search?.targets.actions),
    ...(recorded.verdict === "fail" ? (recorded.invariantGaps ?? []) : [])];
  return {
    ...recorded,
    momentsNeverSeen: known.filter((event) => recorded.moments[event] === undefined),
    ...reachedBy(scenario, report),
    // Of runs whose workers died nobody knows what they called.
    rulesNeverReached: report.events === 0 ? [] : rulesOf(scenario.protocol).filter((rule) => report.covered[rule] === undefined && (plan.swarm !== undefined || mayBeReached(rule, scenario))),
    ...((scenario.deployment ?? plan.swarm) === undefined && { expected: scenario.expect.map(expectationName) }),
    ...(scenario.deployment !== undefined && { moments: Object.fromEntries(Object.entries(recorded.moments).filter(([event]) => !event.startsWith("test."))) }),
    untested: scenario.deployment
      ? untriedFaults(scenario.deployment, report, plan.search)
      : untestedBy(plan, scenario.protocol, report),
    ...(scenario.deployment && {
      services: scenario.deployment.services.flatMap(({ name, isJob }) => (isJob ? [] : name)),
    }),
    leftOut,
    ...(notAsked.length > 0 && { notAsked }),
    ...(warnings.length > 0 && { warnings }),
    ...(Object.keys(needs).length > 0 && { needs }),
    ...(asks.length > 0 && { asks }),
    ...(shard !== undefined && { shard: `${shard.number}/${shard.of}` }),
  };
}

/** The most frequent first, each as the first run had it. A journal of an earlier version has only the keys. */
function findingWarnings(report: HuntCampaign["report"]): string[] {
  const excused = excusedFindings(report.covered);
  const all = Object.entries(coveredBy(report, "finding"))
    .filter(([key]) => !excused.includes(key))
    .sort(([, a], [, b]) => b - a);
  return all.slice(0, MAX_FINDINGS + 1).map(([key, runs], at) => {
    if (at === MAX_FINDINGS) return `the journal has ${countOf(all.length - at, "rarer warning")}, under \`findings\``;
    const first = report.findings?.[key];
    const seed = first === undefined ? "" : ` (${runs === 1 ? "" : "first with "}seed ${first.seed})`;
    return `in ${countOf(runs, "run")}${seed}, ${first?.text ?? key}`;
  });
}

export type HuntSubject = Pick<HuntResult, "scenario" | "protocol" | "mutant" | "firstSeed"> & { readonly isGenerated: boolean };

/** The part of the result that a journal holds, and that needs neither the scenario nor the protocol. */
export function recordedResult({ scenario, protocol, mutant, firstSeed, isGenerated }: HuntSubject, { report, ended, elapsedMs, cpuTimeMs, journal, missing }: HuntCampaign, failures: readonly WrittenFailure[]): HuntResult {
  const verdict = ended === "incomplete" && report.failures.length === 0 ? "unknown" : verdictOf(report, isGenerated || protocol === SERVICES);
  const warnings = [...(report.onlyFixedFaults === true ? [ONLY_FIXED_FAULTS] : []), ...unfinishedWarning(report)];
  const invariantGaps = huntedInvariantGaps(report.covered);
  const actions = actionCoverage(report.covered);
  return {
    version: 1,
    scenario,
    protocol,
    ...(mutant !== undefined && { mutant }),
    verdict,
    ended,
    firstSeed,
    runs: report.runs,
    events: report.events,
    virtualTime: formatTime(report.virtualNs),
    virtualTimeNs: report.virtualNs,
    outcomes: report.outcomes,
    ...(report.operations !== undefined && { operations: report.operations }),
    ...(report.outages !== undefined && { outages: report.outages }),
    ...(report.unfinished !== undefined && failures.length === 0 && { unfinished: report.unfinished }),
    ...(report.unchecked !== undefined && verdict === "pass" && { unchecked: report.unchecked }),
    ...(invariantGaps.length > 0 && { invariantGaps }),
    failures: failures.map(failureJson),
    withoutVerdict: report.withoutVerdict.map(({ kind, message, seed, runs }) => ({ kind, message, seed, runs })),
    faults: report.faults,
    moments: coveredBy(report, "emit"),
    momentsNeverSeen: [],
    reached: { ...coveredBy(report, "sometimes"), ...coveredBy(report, "reached") },
    neverReached: [],
    rulesNeverReached: [],
    phases: coveredBy(report, "fault"),
    ...(protocol === SERVICES && { statements: statementCoverage(report.covered) }),
    ...(protocol === SERVICES && { targets: targetCoverage(report.covered), discoveries: report.discoveries, violated: report.violated }),
    ...(report.assertions !== undefined && { assertions: report.assertions }),
    ...(report.savedBootRuns !== undefined && { savedBootRuns: report.savedBootRuns }),
    ...(report.acted !== undefined && { acted: report.acted }),
    ...(actions.length > 0 && { actions }),
    ...((isGenerated || protocol === SERVICES) && generatedChecks(report)),
    leftOut: [],
    ...(warnings.length > 0 && failures.length === 0 && { warnings }),
    ...(failures.length === 0 && report.outcomes.pass > 0 && isTested(report) && { failureRate: { atMost: failureRateBound(report.outcomes.pass), confidence: CONFIDENCE } }),
    ...(ended === "interrupted" && { interrupted: true }),
    ...(missing !== undefined && missing.length > 0 && { missing }),
    wallTimeMs: Math.round(elapsedMs * 10) / 10,
    ...(cpuTimeMs !== undefined && { cpuTimeMs }),
    files: { journal },
  };
}

function generatedChecks(report: HuntCampaign["report"]): Pick<HuntResult, "expected" | "checked"> {
  const checked = coveredBy(report, "checked");
  return { expected: Object.keys(checked), checked };
}

/** Who asks for transactions asks for nothing else, and who does not, for none: that is no matter of luck. */
function mayBeReached(rule: string, { protocol, world }: Scenario): boolean {
  if (!rule.startsWith("request ") || transactionsOf(protocol).length === 0) return true;
  return (rule === `request ${TXN}`) === (world.workload.transactions !== undefined);
}

/** In how many runs each thing of a kind was come by, by what coverage calls it. */
function coveredBy({ covered }: HuntCampaign["report"], kind: string): { [name: string]: number } {
  return Object.fromEntries(Object.entries(covered).flatMap(([what, runs]) => (what.startsWith(`${kind} `) ? [[what.slice(kind.length + 1), runs]] : [])));
}

function reachedBy({ sometimes = [], protocol }: Scenario, report: HuntCampaign["report"]): Pick<HuntResult, "reached" | "neverReached" | "sometimesNeverReached"> {
  const known = { ...coveredBy(report, "sometimes"), ...coveredBy(report, "reached") };
  const wanted = [...new Set([...sometimes.map(({ name }) => name), ...Object.keys(protocol.sometimes ?? {}), ...Object.keys(known)])];
  const reached = Object.fromEntries(wanted.flatMap((name) => (known[name] === undefined ? [] : [[name, known[name]]])));
  const neverReached = report.runs === 0 ? [] : wanted.filter((name) => known[name] === undefined);
  const own = neverReached.filter((name) => sometimes.some((one) => one.name === name));
  return { reached, neverReached, ...(own.length > 0 && { sometimesNeverReached: own }) };
}

export function failureJson({ job, name, message, also, runs, scenario, faults, operations, trace, history, isReproduced, options, beyondGuarantees, recordedOnly, unconfirmed, details, shrinkingStopped, lostChanges, faultFree, shrinkingAttempts, debugOn, hangs, original, variants }: WrittenFailure): HuntFailure {
  const others = { ...(original && { original }), ...(variants && { variants: variants.map((one) => ({ seed: one.seed, message: one.message })) }) };
  const causes = { ...(lostChanges && { lostChanges }), ...(faultFree && { faultFree }), ...(shrinkingAttempts && { shrinkingAttempts }) };
  return { seed: job.seed, name, message, ...others, ...causes, also, runs, scenario, faults, operations, trace, history, ...(options !== undefined && { options }), ...(beyondGuarantees && { beyondGuarantees }), ...(details && { details }), ...(debugOn && { debugOn }), ...(hangs && { hangs }), reproduced: isReproduced, ...(shrinkingStopped && { shrinkingStopped }), ...(recordedOnly && { recordedOnly }), ...(unconfirmed && { unconfirmed }) };
}

/** Some generated runs complete no operation, or exhaust the checker's budget. This share of them is tolerated. */
const MAX_UNKNOWN_SHARE = 0.05;

/** One failure fails it; where there is none, one run without a verdict leaves it open, as no run at all does. */
function verdictOf(report: HuntCampaign["report"], isGenerated: boolean): VerdictKind {
  const { failures, outcomes, runs } = report;
  if (failures.length > 0) return "fail";
  const tolerated = isGenerated && outcomes.unknown <= MAX_UNKNOWN_SHARE * runs ? outcomes.unknown : 0;
  return outcomes.pass + tolerated === runs && runs > 0 && isTested(report) ? "pass" : "unknown";
}

/** A correct protocol can leave work undone under faults, but hardly in this share of its runs. */
const SUSPICIOUS_UNFINISHED = 0.25;

function unfinishedWarning({ partlyUnfinished: some, runs }: HuntCampaign["report"]): string[] {
  if (some === undefined || some.runs <= SUSPICIOUS_UNFINISHED * runs) return [];
  return [`${some.runs} of ${countOf(runs, "run")} left work unfinished. In the first: ${some.first}`];
}

const isTested = (report: HuntCampaign["report"]): boolean =>
  whyUntested({ ...report, invariantGaps: huntedInvariantGaps(report.covered) }).length === 0;

/** Why the absence of failures means nothing; empty if the runs did test the protocol. */
export function whyUntested({ operations, outages, unfinished, faults, outcomes, protocol, invariantGaps = [] }: Pick<HuntResult, "invariantGaps" | "operations" | "outages" | "unfinished" | "faults" | "outcomes"> & { readonly protocol?: string }): string[] {
  const isUnanswered = operations !== undefined && operations.invoked > 0 && operations.answered === 0;
  const isFaultFree = outcomes.pass + outcomes.unknown > 0 && Object.keys(faults).every((kind) => kind === "heal");
  const ifFaultFree =
    protocol === SERVICES
      ? "Faults start only after the services and the test's `setup`."
      : "Check that `nodes` under `random` matches nodes of this protocol, or try more runs.";
  return [
    ...(isUnanswered ? [protocol === SERVICES ? "No call of `client` succeeded, so the runs do not show that the services work." : "No operation got a response, so the runs do not show that the protocol works."] : []),
    ...(unfinished === undefined ? [] : [`Every run left its work unfinished, so the runs do not show that the protocol works. In the first: ${unfinished}`]),
    ...(outages !== undefined && outages.caught + outages.missed + outages.unknown === 0 ? [NO_OUTAGE] : []),
    ...invariantGaps.map((gap) => `In these runs, ${gap}.`),
    ...(isFaultFree && !(isUnanswered && protocol === SERVICES) ? [`No fault affected any node. ${ifFaultFree}`] : []),
  ];
}

export function huntExitCode({ verdict, ended, outcomes }: HuntResult): number {
  if (ended === "interrupted") return exitCodes.interrupted;
  if (verdict !== "fail" && outcomes.error > 0) return exitCodes.internal;
  return exitCodeOf(verdict);
}
