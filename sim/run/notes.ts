/** The limits of a protocol's model that affect a run. */
import { hasEffect } from "../faults/kinds.ts";
import type { FinishedRun } from "../protocol.ts";
import type { RunResult } from "../scenario/outcome/result.ts";
import type { Scenario } from "../scenario/scenario.ts";

export function withNotes(result: RunResult, { protocol, world }: Scenario): RunResult {
  const run: FinishedRun<unknown> = {
    options: world.options,
    faults: result.faults.filter(({ did }) => did),
    metrics: result.metrics,
    endNs: result.virtualTimeNs,
    keys: world.workload.keys.count,
    hasClientConnections: world.workload.network.fifo,
    partitionsClients: world.faults.some(
      ({ kind, params }) => hasEffect(kind, "partition") && /"c\d+"|"clients"/.test(JSON.stringify(params)),
    ),
  };
  const notes = (protocol.limits ?? []).flatMap((limit) => {
    try {
      return limit(run) || [];
    } catch (error) {
      return `one of the \`limits\` of ${protocol.name} threw: ${error instanceof Error ? error.message : String(error)}`;
    }
  });
  return notes.length === 0 ? result : { ...result, notes };
}
