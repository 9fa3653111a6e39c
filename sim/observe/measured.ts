/** What a run of a scenario measures. */
import { mapValues } from "../data/records.ts";
import { extraPercentiles, Metrics } from "../metrics/index.ts";
import { isProgram, ownOperationsOf } from "../runtime/program.ts";
import { nodesByPart } from "../scenario/random/item.ts";
import { withBuiltIns } from "../scenario/outcome/slices.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { outsiders } from "../world/endpoints.ts";
import { floorsFor, MIN_PARTIAL_NS } from "../metrics/outages/outage.ts";

/**
 * Creates the collector of a run's metrics. `operationsOnly` limits it to the clients' operations, `skipsRoutine`
 * says that the run omits routine events, and `measure` names metrics that are wanted beside those that the scenario
 * names.
 */
export function metricsOf(
  { world: config, protocol, prices, monitoring, slices, warmupNs, model, namedMetrics = [] }: Scenario,
  operationsOnly: boolean,
  skipsRoutine: boolean,
  delayNs?: () => number,
  measure: readonly string[] = [],
  isClockJump?: (fault: number) => boolean,
): Metrics {
  const parts = operationsOnly ? {} : nodesByPart(protocol, config.nodes);
  const numberOf = (node: string): number => config.nodes.indexOf(node);
  return new Metrics({
    nodes: config.nodes.length,
    founders: config.nodes.length - (config.newcomers ?? 0),
    names: config.nodes,
    clientNames: outsiders(config),
    clients: config.workload.clients,
    fromNs: config.workload.from,
    untilNs: config.workload.until,
    warmupNs,
    percentiles: extraPercentiles([...namedMetrics, ...measure]),
    isClosedLoop: config.workload.think !== undefined,
    delayNs,
    slices: operationsOnly ? undefined : withBuiltIns(slices ?? [], [...namedMetrics, ...measure]),
    isClockJump,
    model: typeof model === "string" && !operationsOnly ? model : undefined,
    repeatsValues: config.workload.values?.distinct !== undefined,
    zones: config.zones,
    regions: config.network.regions?.names,
    prices,
    declared: operationsOnly ? undefined : protocol.metrics,
    refusals: protocol.refusals,
    durationNs: config.duration,
    hasPrograms: isProgram(protocol.client),
    ownOperations: ownOperationsOf(protocol),
    outages: {
      minErrorRatio: monitoring?.minErrorRatio,
      slowNs: monitoring?.slo?.latencyNs,
      timeoutNs: floorsFor(config.workload.timeout).partialNs < MIN_PARTIAL_NS ? config.workload.timeout : undefined,
      isScript: config.workload.script !== undefined || config.schedule !== undefined,
    },
    isAddWins: protocol.drawn?.replicas?.seen !== undefined,
    partNodes: mapValues(parts, (nodes) => nodes.map(numberOf)),
    operationsOnly,
    skipsRoutine,
  });
}

export const expectsConvergence = (scenario: Scenario): boolean =>
  scenario.expect.some(({ type }) => type === "converged") || checksMetric(scenario, "convergence.time");

export function checksMetric({ expect, sometimes = [] }: Scenario, name: string): boolean {
  const metrics = [
    ...expect.filter((check) => check.type === "metric"),
    ...sometimes.flatMap((check) => (check.type === "metrics" ? check.metrics : [])),
  ];
  return metrics.some(({ metric }) => metric === name);
}
