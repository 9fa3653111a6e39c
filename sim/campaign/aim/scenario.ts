/** Writes an aimed walk as a scenario, whose ordinary run repeats it. */
import { ms, NS_PER_MS, us } from "../../kernel/time.ts";
import { NO_GUARANTEES } from "../../scenario/protocol/added-guarantees.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { Fields, SwarmData } from "../swarm/data.ts";
import { withDeadlines } from "../swarm/timeline.ts";
import { faultItemsOf, scriptItemOf, withActions } from "./actions.ts";
import { guaranteedUnder, type AimedChecks } from "./checks.ts";
import { catchUpNsOf, type Suspicion } from "./ending.ts";
import type { AimedWalk } from "./walk.ts";

/**
 * The scenario has only the suspected check, or without a suspicion those that walks cannot make. The others may need
 * another ending. Undefined if the protocol guarantees none of them under the walk's faults.
 */
export function scenarioOfWalk(walk: AimedWalk, checks: AimedChecks, suspicion?: Suspicion): SwarmData | undefined {
  const { cluster, seed } = walk.start;
  const faults = faultItemsOf(walk.actions, walk.nowNs);
  const catchUpNs = catchUpNsOf(walk) ?? 0;

  const guaranteed = withDeadlines(guaranteedUnder(cluster, faults).expect, (deadlineMs, name) =>
    name === "converged" ? deadlineMs + catchUpNs / NS_PER_MS : deadlineMs,
  );
  const wanted = suspicion === undefined ? checks.ofOrdinaryRuns : [suspicion.check];
  const isInvariant = suspicion !== undefined && !Object.hasOwn(checks.expect, suspicion.check);
  const names = wanted.filter((name) => Object.hasOwn(guaranteed, name));
  if (names.length === 0 && !isInvariant) return undefined;
  const expect = { invariants: true, ...Object.fromEntries(names.map((name) => [name, guaranteed[name]])) };

  // The run has the quiet period of a generated one, so that a correct protocol passes it too.
  const { quietMs, finalAfterMs } = checks.tail;
  const { timeout } = cluster.workload;
  const untilNs = (suspicion?.quietFromNs ?? walk.nowNs) + us(2);
  const quietUntilNs = Math.max(untilNs, cluster.ownFaultsUntilNs) + timeout + catchUpNs + ms(quietMs);
  const durationNs = Math.max(quietUntilNs, walk.nowNs + us(2));
  const hasFinalReads = suspicion === undefined && finalAfterMs !== undefined;
  const final = hasFinalReads && { final: { after: formatDuration(timeout + catchUpNs + ms(finalAfterMs)) } };

  const data = withActions(cluster.base, faults, [...(cluster.situation?.script ?? []), ...scriptOf(walk)]);
  const workload = data.workload && {
    workload: workloadOf(data.workload, { until: formatDuration(untilNs), ...final }),
  };
  return { ...data, seed, duration: formatDuration(durationNs), ...workload, expect, ...NO_GUARANTEES };
}

function scriptOf({ actions, start: { cluster } }: AimedWalk): Fields[] {
  const invocations = actions.filter((action) => action.type === "invoke");
  return invocations.map(({ atNs, operation }) => {
    const node = operation.to === undefined ? undefined : cluster.config.nodes[operation.to];
    return scriptItemOf(atNs, operation, cluster.clientNames[operation.client]!, node);
  });
}

/** Without a script, the clients would generate operations. */
function workloadOf(workload: Fields, times: Fields): Fields {
  return "script" in workload || workload["clients"] === 0
    ? { ...workload, ...times }
    : { ...workload, ...times, script: [] };
}
