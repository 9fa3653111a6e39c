/** Recognizes a network fault that met no traffic, and so cannot have caused anything. */
import { faultRecord, hasEffect } from "../../../faults/kinds.ts";
import type { FaultSpan } from "../../../record/faults.ts";
import { observeFates } from "../fates.ts";
import type { Run } from "../../../run/run.ts";

/** Whether it is a partition in a run in which none dropped a message, or a fault of links that no message used. */
export function isIdle(fault: FaultSpan, run: Run): boolean {
  if (run.options.host !== undefined) return false;
  return hasEffect(fault.kind, "partition") ? havePartitionsDroppedNothing(run) : areLinksUnused(fault, run);
}

function havePartitionsDroppedNothing(run: Run): boolean {
  // Ordered links retransmit without a drop.
  if (run.scenario.world.network.fifo || run.world.post.transport?.wasUsed) return false;
  return !run.observer(observeFates)!.reasons.dropsAtPartition;
}

function areLinksUnused({ kind, data: { groups } }: FaultSpan, { world }: Run): boolean {
  if (faultRecord(kind)?.needs !== "message" || groups?.length !== 2) return false;

  const [near, far] = groups.map((names) => names.map((name) => world.endpoint(name)));
  const wasUsed = (a: number, b: number): boolean => world.network.wasUsed(a, b) || world.network.wasUsed(b, a);
  return !near!.some((a) => far!.some((b) => wasUsed(a, b)));
}
