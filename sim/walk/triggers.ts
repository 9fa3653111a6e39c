/** Picks and plays the *triggers* that start a round of a walk: a timer, a client's operation or an operator's command. */
import { insideOf } from "../protocol/parts.ts";
import type { Dice } from "../scenario/random/dice.ts";
import { TXN } from "../world/clients/steps.ts";
import type { Pending } from "./agenda.ts";
import type { Invocation, WalkCommand } from "./moves.ts";
import type { Walk } from "./walk.ts";

const MAX_TRANSACTION_STEPS = 3;
/** Including those that were refused or redirected. */
export const MAX_COMMANDS = 10;

/** The probability of picking among the timers that can fire next, rather than among all. */
const IN_TURN_SHARE = 0.8;
/** The probability of picking among the preferred operations, if the mix has any. */
const PREFERRED_SHARE = 0.9;

/**
 * Picks one of the timers with the same name, usually the next due. Waiting for a later one would make the others fire
 * first, and start their own rounds.
 */
export function timerAmong(timers: readonly Pending[], dice: Dice): Pending {
  const dueNs = Math.min(...timers.map((timer) => timer.dueNs));
  const inTurn = timers.filter((timer) => timer.earliestNs < dueNs || timer.dueNs === dueNs);
  return dice.pick(dice.chance(IN_TURN_SHARE) ? inTurn : timers);
}

/**
 * A random operation of the client's mix, usually `wanted`. The walk's first operation is usually not a read, because
 * a read would observe nothing yet.
 */
export function invocationOf(
  walk: Walk,
  dice: Dice,
  client: number,
  wanted: string | undefined,
): Invocation | undefined {
  const { workload, keys } = walk.setup;
  const mix = workload.members?.[client]?.operations ?? workload.operations;
  const allowed = mix.filter(({ weight }) => weight > 0).map(({ f }) => f);
  if (allowed.length === 0) return undefined;

  const isFirst = walk.invocations === 0;
  const preferred = allowed.filter((f) => (isFirst ? f !== "read" : f === wanted));
  const usesPreferred = preferred.length > 0 && dice.chance(PREFERRED_SHARE);
  const f = dice.pick(usesPreferred ? preferred : allowed);
  if (f !== TXN || workload.transactions === undefined) return { f, key: dice.pick(keys) };

  const { length, write } = workload.transactions;
  const [minSteps, maxSteps] = length;
  const count = Math.max(minSteps, dice.whole(1, Math.min(maxSteps, MAX_TRANSACTION_STEPS)));
  return { f, key: "", steps: Array.from({ length: count }, () => [dice.pick(["r", write]), dice.pick(keys)]) };
}

/** A part's command goes only to the nodes that run it. */
export function receiversOf({ setup: { topology }, members }: Walk, { name }: WalkCommand): readonly number[] {
  const part = insideOf(topology.protocol.parts, name)?.part;
  return part === undefined ? members : members.filter((node) => topology.runsPart(node, part));
}

/** Follows one redirect, and returns the node that got the command last. */
export function giveCommand(walk: Walk, command: WalkCommand, node: number): number {
  walk.play({ type: "command", command, node, picks: [] });
  const reply = walk.operatorReply;
  if (reply?.type !== "redirect") return node;

  const redirectTarget = receiversOf(walk, command).find((receiver) => walk.hosts[receiver]!.id === reply.to);
  if (redirectTarget === undefined) return node;

  walk.play({ type: "command", command, node: redirectTarget, picks: [] });
  return redirectTarget;
}
