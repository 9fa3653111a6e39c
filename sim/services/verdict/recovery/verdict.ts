/** The expectation `recovers`: whether calls succeeded again after the last fault, and if not, what is stuck. */
import { countOf, formatDuration, formatInstant, listOf } from "../../../explain/index.ts";
import { faultRecord } from "../../../faults/kinds.ts";
import type { ExpectationResult, FaultResult, NotAsked } from "../../../scenario/outcome/result.ts";
import { RECOVERS, type ServiceConfig } from "../../../scenario/services/config.ts";
import type { ProcessExitResult } from "../../../scenario/services/result.ts";
import { stays } from "../../../world/faults/index.ts";
import { exitText } from "../findings.ts";
import type { Link } from "../traffic.ts";
import type { Attempt, RecoveryOvertime } from "./overtime.ts";

export interface RecoveryFacts {
  readonly overtime: RecoveryOvertime;
  readonly faults: readonly FaultResult[];
  readonly services: readonly ServiceConfig[];
  readonly failedRestarts: readonly ProcessExitResult[];
  /** What the calls from this time on threw, in sentences. */
  errorsSince(ns: number): string;
  /** Runs the scenario without its faults. */
  succeedsWithoutFaults(): boolean;
}

interface Suspect {
  readonly service: string;
  readonly evidence: string;
}

/** Nothing is visibly stuck, so the calls may fail on data that the fault has damaged. */
const WRONG_REPLIES = "wrong replies";

const endOf = ({ fromNs, untilNs }: FaultResult): number => untilNs ?? fromNs;

function faultText({ fault, nodes, fromNs }: FaultResult): string {
  return `the ${faultRecord(fault)?.noun ?? fault}${nodes.length === 0 ? "" : ` of ${listOf(nodes)}`} at ${formatInstant(fromNs)}`;
}

/** An instance that cannot start; or one that no longer uses a service that it had connected to; or the one that is called. */
function suspectOf(facts: RecoveryFacts, fault: FaultResult, first: Attempt): Suspect {
  const [{ services, failedRestarts }, { links }] = [facts, facts.overtime];
  const serviceOf = (node: string): string | undefined => services.find((one) => one.instances.includes(node))?.name;
  const [exit] = failedRestarts;
  if (exit !== undefined) return { service: serviceOf(exit.node) ?? "", evidence: `: ${exit.node} ${exitText(exit)}` };
  const lastUseOf = ({ from, to }: Link): number =>
    Math.max(
      ...links.filter((one) => one.from === from && serviceOf(one.to) === serviceOf(to)).map((one) => one.lastNs),
    );
  const isOfJob = (node: string): boolean => services.some(({ isJob, instances }) => isJob && instances.includes(node));
  const abandoned = links.filter(
    (link) =>
      serviceOf(link.from) !== undefined &&
      !isOfJob(link.from) &&
      link.openedNs < endOf(fault) &&
      lastUseOf(link) <= Math.max(endOf(fault), first.fromNs) + facts.overtime.settings.withinNs / 2,
  );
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
function lastCall({ overtime: { links }, services }: RecoveryFacts): Link | undefined {
  const isInstance = (node: string): boolean => services.some(({ instances }) => instances.includes(node));
  return links.filter(({ from, to }) => !isInstance(from) && isInstance(to)).sort((a, b) => b.lastNs - a.lastNs)[0];
}

/** Whether the instance that the test last called has answered since then. */
function isAnswering(facts: RecoveryFacts): boolean {
  const call = lastCall(facts);
  return facts.overtime.links.some(
    ({ from, to, lastNs }) => from === call?.to && to === call.from && lastNs >= call.lastNs,
  );
}

function failure(facts: RecoveryFacts, faults: readonly FaultResult[]): ExpectationResult {
  const { stalled, settings } = facts.overtime;
  const first = stalled[0] as Attempt;
  const fault =
    faults.findLast(({ fromNs }) => fromNs <= (first.untilNs ?? first.fromNs)) ?? (faults[0] as FaultResult);
  const { service, evidence } = suspectOf(facts, fault, first);
  const lastNs = (stalled.at(-1) as Attempt).fromNs;
  const calls = `All ${countOf(stalled.length, "call")} from ${formatInstant(first.fromNs)} to ${formatInstant(lastNs)} failed`;
  const limit = `the limit is ${formatDuration(settings.withinNs)} after the last fault`;
  const symptom = evidence === "" && isAnswering(facts) ? WRONG_REPLIES : "stalled";
  const claim =
    symptom === WRONG_REPLIES
      ? `${service} responds, but no call has succeeded since ${faultText(fault)}`
      : `${service} never recovered from ${faultText(fault)}${evidence}`;
  const detail = `${claim}. ${calls}; ${limit}.${facts.errorsSince(first.fromNs)}`;
  return { name: RECOVERS, verdict: "fail", detail, symptom, event: first.event, atNs: first.fromNs };
}

/** A run that cannot show a recovery skips the expectation, because a hunt adds it to runs of every shape. */
export function judgeRecovery(facts: RecoveryFacts): ExpectationResult | NotAsked {
  const [{ overtime }, { lost }] = [facts, facts.overtime];
  const skipped = (reason: string): NotAsked => ({ name: RECOVERS, reason });
  const faults = facts.faults.filter(({ did, fault }) => did && fault !== "heal");
  if (faults.length === 0) return skipped("no fault affected any node");
  const lasting = faults.find(({ fault, untilNs }) => untilNs === null && stays(fault));
  if (lasting !== undefined) return skipped(`${faultText(lasting)} never ended`);
  const endNs = Math.max(...faults.map(endOf));
  const later = overtime.attempts.filter(({ fromNs }) => fromNs >= endNs);
  if (!overtime.hasGivenUp) {
    const { untilNs } = later.find(({ isOk }) => isOk) ?? {};
    if (untilNs === undefined || (lost.length > 0 && overtime.stalled.length > 0))
      return skipped(
        lost.length > 0
          ? `${listOf(lost)} exited, and may not restart`
          : "no call succeeded or failed for long after the last fault",
      );
    const detail = `A call succeeded again ${formatDuration(untilNs - endNs)} after the last fault.`;
    return { name: RECOVERS, verdict: "pass", detail, examined: { count: later.length, noun: "call" } };
  }
  if ((lastCall(facts)?.lastNs ?? 0) < endNs + overtime.settings.withinNs)
    return skipped("the last calls failed without sending anything, so the test's own client may be stuck");
  if (facts.succeedsWithoutFaults()) return failure(facts, faults);
  return skipped("the last calls also fail in a run without faults");
}

/** A stuck service comes first, because it explains the other failures. With wrong replies, those say more. */
export function withRecovery(expectations: ExpectationResult[], recovery: ExpectationResult | NotAsked | undefined) {
  if (recovery === undefined || "reason" in recovery) return { expectations, notAsked: recovery ? [recovery] : [] };
  if (recovery.verdict === "pass") return { expectations: [...expectations, recovery], notAsked: [] };
  const others = expectations.filter(({ verdict }) => verdict !== "unknown");
  return {
    expectations: recovery.symptom === WRONG_REPLIES ? [...others, recovery] : [recovery, ...others],
    notAsked: [],
  };
}
