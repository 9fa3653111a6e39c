/** `patronictl switchover`: the primary shuts down cleanly, releases the lock, and returns as a standby. */
import { seconds, type NodeId, type Request } from "../../../sim/protocol.ts";
import { backupsOf } from "../primary.ts";
import { isAtLeast } from "../replica.ts";
import { isPrimary, type Position } from "../state.ts";
import { walBytes } from "./lag.ts";
import { hasTag } from "./settings.ts";
import type { Context, State, Status } from "./state.ts";

/** Patroni's pause after a shutdown's checkpoint, and after a promotion. */
export const PAUSE = seconds(1);
/** The timeout of a call to another member's REST API. */
export const POLL = seconds(2);

/** Patroni's `is_failover_possible`. */
function isCandidate(node: NodeId, state: State, ctx: Context): boolean {
  const { options } = ctx;
  const lag = walBytes(state.log) - walBytes(state.log, state.acked[node] ?? 0);
  return (
    ctx.now - (state.ackedAt[node] ?? -Infinity) <= POLL &&
    !hasTag(node, "nofailover", options) &&
    (options.synchronous_mode === "off" || state.lock.synchronous.includes(node)) &&
    lag <= options.maximum_lag_on_failover
  );
}

/** The command names either the primary, as `--leader` does, or its successor, as `--candidate` does. */
export function onSwitchover(state: State, request: Request, ctx: Context): void {
  if (state.switchedFor === request.operation) return ctx.reply(request, { type: "ok" });
  if (!isPrimary(state) || state.stopping !== "no" || state.switchover !== null) {
    return ctx.reply(request, { type: "redirect", to: state.config.primary ?? undefined });
  }

  const candidate = request.value === ctx.self ? null : (request.value as NodeId);
  if (!backupsOf(ctx).some((node) => (candidate ?? node) === node && isCandidate(node, state, ctx))) {
    const error = candidate === null ? "no standby can be promoted" : `${candidate} cannot be promoted`;
    return ctx.reply(request, { type: "fail", error });
  }

  state.switchover = { leader: ctx.self, candidate };
  state.switchedFor = request.operation;
  ctx.setTimer("release", PAUSE);
  ctx.reply(request, { type: "ok" });
}

/** The former primary leaves the lock to any standby, and a standby to the candidate unless that is behind it. */
export function yieldsInSwitchover(
  { lock: { switchover } }: State,
  position: Position,
  statuses: { readonly [node: NodeId]: Status },
  self: NodeId,
): boolean {
  if (switchover === undefined) return false;
  if (switchover.leader === self) return Object.values(statuses).some(({ isEligible }) => isEligible);
  const candidate = statuses[switchover.candidate ?? self];
  return candidate !== undefined && candidate.isEligible && isAtLeast(candidate, position);
}
