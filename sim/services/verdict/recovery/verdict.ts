/**
 * The expectation `recovers`: whether calls succeeded again after the last fault, and if not, what is stuck. It
 * fails if the overtime gave up, if the first success came too late, or if a required restart failed. A failure
 * names the fault that probably began the outage, and a suspect: the service that seems to be stuck.
 *
 * The overtime prolongs a run with further calls, and gives up if they still fail after its limit (`withinNs`). An
 * attempt is one call, and `waits.stalled` are those since the last success. A link is the traffic from one machine to
 * another. `serviceOf` is undefined for a machine of the test. The entry point is `judgeRecovery`.
 */
import { countOf, formatDuration, formatInstant, listOf } from "../../../explain/index.ts";
import { faultNoun } from "../../../explain/links.ts";
import type { Judgement } from "../../../run/observer.ts";
import type { ExpectationResult, FaultResult } from "../../../result/result.ts";
import { RECOVERS } from "../../../scenario/services/config.ts";
import { stays } from "../../../world/faults/index.ts";
import { doubtOf, doubtText } from "../doubts.ts";
import { summaryOf } from "../error-summary.ts";
import { serviceName, type ServicesFacts } from "../facts.ts";
import { exitText, failedRestartText } from "../findings.ts";
import { isSuite } from "../test-commands.ts";
import { commonestError } from "../test.ts";
import type { Link } from "../traffic.ts";
import { WAIT, type Attempt } from "../waits.ts";
import type { RecoveryOvertime } from "./overtime.ts";

type RecoveryFacts = { readonly run: ServicesFacts; readonly overtime: RecoveryOvertime };

interface Suspect {
  readonly service: string;
  readonly evidence: string;
}

/** The symptom if nothing is visibly stuck. The calls may then fail on data that the fault has damaged. */
export const WRONG_REPLIES = "wrong replies";

/** The symptom if an instance could not start again. */
export const NO_RESTART = "restart";

const endOf = ({ fromNs, untilNs }: FaultResult): number => untilNs ?? fromNs;

function faultText({ fault, action, nodes, fromNs, isCutLink }: FaultResult): string {
  if (action !== undefined) return `the action ${action} for ${listOf(nodes)} at ${formatInstant(fromNs)}`;
  return `the ${faultNoun(fault, isCutLink)}${nodes.length === 0 ? "" : ` of ${listOf(nodes)}`} at ${formatInstant(fromNs)}`;
}

/** The exit of an instance that has stayed down since a fault. */
function lastingExit(run: ServicesFacts): ServicesFacts["exits"][number] | undefined {
  const exits = run.downAt(Infinity).flatMap(({ exit }) => (exit && exit.atNs >= run.calls.firstFaultNs ? exit : []));
  return run.failedRestarts[0] ?? exits[0];
}

/** A service whose requests for the failing calls still get an error from a database or a broker. */
function refusedService(facts: RecoveryFacts): Suspect | undefined {
  const { requests, serviceOf, traffic } = facts.run;
  const fromNs = traffic.waits.stalled.at(-WAIT.calls)?.fromNs ?? Infinity;
  const called = serviceOf(lastCall(facts)?.to ?? "");
  // The services' statements during the last few failing calls. Each belongs to a call (`operation` is otherwise
  // negative), or comes from the service that the test called last.
  const late = requests.filter(({ from, operation, sentNs, statements }) => {
    if (sentNs < fromNs || statements.length === 0 || !serviceOf(from)) return false;
    return operation >= 0 || serviceOf(from) === called;
  });
  const errors = late.filter(({ error }) => error !== undefined);
  const [first] = errors;
  if (first?.error === undefined || errors.length < WAIT.calls) return undefined;

  const error = summaryOf({ message: first.error, stack: "" });
  const evidence = `: its \`${first.statements[0]}\` on ${first.to} fails with \`${error}\``;
  return { service: serviceName(facts.run, first.from), evidence };
}

/**
 * Whether a silent link is harmless. That is so if its sender is a worker that still polls on some link, and the fault
 * hit neither end. Such a worker has no work to pass on while the calls fail.
 */
function isIdleWorker({ from, to }: Link, fault: FaultResult, { run, overtime }: RecoveryFacts): boolean {
  const lateNs = run.calls.lastFaultEndNs + overtime.withinNs / 2;
  const isPolling = overtime.links.some((link) => link.from === from && link.lastNs > lateNs);
  return isPolling && run.traffic.isOnlyClient(from) && !fault.nodes.includes(from) && !fault.nodes.includes(to);
}

