/**
 * A fault can go on delaying a cluster after it has ended, and a deadline counts only from when that is over. Suppose
 * that a partition heals at 10 s, and TCP next retransmits at 14 s. No protocol can recover before then. The same holds
 * for a message or a sync that began under a fault of 30 s delay: it still takes its 30 s. On the real host, a
 * crash lasts until the node's new process has started.
 */
import type { Verdict } from "../../../check/verdict.ts";
import type { Run } from "../../../run/run.ts";
import { formatDuration } from "../../../text/units.ts";
import type { World } from "../../../world/world.ts";

/** What delays a period for longest, of all that earlier faults have caused. */
function longestDelay({ post, lingering, relaunchedNs }: World, sinceNs: number): { cause: string; untilNs: number } {
  // A fault that ended after `sinceNs` was harmless, or it would have started a later period. It postpones nothing.
  const earlier = lingering.filter(({ faultEndNs }) => faultEndNs <= sinceNs);
  return [
    { cause: "TCP backed off", untilNs: post.transport?.resumesNs ?? 0 },
    ...earlier.map(({ untilNs }) => ({ cause: "a delayed message or sync was in progress", untilNs })),
    { cause: "a process was starting", untilNs: relaunchedNs },
  ].reduce((longest, delay) => (delay.untilNs > longest.untilNs ? delay : longest));
}

/** Until when the faults before a period delay anything in it. */
export const lingersUntilNs = (world: World, sinceNs: number): number => longestDelay(world, sinceNs).untilNs;

/** By how much the faults before `sinceNs` extend a deadline, and why. Undefined if they do not. */
export function lingeringOf(world: World, sinceNs: number): { addedNs: number; why: string } | undefined {
  const { cause, untilNs } = longestDelay(world, sinceNs);
  const addedNs = untilNs - sinceNs;
  if (addedNs <= 0) return undefined;
  return { addedNs, why: `${cause} for ${formatDuration(addedNs)} after the last fault, which extends the limit` };
}

/**
 * Runs `check` with the limit `withinNs`, which it counts from the last fault. If it fails, it runs again with a limit
 * that is longer by the time for which faults lingered. If the run ends before that deadline, a failure becomes unknown.
 */
export function afterLingering(
  { world, faults }: Run,
  withinNs: number,
  check: (withinNs: number) => Verdict,
): Verdict {
  const verdict = check(withinNs);
  const lingering = lingeringOf(world, faults.lastChangeNs);
  if (verdict.verdict !== "fail" || lingering === undefined) return verdict;

  const { addedNs, why } = lingering;
  const extended = check(withinNs + addedNs);
  const hasDeadlinePassed = faults.lastChangeNs + addedNs + withinNs <= world.now;
  if (extended.verdict !== "fail" || hasDeadlinePassed) return { ...extended, detail: `${extended.detail} (${why})` };
  return { ...extended, failure: undefined, verdict: "unknown", detail: `${why} beyond the end of the run` };
}
