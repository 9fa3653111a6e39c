/** A period without operations at the end of an aimed walk, for `converged` and for the invariants that have `onEnd`. */
import { ms } from "../../kernel/time.ts";
import { quietTimeOf } from "../../observe/checks/rules/calm.ts";
import { settlingTimeOf } from "../../protocol/invariants/settling.ts";
import { replicaGroups } from "../../walk/membership.ts";
import { agree } from "../../walk/settling.ts";
import type { AimedChecks } from "./checks.ts";
import type { Suspicion } from "./ending.ts";
import { isIdle } from "./moves/operations.ts";
import type { Walker } from "./walker.ts";

/** A phase of a walk's end is abandoned after so many steps. */
export const MAX_END_STEPS = 30_000;
/** An expiry may be noticed only when its timer fires for the second time. */
const EXPIRIES = 2.2;

export function suspectUnsettled(walker: Walker, checks: AimedChecks): Suspicion | undefined {
  const { walk, cluster } = walker;
  const { world } = walk;
  const lastStep = walk.steps + MAX_END_STEPS;
  const runTo = (untilNs: number): boolean =>
    walker.run(untilNs, lastStep - walk.steps) && walk.nowNs >= Math.floor(untilNs);

  const isAnyBusy = (): boolean =>
    cluster.clients.some((client) => world.isUp(world.clients[client.index]!.index) && !isIdle(walker, client));
  while (isAnyBusy()) {
    if (!runTo(walk.nowNs + cluster.workload.timeout / 8)) return undefined;
  }
  const quietFromNs = walk.nowNs;

  /** Looks at doubling intervals. True only if the time is up, and the condition still does not hold. */
  const staysUnmet = (isMet: () => boolean, withinNs: number): boolean => {
    for (let waitNs = 2 * cluster.hopNs; waitNs < 2 * withinNs; waitNs *= 2) {
      if (!runTo(quietFromNs + Math.min(waitNs, withinNs)) || isMet()) return false;
    }
    return !isMet();
  };

  const { protocol } = cluster.template;
  const hasAgreed = (): boolean =>
    replicaGroups(
      protocol,
      world.nodes.flatMap((node) => node.acting ?? []),
    ).every(agree);
  if (checks.convergedNs > 0 && staysUnmet(hasAgreed, checks.convergedNs)) return { check: "converged", quietFromNs };
  if (checks.endInvariants.length === 0) return undefined;

  const violated = () => world.watch.previewEnd(checks.endInvariants, 0, walk.nowNs)[0]?.invariant;
  const check = staysUnmet(() => violated() === undefined, timeToSettleNs(walker, checks)) ? violated() : undefined;
  return check === undefined ? undefined : { check, quietFromNs };
}

/** Unless the protocol says how long it needs, it may be waiting for any of its timers or expiries. */
function timeToSettleNs({ walk, cluster, learned }: Walker, { tail }: AimedChecks): number {
  const { protocol, world } = cluster.template;
  const quietNs = Math.max(ms(tail.quietMs), quietTimeOf(protocol, world.options));
  const isDeclared = cluster.context.plan.settleMs !== undefined || settlingTimeOf(protocol, world.options) > 0;

  const timersNs = walk.processes.flatMap(({ timers }) => timers.map(({ due }) => due - walk.nowNs));
  const pendingNs = Math.max(0, ...timersNs);
  const furtherNs = isDeclared ? Math.min(pendingNs, quietNs) : EXPIRIES * Math.max(pendingNs, ...learned.durationsNs);
  return quietNs + furtherNs + cluster.timescaleNs;
}