/**
 * The service that seems to be stuck. The first of these that exists is taken:
 *
 * 1. one with an instance that exited and stayed down;
 * 2. one whose statements keep failing;
 * 3. one that has stopped using a dependency, preferably one that the fault hit;
 * 4. the one that the test called last, for which there is no evidence.
 */
function suspectOf(facts: RecoveryFacts, fault: FaultResult, first: Attempt): Suspect {
  const { run } = facts;
  const { links } = facts.overtime;
  const serviceOf = (node: string): string | undefined => run.serviceOf(node)?.name;
  const exit = lastingExit(run);
  if (exit !== undefined) {
    const refuser = run.serviceOf(exit.node)?.restart === false ? run.traffic.refuserBefore(exit) : undefined;
    const reason = refuser
      ? `. ${refuser} had just refused or reset its connection, and ${exit.node} has \`restart: no\``
      : "";
    return { service: serviceOf(exit.node) ?? "", evidence: `: ${exit.node} ${exitText(exit)}${reason}` };
  }

  const refused = refusedService(facts);
  if (refused !== undefined) return refused;

  const lastUseOf = ({ from, to }: Link): number =>
    Math.max(
      ...links
        .filter((other) => other.from === from && serviceOf(other.to) === serviceOf(to))
        .map((other) => other.lastNs),
    );
  const silentFromNs = Math.max(endOf(fault), first.fromNs) + facts.overtime.withinNs / 2;
  const abandoned = links.filter((candidate) => {
    if (run.serviceOf(candidate.from)?.isJob !== false || isIdleWorker(candidate, fault, facts)) return false;
    return candidate.openedNs < endOf(fault) && lastUseOf(candidate) <= silentFromNs;
  });
  const link =
    abandoned.find(({ to }) => fault.nodes.includes(to)) ??
    abandoned.find(({ from }) => fault.nodes.includes(from)) ??
    abandoned[0];
  if (link !== undefined) {
    const evidence = `: ${link.from} has sent nothing to ${serviceOf(link.to) ?? link.to} since ${formatInstant(lastUseOf(link))}`;
    return { service: serviceOf(link.from) as string, evidence };
  }
  return { service: serviceOf(lastCall(facts)?.to ?? "") ?? "", evidence: "" };
}

/** The link on which the test last sent something to a service. */
function lastCall({ overtime: { links }, run: { serviceOf } }: RecoveryFacts): Link | undefined {
  return links.filter(({ from, to }) => !serviceOf(from) && serviceOf(to)).sort((a, b) => b.lastNs - a.lastNs)[0];
}

/** Whether the instance that the test last called has answered since then. */
function isAnswering(facts: RecoveryFacts): boolean {
  const call = lastCall(facts);
  return facts.overtime.links.some(
    ({ from, to, lastNs }) => from === call?.to && to === call.from && lastNs >= call.lastNs,
  );
}

/**
 * The faults that may have made the outage last, which are those since the last successful call. `first` is the first
 * call after that success.
 */
function suspectedFaults(run: ServicesFacts, faults: readonly FaultResult[], first: Attempt): readonly FaultResult[] {
  const exitNs = lastingExit(run)?.atNs ?? Infinity;
  // The outage began between `workedNs`, when the last successful call started, and `brokenNs`.
  const brokenNs = Math.min(first.untilNs ?? first.fromNs + run.traffic.waits.hangNs, exitNs);
  const workedNs = run.traffic.waits.attempts.findLast(({ isOk }) => isOk)?.fromNs ?? 0;
  const early = faults.filter(({ fromNs }) => fromNs <= brokenNs);
  const earliest = early.find(({ fromNs }) => fromNs >= workedNs) ?? early.at(-1) ?? (faults[0] as FaultResult);
  // A fault that began after the exit did not cause it, even if the first failing call was still waiting.
  return [earliest, ...faults.slice(faults.indexOf(earliest) + 1).filter(({ fromNs }) => fromNs <= exitNs)];
}

