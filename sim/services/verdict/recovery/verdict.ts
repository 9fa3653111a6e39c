/** The expectation `recovers`: whether calls succeeded again after the last fault, and if not, what is stuck. */
import { countOf, formatDuration, formatInstant, listOf } from "../../../explain/index.ts";
import { faultRecord } from "../../../faults/kinds.ts";
import type { Judgement } from "../../../run/subject.ts";
import type { ExpectationResult, FaultResult } from "../../../scenario/outcome/result.ts";
import { RECOVERS } from "../../../scenario/services/config.ts";
import { stays } from "../../../world/faults/index.ts";
import type { ServicesFacts } from "../facts.ts";
import { exitText } from "../findings.ts";
import { commonestError } from "../test.ts";
import type { Link } from "../traffic.ts";
import type { Attempt } from "../waits.ts";
import type { RecoveryOvertime } from "./overtime.ts";

type RecoveryFacts = { readonly run: ServicesFacts; readonly overtime: RecoveryOvertime };

interface Suspect {
  readonly service: string;
  readonly evidence: string;
}

/** Nothing is visibly stuck, so the calls may fail on data that the fault has damaged. */
export const WRONG_REPLIES = "wrong replies";

const endOf = ({ fromNs, untilNs }: FaultResult): number => untilNs ?? fromNs;

function faultText({ fault, nodes, fromNs }: FaultResult): string {
  return `the ${faultRecord(fault)?.noun ?? fault}${nodes.length === 0 ? "" : ` of ${listOf(nodes)}`} at ${formatInstant(fromNs)}`;
}

/** An instance that cannot start; or one that no longer uses a service that it had connected to; or the one that is called. */
function suspectOf(facts: RecoveryFacts, fault: FaultResult, first: Attempt): Suspect {
  const [{ run }, { links }] = [facts, facts.overtime];
  const serviceOf = (node: string): string | undefined => run.serviceOf(node)?.name;
  const [exit] = run.failedRestarts;
  if (exit !== undefined) return { service: serviceOf(exit.node) ?? "", evidence: `: ${exit.node} ${exitText(exit)}` };
  const lastUseOf = ({ from, to }: Link): number =>
    Math.max(
      ...links.filter((one) => one.from === from && serviceOf(one.to) === serviceOf(to)).map((one) => one.lastNs),
    );
  const abandoned = links.filter(
    (link) =>
      run.serviceOf(link.from)?.isJob === false &&
      link.openedNs < endOf(fault) &&
      lastUseOf(link) <= Math.max(endOf(fault), first.fromNs) + facts.overtime.withinNs / 2,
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

function failure(facts: RecoveryFacts, faults: readonly FaultResult[]): ExpectationResult {
  const { stalled } = facts.run.traffic.waits;
  const first = stalled[0] as Attempt;
  const fault =
    faults.findLast(({ fromNs }) => fromNs <= (first.untilNs ?? first.fromNs)) ?? (faults[0] as FaultResult);
  const { service, evidence } = suspectOf(facts, fault, first);
  const lastNs = (stalled.at(-1) as Attempt).fromNs;
  const calls = `All ${countOf(stalled.length, "call")} from ${formatInstant(first.fromNs)} to ${formatInstant(lastNs)} failed`;
  const limit = `the limit is ${formatDuration(facts.overtime.withinNs)} after the last fault`;
  const symptom = evidence === "" && isAnswering(facts) ? WRONG_REPLIES : "stalled";
  const claim =
    symptom === WRONG_REPLIES
      ? `${service} responds, but no call has succeeded since ${faultText(fault)}`
      : `${service} never recovered from ${faultText(fault)}${evidence}`;
  const errors = commonestError(facts.run.calls.all.filter(({ fromNs }) => fromNs >= first.fromNs));
  const detail = `${claim}. ${calls}; ${limit}.${errors}`;
  return { name: RECOVERS, verdict: "fail", detail, symptom, event: first.event, atNs: first.fromNs };
}

/** A run that cannot show a recovery skips the expectation, because a hunt adds it to runs of every shape. */
export function judgeRecovery(run: ServicesFacts, overtime: RecoveryOvertime): Judgement {
  const [facts, { lost }, { waits }] = [{ run, overtime }, overtime, run.traffic];
  const skipped = (reason: string): Judgement => ({ expectations: [], notAsked: [{ name: RECOVERS, reason }] });
  const judged = (result: ExpectationResult): Judgement => ({ expectations: [result], notAsked: [] });
  if (overtime.isControl && overtime.added.some(({ isOk }) => isOk))
    return judged({ name: RECOVERS, verdict: "pass", detail: "A further call succeeded." });
  const faults = run.faults.filter(({ did, fault }) => did && fault !== "heal");
  if (faults.length === 0) return skipped("no fault affected any node");
  const lasting = faults.find(({ fault, untilNs }) => untilNs === null && stays(fault));
  if (lasting !== undefined) return skipped(`${faultText(lasting)} never ended`);
  const endNs = Math.max(...faults.map(endOf));
  const later = waits.attempts.filter(({ fromNs }) => fromNs >= endNs);
  if (!overtime.hasGivenUp) {
    const { untilNs } = later.find(({ isOk }) => isOk) ?? {};
    if (untilNs === undefined || (lost.length > 0 && waits.stalled.length > 0))
      return skipped(
        lost.length > 0
          ? `${listOf(lost)} exited, and may not restart`
          : "no call succeeded or failed for long after the last fault",
      );
    const detail = `A call succeeded again ${formatDuration(untilNs - endNs)} after the last fault.`;
    return judged({ name: RECOVERS, verdict: "pass", detail, examined: { count: later.length, noun: "call" } });
  }
  if ((lastCall(facts)?.lastNs ?? 0) < endNs + overtime.withinNs)
    return skipped("the last calls failed without sending anything, so the test's own client may be stuck");
  return judged(failure(facts, faults));
}
