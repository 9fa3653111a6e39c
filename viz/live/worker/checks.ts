/**
 * Describes the results of `InterimChecks` (the checks of a run that has not ended) for the live page: as one chip for
 * each check, and as steps of the story. A check that does not apply to the protocol gets no chip.
 */
import { byCount, countOf, formatDuration } from "../../../sim/text/units.ts";
import { balanceText, completedText } from "../../../sim/explain/work.ts";
import { endedAs, workMetric } from "../../../sim/metrics/work/balance.ts";
import { workVerdict, type InterimChecks } from "../../../sim/observe/checks/rules/interim.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import type { CheckView, Step } from "../wire.ts";
import { STORES } from "./consistency.ts";

const lostText = (count: number): string =>
  `${countOf(count, "acknowledged write")} ${byCount(count, "was", "were")} lost`;

/** All chips of one cluster, in display order. `levels` are the chips of its consistency levels. */
export function checkViews(checks: InterimChecks, scenario: Scenario, levels: readonly CheckView[]): CheckView[] {
  const views = [
    invariantsView(checks, scenario),
    ...levels,
    lossView(checks, scenario),
    convergenceView(checks, scenario),
  ];
  return [...views.filter((view) => view !== undefined), ...workViews(checks), ...harmViews(checks)];
}

function invariantsView(checks: InterimChecks, { protocol: { invariants = [] } }: Scenario): CheckView | undefined {
  const { name, verdict, detail } = checks.invariants();
  if (invariants.length === 0 && verdict === "pass") return undefined;
  const items = invariants.map(
    (invariant) => `${invariant.name}${invariant.onEnd ? " (complete only at the end of a run)" : ""}`,
  );
  return { name, verdict, detail, meaning: "The protocol's own rules, which are checked after every event:", items };
}

/** The chip for lost writes. Without a verdict, it appears only for a missing write or a replicated store. */
function lossView(checks: InterimChecks, { protocol, model }: Scenario): CheckView | undefined {
  const name = "writes.lost";
  // `missing` counts the acknowledged writes that the replicas lack at present. It is null if that cannot be known.
  const { verdict, lost, missing } = checks.loss();
  if (verdict === "fail") {
    const since = missing ? "" : " The replicas no longer show it, so a run that ended now would not count it.";
    return { name, verdict, detail: `${lostText(lost)}.${since}`, isPast: !missing };
  }
  if (verdict === "pass") return { name, verdict, detail: "No acknowledged write is lost." };

  if (missing !== null) {
    const detail =
      "An acknowledged write is on no running node. It counts as lost once all faults have ended and the cluster has recovered.";
    return { name, verdict, detail, isMissing: true };
  }

  if (protocol.replicated === undefined || !STORES.includes(model)) return undefined;
  const detail = "No write has been acknowledged yet, or the replicas' values do not show whether one is lost.";
  return { name, verdict, detail };
}

function convergenceView(checks: InterimChecks, { world }: Scenario): CheckView | undefined {
  const { convergence, convergesWithinNs, convergenceVerdict: verdict } = checks;
  if (convergence === undefined) return undefined;
  if (convergence.convergedAt === null && !convergence.isDiverged) return undefined;

  const meaning = `The replicas must agree within ${formatDuration(convergesWithinNs)} of the last update or fault.`;
  // Without clients there is no data, so "replicas" would mislead.
  const labelWithoutData = world.workload.clients === 0 && {
    label: convergence.isDiverged ? "not converged" : "converged",
  };
  const common = { name: "converged", verdict, meaning, ...labelWithoutData };
  const labelWithStoppedNode = checks.hasStoppedNode && { label: "running replicas agree" };

  if (verdict === "pass") return { ...labelWithStoppedNode, ...common, detail: "The running replicas agree now." };
  if (verdict === "fail") return { ...common, detail: "The replicas still differ after that time." };
  return { ...common, detail: "The replicas differ now, which is allowed until then." };
}

/** One chip for each kind of work, such as jobs, of which any has been accepted. It says whether some was lost. */
function workViews(checks: InterimChecks): CheckView[] {
  const begun = checks.work().filter(({ accepted }) => accepted > 0);
  return begun.map((balance) => ({
    name: workMetric(balance.name, "lost"),
    label: endedAs(balance, "lost") > 0 ? `${balance.noun} lost` : completedText(balance),
    verdict: workVerdict(balance),
    detail: `${balanceText(balance)}.`,
  }));
}

/** One failing chip for each kind of harmful event that the protocol has counted, such as duplicates. */
function harmViews({ harm }: InterimChecks): CheckView[] {
  return harm.found().map(({ name, metric, count }) => ({
    name: `${name}.count`,
    label: name.replaceAll(".", " "),
    verdict: "fail",
    meaning: metric.summary,
    detail: `${name}.count is ${count}. This is harm, even if the protocol's guarantees allow it.`,
  }));
}

/** The story's lines for the times at which writes were lost, or the replicas converged or failed to. */
export function milestoneSteps({ milestones, convergesWithinNs }: InterimChecks): Step[] {
  return milestones.map((milestone): Step => {
    const at = milestone.atNs;
    if (milestone.type === "lost") return { at, kind: "harm", text: lostText(milestone.count) };
    if (milestone.type === "converged") return { at, kind: "event", text: "the replicas agree again" };
    return { at, kind: "violation", text: `the replicas did not converge within ${formatDuration(convergesWithinNs)}` };
  });
}

/** The `expect` section of an exported scenario, with which `splitbrain run` gives the same verdicts as these chips. */
export function expectationsFor(views: readonly CheckView[]) {
  const entries = views.flatMap(({ name, verdict, guarantee, isPast }): [string, unknown][] => {
    if (verdict === "unknown" || isPast || name === "invariants") return [];
    if (guarantee !== undefined) {
      // A violation is written as expected only if the level's guarantee is `none`.
      return [[name, verdict === "pass" || guarantee !== "none"]];
    }
    if (verdict === "pass") return name === "writes.lost" ? [[name, "== 0"]] : [];
    // A scenario must run on for `within` after its last operation, even a read. The session ends now, with the
    // replicas still different, so only the shortest limit fits.
    return [[name, name === "converged" ? { within: "1ns" } : "== 0"]];
  });
  return Object.fromEntries(entries);
}
