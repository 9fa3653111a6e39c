/**
 * The timers that are pending when a run ends. A protocol that is still due to act, for example to expire a lock, is not
 * judged before it has: a check of the final state waits for each of them once, for at most ten minutes.
 */
import { formatDuration } from "../../../text/units.ts";
import { SimulatedNode } from "../../../world/node/simulated-node.ts";
import type { World } from "../../../world/world.ts";
import { PATIENCE_NS } from "./continuation.ts";

interface PendingTimer {
  readonly owner: string;
  readonly name: string;
  readonly inNs: number;
}

/** Those of the running nodes and client programs, the earliest first. */
function pendingTimers(world: World): PendingTimer[] {
  const timers: PendingTimer[] = [];
  for (const { index } of [...world.nodes, ...world.clients]) {
    const owner = world.processOf(index);
    if (!(owner instanceof SimulatedNode) || !owner.isRunning || owner.clockRate === 0) continue;
    for (const { name, due } of owner.timers) {
      const inNs = Math.max(0, Math.ceil((due - owner.steadyNow) / owner.clockRate));
      timers.push({ owner: world.nameOf(index), name, inNs });
    }
  }
  return timers.sort((a, b) => a.inNs - b.inNs);
}

/** The time until the last timer fires that is worth waiting for. Undefined if there is none. */
export function timeToLastTimerNs(world: World): number | undefined {
  return pendingTimers(world).findLast(({ inNs }) => inNs <= PATIENCE_NS)?.inNs;
}

/** For a failure's message: the first timer that was too far off to wait for. Empty if there is none. */
export function distantTimerText(world: World): string {
  const timer = pendingTimers(world).find(({ inNs }) => inNs > PATIENCE_NS);
  if (timer === undefined) return "";
  return `; the timer \`${timer.name}\` of ${timer.owner} was still pending, due ${formatDuration(timer.inNs)} after the run`;
}
