/**
 * The thresholds up to which a link, a CPU, a disk or a clock is *sound*, so that it excuses no violation of a liveness
 * guarantee. Anything worse has a *flaw*. Settings and faults count alike.
 *
 * A link's or a disk's delay is its p95, not its median. An operation waits for several messages and syncs, and on an
 * ordered link one late message holds back all that follow. So a quarter of them arriving 30 s late stops a cluster.
 */
import { p95 } from "../../../kernel/distribution.ts";
import { formatTime } from "../../../text/units.ts";
import type { World } from "../../../world/world.ts";

const MAX_LOSS = 0.1;
const MAX_DRIFT = 0.1;
/** A recovery takes several rounds of messages and syncs, and may be retried. So many delays must fit into a deadline. */
const DELAYS_PER_DEADLINE = 30;
/** An operation may be redirected, replicated and synced before its client times out. */
const DELAYS_PER_TIMEOUT = 10;

/** The longest sound delay. Only `progress` depends on operations that complete in time. */
export function delayLimitNs(guarantee: string, deadlineNs: number | undefined, timeoutNs: number): number {
  // Without a deadline, it is enough that a request and its reply fit into the timeout.
  if (deadlineNs === undefined) return timeoutNs / 2;
  const byDeadlineNs = deadlineNs / DELAYS_PER_DEADLINE;
  return guarantee === "progress" ? Math.min(byDeadlineNs, timeoutNs / DELAYS_PER_TIMEOUT) : byDeadlineNs;
}

/** As a clause. Undefined if this direction is sound. */
export function linkFlaw(world: World, from: number, to: number, limitNs: number): string | undefined {
  const flaw = (what: string): string => `the link from ${world.nameOf(from)} to ${world.nameOf(to)} ${what}`;
  if (!world.isOpen(from, to)) return flaw("is blocked");
  if (world.clogs.isFiltered({ from, to })) return flaw("holds messages back");

  const { loss, delayNs } = world.network.qualityOf(from, to);
  if (loss > MAX_LOSS) return flaw(`loses more than ${100 * MAX_LOSS}% of its messages`);
  return delayNs > limitNs ? flaw(`takes more than ${limitText(limitNs)}`) : undefined;
}

export const isSoundBothWays = (world: World, a: number, b: number, limitNs: number): boolean =>
  !linkFlaw(world, a, b, limitNs) && !linkFlaw(world, b, a, limitNs);

/** As a clause. Undefined if the node is sound. */
export function nodeFlaw(world: World, node: number, limitNs: number): string | undefined {
  const { id, cpu, storage, clockRate } = world.simulated(node);
  if (cpu.serviceNs > limitNs) return `${id} takes more than ${limitText(limitNs)} for a message`;
  if (storage.addedNs === Infinity) return `the disk of ${id} is stalled, full or failing`;
  if (p95(world.config.disk.sync) + storage.addedNs > limitNs) {
    return `the disk of ${id} takes more than ${limitText(limitNs)} for a sync`;
  }
  if (Math.abs(clockRate - 1) > MAX_DRIFT) return `the clock of ${id} is more than ${100 * MAX_DRIFT}% fast or slow`;
  return isThrottled(world, node, limitNs) ? `the bandwidth of ${id} is throttled` : undefined;
}

/** Messages differ in size, so only the traffic shows whether a throttle matters. */
export const isThrottled = ({ post }: World, node: number, limitNs: number): boolean =>
  (post.cards?.throttledDelayNs(node) ?? 0) > limitNs;

/** Whether a message would wait too long for the node's CPU, its network card or one of its links. */
export function isOverloaded(world: World, node: number, limitNs: number): boolean {
  const networkNs = Math.max(world.post.cards?.backlogNs(node) ?? 0, world.network.backlogNs(node, world.now));
  return world.simulated(node).cpu.backlogNs > limitNs || networkNs > limitNs;
}

const limitText = (limitNs: number): string => formatTime(Number(limitNs.toPrecision(2)));
