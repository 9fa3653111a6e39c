/**
 * Keeps a generated load within what the run's options can serve. With one entry in flight and a round trip of 30 ms, a
 * leader commits 33 entries a second. At a fixed rate, every operation that waits is also retried, so the backlog of a
 * correct protocol never drains.
 *
 * Such a run gets a closed loop, in which each client has one operation open, and retries that are far enough apart.
 */
import { median } from "../../../kernel/distribution.ts";
import { NS_PER_MS } from "../../../kernel/time.ts";
import { parseDistribution } from "../../../scenario/values/distributions.ts";
import { parseRate } from "../../../scenario/values/quantities.ts";
import type { RunContext } from "../context.ts";
import { clientCount, isFields, millisecondsOf, omit, time, type Fields, type SwarmData } from "../data.ts";
import { closedLoop, MAX_CLOSED_LOOP_LOAD } from "./pace.ts";

/** The median of the default latency, and of the default sync. */
const DEFAULT_DELAY_MS = 1;
/** The share of the capacity for new operations, and again for retries. The rest lets a replica catch up. */
const USABLE_SHARE = 1 / 4;

/** `workload` is complete, and `base.workload` is the same without the generated pace. */
export function withinCapacity(context: RunContext, base: SwarmData, workload: Fields): Fields {
  const { plan, stated, timescaleMs } = context;
  const hasOwnPace = ["rate", "think", "script", "bursts", "arrivals", "from"].some((key) => key in base.workload!);
  if (plan.operationsPerRoundTrip === undefined || hasOwnPace) return workload;

  const capacityPerMs = plan.operationsPerRoundTrip / roundTripMs(base);
  if (requestsPerMs(workload) <= capacityPerMs) return workload;

  const usablePerMs = USABLE_SHARE * capacityPerMs;
  const pace = closedLoop(workload, Math.min(usablePerMs, MAX_CLOSED_LOOP_LOAD / timescaleMs));
  const paced = { ...pace, ...omit(workload, ["rate", "arrivals", "think"]) };

  const { retry } = workload;
  if (!isFields(retry) || stated.workload?.["retry"] !== undefined) return paced;
  const afterMs = Math.max(millisecondsOf(retry["after"]) ?? 0, clientCount(workload) / usablePerMs);
  return { ...paced, retry: { ...retry, after: time(afterMs) } };
}

/** A message and its acknowledgement, each after a sync. */
function roundTripMs({ network, disk }: SwarmData): number {
  const sync = isFields(disk) ? disk["sync"] : undefined;
  return 2 * (medianMs(network?.["latency"]) + medianMs(sync));
}

function medianMs(distribution: unknown): number {
  if (typeof distribution !== "string") return DEFAULT_DELAY_MS;
  try {
    return median(parseDistribution(distribution)) / NS_PER_MS;
  } catch {
    // A stated value may name a file of samples. If it is invalid, the scenario's reader says so.
    return DEFAULT_DELAY_MS;
  }
}

/** How many requests the clients send on average, once there is a backlog and each operation waits until its timeout. */
function requestsPerMs(workload: Fields): number {
  const { rate, retry, hedge, timeout, until } = workload;
  const timeoutMs = millisecondsOf(timeout) ?? Infinity;
  const retryMs = (isFields(retry) ? millisecondsOf(retry["after"]) : undefined) ?? timeoutMs;
  const copies = isFields(hedge) ? 2 : 1;
  if (!Array.isArray(rate)) return (copies * clientCount(workload)) / retryMs;

  const attempts = retryMs < timeoutMs ? timeoutMs / retryMs : 1;
  return copies * attempts * meanPerMs(rate, millisecondsOf(until)!);
}

/** The last stage may have no length, and then lasts until the clients stop. */
function meanPerMs(stages: readonly Fields[], untilMs: number): number {
  let operations = 0;
  let leftMs = untilMs;
  for (const stage of stages) {
    const lengthMs = Math.min(leftMs, millisecondsOf(stage["for"]) ?? leftMs);
    const perSecond = parseRate(String(stage["rate"]), { orZero: true });
    operations += (perSecond * lengthMs) / 1_000;
    leftMs -= lengthMs;
  }
  return operations / untilMs;
}