/** The result once the overtime has given up. */
function failure(facts: RecoveryFacts, faults: readonly FaultResult[]): ExpectationResult {
  const { stalled, ignoresReads } = facts.run.traffic.waits;
  const noun = ignoresReads ? "write" : "call";
  const first = stalled[0] as Attempt;
  const [fault, ...laterFaults] = suspectedFaults(facts.run, faults, first) as [FaultResult, ...FaultResult[]];
  const cause =
    faultText(fault) + (laterFaults.length === 0 ? "" : ` and ${countOf(laterFaults.length, "later fault")}`);
  const { service, evidence } = suspectOf(facts, fault, first);

  const lastNs = (stalled.at(-1) as Attempt).fromNs;
  const calls = `All ${countOf(stalled.length, noun)} from ${formatInstant(first.fromNs)} to ${formatInstant(lastNs)} failed`;
  const limit = `the limit is ${formatDuration(facts.overtime.withinNs)} after the last fault`;
  const symptom = evidence === "" && isAnswering(facts) ? WRONG_REPLIES : "stalled";
  const hasWorkedSince = facts.run.traffic.waits.attempts.some(({ isOk, fromNs }) => isOk && fromNs > fault.fromNs);
  const since = `${hasWorkedSince ? `${formatInstant(first.fromNs)}, after ` : ""}${faultText(fault)}`;
  const claim =
    symptom === WRONG_REPLIES
      ? `${service} responds, but no ${noun} has succeeded since ${since}`
      : `${service} never recovered from ${cause}${evidence}`;

  const errors = commonestError(
    facts.run.calls.all.filter(({ fromNs, isFinal }) => fromNs >= first.fromNs && !isFinal),
  );
  const detail = `${claim}. ${calls}; ${limit}.${errors}`;
  return { name: RECOVERS, verdict: "fail", detail, symptom, event: first.event, atNs: first.fromNs };
}

const skipped = (reason: string): Judgement => ({ expectations: [], notAsked: [{ name: RECOVERS, reason }] });
const judged = (result: ExpectationResult): Judgement => ({ expectations: [result], notAsked: [] });

/** `later` are the calls since the last fault, and `first` is the first of them to succeed. */
function judgeSuccess({ run, overtime }: RecoveryFacts, later: readonly Attempt[], first: Attempt): ExpectationResult {
  const { lastFaultEndNs: endNs, hangNs = Infinity } = run.calls;
  const limitNs = endNs + overtime.withinNs;
  const okNs = first.untilNs as number;
  const late = later.filter(({ fromNs, isOk }) => !isOk && limitNs <= fromNs && fromNs < first.fromNs);
  // A client that retries by itself turns an outage into one long call.
  const hasWaited = okNs - Math.max(limitNs, first.fromNs) > hangNs;

  const took = formatDuration(okNs - endNs);
  const limit = formatDuration(overtime.withinNs);
  const failed = late.length === 0 ? "" : `, and ${countOf(late.length, "call")} failed after it`;
  const excess = `succeeded until ${took} after the last fault. The limit is ${limit}${failed}`;

  if (late.length >= WAIT.calls || hasWaited) {
    const { event, fromNs: atNs } = later[0] as Attempt;
    return { name: RECOVERS, verdict: "fail", detail: `No call ${excess}.`, symptom: "stalled", event, atNs };
  }
  const detail = `A call succeeded again ${took} after the last fault.`;
  const warning = late.length > 0 && { warning: `no call ${excess}; \`recovers\` fails at ${WAIT.calls}` };
  return { name: RECOVERS, verdict: "pass", detail, ...warning, examined: { count: later.length, noun: "call" } };
}

/**
 * A client whose request hangs makes no more. That is the service's failure if the process that got the request still
 * runs, and has not answered any machine of the test since.
 */
function isUnanswered({ traffic: { links, names }, calls, serviceOf, lifetimes }: ServicesFacts): boolean {
  const hung = calls.all.filter(({ outcome }) => outcome === "pending");
  const isHanging = ({ from, to, lastNs }: Link): boolean => {
    const isOfHungCall = !serviceOf(from) && hung.some(({ fromNs }) => fromNs <= lastNs);
    if (!isOfHungCall) return false;

    const isSameProcess = lifetimes.upSinceNs(names.indexOf(to)) < lastNs;
    const hasAnswered = links.some((back) => back.from === to && !serviceOf(back.to) && back.lastNs >= lastNs);
    return isSameProcess && !hasAnswered;
  };
  return links.some(isHanging);
}

