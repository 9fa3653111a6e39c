/** How far a generated run or an aimed walk may go in time, by the protocol's assumptions and its `swarm.plan`. */
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import { assumedLimitNs, LONG_TIMER, assumedBounds } from "../../scenario/contract/assumptions.ts";
import type { RunContext } from "./context.ts";

/** An outage stays below this share of a duration that is declared with `weakens`. */
const BELOW_OPTION = 0.95;
/** In timescales: the longest outage if the protocol excludes `longFaults`. */
export const SHORT_OUTAGE = 16;

/** In nanoseconds. A bound that the protocol does not declare is Infinity. */
export interface TimeAllowance {
  /** How long one node's outages may last together. */
  readonly outageNs: number;
  /** Whether each node has that much by itself. Otherwise the outages of all nodes count together. */
  readonly outagesMayOverlap: boolean;
  readonly clockErrorNs: number;
  /** The period in which faults may be active. */
  readonly faultsFromNs: number;
  readonly faultsUntilNs: number;
}

export function timeAllowanceOf(context: RunContext): TimeAllowance {
  const { protocol, options, timescaleMs, plan, allows } = context;
  const { outageMs, clockErrorMs } = assumedBounds(protocol);

  const declaredNs = outageMs * NS_PER_MS;
  const limitNs = assumedLimitNs(protocol, options, timescaleMs);
  const assumedNs = limitNs < declaredNs ? BELOW_OPTION * limitNs : declaredNs;
  const outageNs = allows("longFaults") ? assumedNs : Math.min(assumedNs, ms(SHORT_OUTAGE * timescaleMs));

  return {
    outageNs,
    // Only `assumes.outage` is defined for each node.
    outagesMayOverlap: outageNs === declaredNs && allows("overlappingOutages"),
    clockErrorNs: allows("skew") ? clockErrorMs * NS_PER_MS : 0,
    faultsFromNs: ms(plan.faultsFromMs ?? 0),
    faultsUntilNs: (plan.faultsEndMs ?? Infinity) * NS_PER_MS,
  };
}

/** How long all nodes must be free of outages before the next one counts by itself. */
export const calmPeriodNs = (outageNs: number, timescaleMs: number): number =>
  Math.max(outageNs, ms(LONG_TIMER * timescaleMs));
