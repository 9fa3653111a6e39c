/**
 * Applies the checks' results to one side of a live session: to its operations' outcomes, its tally and its story.
 * A rejection is one violation of a consistency level. Its `culprit` is the operation that revealed it, and its
 * `guarantee` says whether the protocol guarantees that level (`given`) or, for example, allows the violation (`none`).
 */
import { sum } from "../../../sim/data/sum.ts";
import { formatInstant } from "../../../sim/text/times.ts";
import { formatValue } from "../../../sim/explain/value.ts";
import type { Outcome, SideView, Step } from "../wire.ts";
import { GUARANTEE_TEXT, levelText } from "../words.ts";
import type { Call } from "./calls.ts";
import { milestoneSteps } from "./checks.ts";
import type { LiveCluster } from "./cluster.ts";
import type { Rejection } from "./consistency.ts";

/** Marks an outcome as stale or wrong if a checker rejected its call. A level that is guaranteed takes precedence. */
export function withRejection(outcome: Outcome, call: Call, rejections: readonly Rejection[]): Outcome {
  const ofCall = rejections.filter(({ culprit }) => culprit?.invokeEvent === call.invocation.id);
  const worst = ofCall.find(({ guarantee }) => guarantee !== "none") ?? ofCall[0];
  if (worst === undefined) return outcome;
  const { isStale, level, guarantee } = worst;
  return {
    // The state only says whether the protocol allows the violation. The text says whether the read was stale.
    state: guarantee === "none" ? "stale" : "wrong",
    text: `${outcome.text} (${isStale ? "stale" : `not ${levelText(level)}`})`,
    why: `${causeOf(worst)} ${GUARANTEE_TEXT[guarantee].violated}`.trim(),
  };
}

/** One sentence on why the call was rejected. `missed` is a completed write that the read did not see. */
function causeOf({ missed, detail, isMerged, guarantee }: Rejection): string {
  if (missed) return `The write of ${formatValue(missed.input)} had completed at ${formatInstant(missed.returnedAt)}.`;
  const merged = "The replicas agree, but applying the updates in real-time order gives another value.";
  return isMerged && guarantee === "none" ? merged : detail;
}

/** Counts the calls by outcome. A failed compare-and-set counts as `ok`, because it got its response. */
export function tallyOf(calls: readonly Call[], rejections: readonly Rejection[]): SideView["tally"] {
  const ended = calls.filter(({ completion }) => completion !== undefined);
  const latencies = ended
    .filter(({ completion }) => completion!.kind === "ok" || completion!.reason === "mismatch")
    .map(({ invocation, completion }) => completion!.time - invocation.time);
  const stale = new Set(rejections.flatMap(({ isStale, culprit }) => (isStale ? [culprit?.invokeEvent] : [])));
  return {
    ended: ended.length,
    pending: calls.length - ended.length,
    ok: latencies.length,
    stale: ended.filter(({ invocation }) => stale.has(invocation.id)).length,
    meanNs: sum(latencies) / Math.max(1, latencies.length),
  };
}

/** Elections, the protocol's own sentences, harm, and the first violation of each invariant and guarantee. */
export function clusterSteps(cluster: LiveCluster, rejections: readonly Rejection[]): Step[] {
  const { list, world, checks } = cluster;
  const notableSteps = list
    .soFar()
    .filter(({ kind, effect }) => kind === "leader" || (kind === "node" && effect !== "restart"));
  // The lists are reversed so that each map keeps the first violation.
  const invariants = new Map(world.watch.violations.toReversed().map((violated) => [violated.invariant, violated]));
  const broken = rejections.filter(({ guarantee }) => guarantee === "given");
  const levels = new Map(broken.toReversed().map(({ level, at, culprit }) => [level, culprit?.returnedAt ?? at]));
  const violation = (at: number, text: string): Step => ({ at, kind: "violation", text });

  return [
    ...notableSteps.map(({ timeNs: at, text, severity }): Step => ({ at, kind: severity ? "harm" : "event", text })),
    ...milestoneSteps(checks),
    ...[...invariants].map(([name, { time, message }]) => violation(time, `“${name}” is violated: ${message}`)),
    ...[...levels].map(([level, at]) => violation(at, `the guarantee “${levelText(level)}” is broken`)),
  ].toSorted((a, b) => a.at - b.at);
}