/** Whether only a further call can decide the expectation. */
export function lacksLaterCall({ calls, traffic: { waits }, isComplete, waitsForRecovery }: ServicesFacts): boolean {
  const lastNs = waits.attempts.at(-1)?.fromNs ?? Infinity;
  return waitsForRecovery && isComplete && lastNs < calls.lastFaultEndNs && calls.lastFaultEndNs !== Infinity;
}

/**
 * Judges `recovers`. A run that cannot show a recovery skips it (`notAsked`), because a hunt adds the expectation
 * to runs of every shape.
 */
export function judgeRecovery(run: ServicesFacts, overtime: RecoveryOvertime): Judgement {
  const facts = { run, overtime };
  const { lost } = overtime;
  const { waits } = run.traffic;
  const endNs = run.calls.lastFaultEndNs;
  // A control run has no faults. It only shows that the overtime's calls (`added`) can succeed at all.
  if (overtime.isControl && overtime.added.some(({ isOk }) => isOk)) {
    return judged({ name: RECOVERS, verdict: "pass", detail: "A further call succeeded." });
  }

  // `did`: the fault took effect. `stays`: a fault of this kind lasts until something ends it.
  const faults = run.faults.filter(({ did, fault }) => did && fault !== "heal");
  if (faults.length === 0) return skipped("no fault affected any node");
  const lasting = faults.find(({ fault, untilNs }) => untilNs === null && stays(fault));
  if (lasting !== undefined) return skipped(`${faultText(lasting)} never ended`);

  const { requests, mustRestart } = run.scenario.deployment ?? {};
  const [failedRestart] = mustRestart === true ? run.failedRestarts : [];
  if (failedRestart !== undefined) {
    return judged({
      name: RECOVERS,
      verdict: "fail",
      detail: `${failedRestartText(failedRestart)}.`,
      symptom: NO_RESTART,
      atNs: failedRestart.atNs,
    });
  }

  if (overtime.hasGivenUp) {
    // Blame the services only if the test's own client is not what is stuck. `requests` is set if the test consists of
    // request templates, and so has no client code.
    const hasSentAfterLimit = (lastCall(facts)?.lastNs ?? 0) >= endNs + overtime.withinNs;
    const hasExit = run.downAt(Infinity).some(({ exit }) => exit?.isCrash && exit.atNs >= run.calls.firstFaultNs);
    if (requests !== undefined || hasSentAfterLimit || hasExit || isUnanswered(run)) {
      return judged(failure(facts, faults));
    }
    return skipped("the last calls failed without sending anything, so the test's own client may be stuck");
  }

  // A suite has no `check`, and runs `client` once more in its place. That run counts as a call.
  const lastRuns = run.notesOf("commandEnded").filter(({ stage }) => stage === "check" && isSuite(run));
  const later = [
    ...waits.attempts.filter(({ untilNs = Infinity }) => untilNs >= endNs),
    ...lastRuns.map(({ startedNs, atNs, event, error }) => ({ fromNs: startedNs, untilNs: atNs, event, isOk: !error })),
  ];
  const successes = later.filter(({ isOk }) => isOk).sort((a, b) => (a.untilNs as number) - (b.untilNs as number));
  // `lost` are the instances with `restart: no` that a fault has ended.
  if (lost.length > 0 && (successes.length === 0 || waits.stalled.length > 0)) {
    return skipped(`a fault ended ${listOf(lost)}, which may not restart`);
  }

  const first = successes.find(({ fromNs, untilNs = 0 }) => fromNs >= endNs || untilNs > endNs + overtime.withinNs);
  if (first === undefined) return skipped("no call succeeded or failed for long after the last fault");
  const returned = run.calls.all.filter(({ fromNs, outcome }) => fromNs >= endNs && outcome === "ok");
  const doubts = [...returned.map(doubtOf), ...lastRuns.filter(({ error }) => !error).map(({ doubt }) => doubt)];
  // A doubt is a sign that a successful call really failed, such as an ignored HTTP 500. If every success has one,
  // none shows a recovery.
  const lastDoubt = doubts.includes(undefined) ? undefined : doubts.at(-1);
  if (lastDoubt !== undefined) {
    return skipped(`no call since the last fault shows a recovery: the last ${doubtText(lastDoubt)}`);
  }
  return judged(judgeSuccess(facts, later, first));
}
