/** The metrics that a message may suggest: those that the scenario's protocol can measure, the common ones first. */
import { brokeredMetrics } from "../../metrics/brokered.ts";
import { electionMetrics } from "../../metrics/elections.ts";
import { COMMON_METRICS, metrics, metricsFor } from "../../metrics/index.ts";
import { replicationMetrics } from "../../metrics/replication.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { loaderOf } from "../services/config.ts";

export function suggestedMetrics(protocol: AnyProtocol | undefined): string[] {
  const available = Object.keys(metricsFor(protocol));
  const isOfServices = protocol === undefined || loaderOf(protocol) !== undefined;
  // Only a top-level `election.won` counts. The election and log metrics of a part are prefixed with the part's name.
  const elects = isOfServices || protocol.events === undefined || Object.hasOwn(protocol.events, "election.won");
  const applies = (name: string): boolean => {
    if (Object.hasOwn(brokeredMetrics, name) || name.startsWith("process.")) return isOfServices;
    const needsElections = Object.hasOwn(electionMetrics, name) || Object.hasOwn(replicationMetrics, name);
    return elects || !needsElections;
  };

  const protocolMetrics = available.filter((name) => !Object.hasOwn(metrics, name));
  return [...new Set([...COMMON_METRICS, ...protocolMetrics, ...available.filter(applies)])];
}
