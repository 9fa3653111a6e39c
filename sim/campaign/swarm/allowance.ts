/**
 * What a hunt may do to a protocol: only what it claims to survive, by its `swarm.without`, `swarm.assumes`, `swarm.plan`
 * and options. Generated scenarios and aimed walks both ask here.
 */
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import { assumedLimitNs, LONG_TIMER, assumedBounds } from "./assumptions.ts";
import type { RunContext } from "./context.ts";
import { isFields, type Fields } from "./data.ts";
import { featuresOfFault } from "./features.ts";

/** An outage stays below this share of a duration that is declared with `weakens`. */
const BELOW_OPTION = 0.95;
/** In timescales: the longest outage if the protocol excludes `longFaults`. */
const SHORT_OUTAGE = 16;

/** A protocol that excludes loss also excludes the loss of one message, and likewise for delays. */
const IMPLIED: { readonly [kind: string]: string } = { dropMessage: "flaky", clog: "slow" };

/** The features that a fault uses. `clients` are the names of the run's clients. */
export function featuresNeededBy(fault: Fields, clients: readonly string[]): string[] {
  const features = featuresOfFault(fault);
  const implied = features.flatMap((feature) => IMPLIED[feature] ?? []);

  const { clog } = fault;
  const namesClient = (target: unknown): boolean => [target].flat().some((name) => clients.includes(String(name)));
  const targets = Object.values(fault).flatMap((value) => (isFields(value) ? Object.values(value) : [value]));
  if (!("upgrade" in fault) && targets.some(namesClient)) implied.push("clientFaults");
  // A node cannot distinguish a second copy of a request from a retry.
  if (isFields(clog) && clog["copy"] === true && namesClient(clog["from"])) implied.push("retries");

  return [...new Set([...features, ...implied])];
}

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
