/** Unchecked harm to replication that shows without a checker: replicas that differ or lag, and stale reads. */
import { staleAgeText } from "../../../explain/disruptions.ts";
import { namesText } from "../../../explain/impact.ts";
import { hasEffect } from "../../../faults/kinds.ts";
import { kindOf } from "../../../metrics/kinds/kind.ts";
import { stalenessMetrics } from "../../../metrics/staleness.ts";
import { CONVERGED_WITHIN, isLevel } from "../../../scenario/format/index.ts";
import type { UncheckedHarm } from "../../../result/result.ts";
import { promisesIn } from "../../../scenario/contract/guarantees.ts";
import { parseDuration } from "../../../scenario/values/quantities.ts";
import { formatDuration, formatRatio } from "../../../text/units.ts";
import { expects, HALF, longTimeNs, type EndState } from "./end-state.ts";

export function replicationAnomalies(run: EndState): UncheckedHarm[] {
  const { linearizable, converged } = promisesIn(run.scenario);
  return [...divergence(run, converged), ...lags(run, Boolean(converged)), ...staleReads(run, linearizable === true)];
}

/** Replicas that differ although they had the time that the protocol asks for, or that can never catch up. */
function divergence(run: EndState, guarantee: unknown): UncheckedHarm[] {
  if (!guarantee || expects(run, "convergence.time")) return [];
  // The guarantee leaves out the replicas behind a partition, so its pass says nothing about them.
  const isStated = run.scenario.expect.some((check) => check.type === "converged" && check.ifApplies !== true);
  if (isStated || (expects(run, "converged") && !hasLastingPartition(run))) return [];

  const { within } = guarantee as { readonly within?: string };
  const withinNs = within === undefined ? CONVERGED_WITHIN : parseDuration(within);
  const differAfter = (ns: number): boolean => run.facts.convergence(ns).verdict === "fail";

  const hadTime = run.ending.settledNs + withinNs <= run.ending.endNs;
  if (hadTime) return differAfter(withinNs) ? [{ name: "converged", text: "the replicas did not converge" }] : [];

  const obstacle = obstacleToCatchingUp(run);
  if (obstacle === undefined || !differAfter(0)) return [];
  return [{ name: "converged", text: `the replicas still differed at the end (${obstacle})` }];
}

const hasLastingPartition = ({ ending, blocksOnlyDownNodes }: EndState): boolean =>
  ending.lasting.some((kind) => hasEffect(kind, "partition")) && !blocksOnlyDownNodes;

function obstacleToCatchingUp(run: EndState): string | undefined {
  if (hasLastingPartition(run)) return "behind a partition";

  const { facts } = run;
  const sent = facts.metrics["messages.sent"] ?? 0;
  const lost = facts.metrics["messages.dropped.loss"] ?? 0;
  return sent > 0 && lost > HALF * sent ? "over a network that lost most messages" : undefined;
}

/** The protocol's own gauges of lag, if they are high at the end. */
function lags(run: EndState, guaranteesConvergence: boolean): UncheckedHarm[] {
  const { metrics = {}, work } = run.scenario.protocol;
  // The work has its own rules for a backlog.
  if (work !== undefined) return [];
  // A replica that `survive` removed lags for ever.
  if (run.blocksOnlyDownNodes && run.ending.lasting.includes("block")) return [];

  const harms: UncheckedHarm[] = [];
  for (const [family, metric] of Object.entries(metrics)) {
    const measuresLag = metric.harm === "values" && kindOf(metric) === "gauge" && metric.unit === "duration";
    const name = `${family}.last`;
    const lagNs = run.facts.metrics[name] ?? 0;
    const isUncheckedLag = measuresLag && lagNs > longTimeNs(run) && !expects(run, name, `${family}.max`);
    if (!isUncheckedLag || (guaranteesConvergence && doOnlyDownNodesLag(run))) continue;

    const withDownNodes = run.down.length === 0 ? "" : ` (with ${namesText(run.down)} down)`;
    harms.push({ name, text: `${family} was ${formatDuration(lagNs)} at the end${withDownNodes}` });
  }
  return harms;
}

/** A replica that is down lags for ever, which is no harm while several others are up to date. */
function doOnlyDownNodesLag(run: EndState): boolean {
  if (run.down.length === 0) return false;

  let convergence = run.facts.convergence(longTimeNs(run));
  if (convergence.verdict !== "pass") convergence = run.facts.lateConvergence?.() ?? convergence;
  const agreeingReplicas = convergence.evidence?.count ?? 0;
  return convergence.verdict === "pass" && agreeingReplicas > 1;
}

/** Any stale read is harm if the protocol guarantees linearizability, and no level is checked. So is a very old one. */
function staleReads(run: EndState, guaranteesLinearizability: boolean): UncheckedHarm[] {
  const { expectations, facts } = run;
  const staleShare = facts.metrics["staleness.share"];
  const checksStaleness = expectations.some(({ name }) => Object.hasOwn(stalenessMetrics, name));
  if (!staleShare || checksStaleness) return [];

  const oldestNs = facts.metrics["staleness.time.max"] ?? 0;
  const breaksGuarantee = guaranteesLinearizability && !expectations.some(({ name }) => isLevel(name));
  const isVeryOld = oldestNs > longTimeNs(run);
  if (!breaksGuarantee && !isVeryOld) return [];

  const isLowerBound = facts.lowerBounds?.["staleness.share"] !== undefined;
  const share = `${isLowerBound ? "≥" : ""}${formatRatio(staleShare)}`;
  const age = staleAgeText(oldestNs, isLowerBound || run.understatesStaleness);
  return [{ name: "staleness.time.max", text: `${share} of the reads were stale, ${age}` }];
}
