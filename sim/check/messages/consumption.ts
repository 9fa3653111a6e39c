/** What the workload's consumers received. A final read shows that a message is in the log, not that it was delivered. */
import type { Evidence } from "../evidence.ts";
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { formatInstant } from "../../text/times.ts";
import { count } from "../words.ts";
import type { Partition } from "./partitions.ts";

/** Consumers have stalled if they receive nothing new for this long, and for a quarter of the history. */
const MIN_STALL_NS = 2_000_000_000;

export const isFinalRead = ({ client }: Operation): boolean => client.startsWith("final-");

/** `hasIdleClients`: some client of the workload never started an operation, as a consumer that receives nothing. */
export function consumption(partitions: readonly Partition[], hasIdleClients: boolean): Evidence {
  let [acknowledged, unconsumed, oldestNs, lastNewNs, lastActiveNs] = [0, 0, Infinity, -1, 0];
  for (const partition of partitions) {
    const consumed = new Set<string>();
    for (const { value, operation } of partition.polled.filter((message) => !isFinalRead(message.operation))) {
      lastActiveNs = Math.max(lastActiveNs, operation.returnedAt);
      if (!consumed.has(valueText(value))) lastNewNs = Math.max(lastNewNs, operation.returnedAt);
      consumed.add(valueText(value));
    }
    for (const { value, operation } of partition.acknowledged) {
      acknowledged += 1;
      lastActiveNs = Math.max(lastActiveNs, operation.returnedAt);
      if (consumed.has(valueText(value))) continue;
      unconsumed += 1;
      oldestNs = Math.min(oldestNs, operation.returnedAt);
    }
  }
  const evidence = { count: acknowledged, noun: "acknowledged message" };
  if (unconsumed === 0) return evidence;
  const note = `only the final reader polled ${unconsumed === acknowledged ? "them" : count(unconsumed, "message")}`;
  const isSilent = lastActiveNs - Math.max(lastNewNs, oldestNs) > Math.max(MIN_STALL_NS, lastActiveNs / 4);
  if (!isSilent || (lastNewNs < 0 && !hasIdleClients)) return { ...evidence, note };
  const since = lastNewNs < 0 ? "any message" : `a new message after ${formatInstant(lastNewNs)}`;
  return { ...evidence, gap: `${note}, and no consumer received ${since}` };
}
