/** The distinct statements that a run's services sent, and whether a fault interrupted them. */
import type { RequestRecord } from "../../runtime/process.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { DeploymentOptions } from "../../scenario/services/config.ts";
import type { StatementResult } from "../../result/services.ts";

/** Keys that are built from names, such as `user:alice`, can make any number of statements. */
const MAX_STATEMENTS = 100;

/**
 * No fault starts once `check` has begun, so the statements of `check` are left out. `delayNs` is how long a late
 * `setup` has postponed `check`.
 */
export function statementsOf(
  allRequests: readonly RequestRecord[],
  scenario: Scenario,
  delayNs: number,
): StatementResult[] {
  const services = scenario.deployment?.services ?? [];
  const checkFromNs = (scenario.world.options as unknown as DeploymentOptions).checkFromNs + delayNs;
  const requests = allRequests.filter(({ sentNs, operation }) => sentNs <= checkFromNs || operation >= 0);
  const senders = new Map(services.flatMap(({ name, instances }) => instances.map((node) => [node, name] as const)));
  const found = new Map<string, StatementResult>();
  // Some statements, such as a broker's acknowledgement, never get a reply.
  const answered = new Set(requests.flatMap(({ statements, isAnswered }) => (isAnswered ? statements : [])));
  for (const { from, statements, isBefore, isAfter, isAbandoned, isAnswered, faults = [] } of requests) {
    const service = senders.get(from);
    if (service === undefined) continue;
    for (const statement of statements) {
      const key = `${service} ${statement}`;
      const known = found.get(key);
      // If a process ended with the request open, a missing reply counts as an interruption before the statement. If no
      // reply was due and the request started a fault after it had left, that counts as one after it.
      const isOpen = isAbandoned === true && isAnswered !== true;
      const lacksReply = isOpen && answered.has(statement);
      const wasLast = isOpen && !lacksReply && faults.some(({ step }) => step !== "sending");
      const interruptedBefore = isBefore ?? (lacksReply || known?.interruptedBefore === true);
      const interruptedAfter = isAfter ?? (wasLast || known?.interruptedAfter === true);
      found.set(key, { service, statement, interruptedBefore, interruptedAfter });
    }
  }
  return [...found.values()].slice(0, MAX_STATEMENTS);
}
