/**
 * A protocol's `limits` are functions that get a summary of the finished run, and return a sentence if something that
 * the model omits matters in that run. This calls them, and turns each sentence into a remark.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { FinishedRun } from "../../protocol.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";
import { errorMessage } from "../../text/errors.ts";

export const observeLimits = ({ scenario }: Run): Observer | undefined =>
  scenario.protocol.limits && { remarks: (result) => limitsOf(result, scenario) };

function limitsOf(result: RunResult, { protocol, world, expect }: Scenario): Remark[] {
  const run: FinishedRun<unknown> = {
    options: world.options,
    // `did` is false for a fault that matched no node or changed nothing.
    faults: result.faults.filter(({ did }) => did),
    metrics: result.metrics,
    expected: expect.flatMap((check) => (check.type === "metric" ? check.metric : [])),
    endNs: result.virtualTimeNs,
    nodes: world.nodes.slice(0, world.nodes.length - (world.newcomers ?? 0)),
    clients: world.workload.members?.map(({ name }) => name),
    keys: world.workload.keys.count,
    target: world.workload.target,
    hasClientConnections: world.workload.network.fifo || world.workload.network.transport === "tcp",
    lackedInSyncReplicas: result.conditions?.syncShortfalls !== undefined,
    // A partition that names a client, such as "c1", or all "clients".
    partitionsClients: world.faults.some(
      ({ kind, params }) => hasEffect(kind, "partition") && /"c\d+"|"clients"/.test(JSON.stringify(params)),
    ),
  };
  const texts = (protocol.limits ?? []).map((limit) => {
    try {
      return limit(run);
    } catch (error) {
      return `one of the \`limits\` of ${protocol.name} threw: ${errorMessage(error)}`;
    }
  });
  // The kind decides which runs report the remark:
  // - `model.caveat`: only a scenario as written;
  // - `model.limit`: also its runs under a hunt's random faults;
  // - `checks.limit`, a limit on what is checked: also a hunt's generated scenarios.
  const kindOf = (index: number) => {
    const { isOfChecks, isOnlyAsWritten } = protocol.limits?.[index] ?? {};
    if (isOnlyAsWritten === true) return "model.caveat";
    return isOfChecks === true ? "checks.limit" : "model.limit";
  };
  return texts.flatMap((text, index) => (text ? remark(kindOf(index), `${protocol.name}.limits[${index}]`, text) : []));
}
