/** The moves that set clocks wrong. A clock has at most one error at a time, and never shows less than zero. */
import { ms, NS_PER_US } from "../../../kernel/time.ts";
import { formatDuration } from "../../../scenario/values/quantities.ts";
import type { WalkAction } from "../actions.ts";
import { DAY_NS } from "../learned.ts";
import { pickNode, pickProcess } from "../targets.ts";
import { knownDurationNs, waitLong } from "../waits.ts";
import { logUniform, UNTIL_HEALED, type Walker } from "../walker.ts";
import { crash, endAtOnce } from "./nodes.ts";
import { invoke, isIdle, update } from "./operations.ts";

/** A scenario's length and all of its jumps must fit into virtual time together. */
const MAX_TOTAL_NS = 40 * DAY_NS;

const isJump = (action: WalkAction): boolean => action.type === "begin" && action.fault.config.kind === "skew";

/** The size of each jump among the actions. */
export const jumpsNsIn = (actions: readonly WalkAction[]): number[] =>
  actions.flatMap((action) =>
    action.type === "begin" && isJump(action) ? Math.abs(action.fault.config.params.value.by) : [],
  );

const wholeMicroseconds = (lengthNs: number): number => Math.trunc(lengthNs / NS_PER_US) * NS_PER_US;

function jump(walker: Walker, nodes: readonly string[], wantedNs: number): boolean {
  const { walk, dice, habits } = walker;
  const byNs = wholeMicroseconds(Math.max(wantedNs, -walk.nowNs));
  const totalNs = jumpsNsIn(walk.actions).reduce((sumNs, sizeNs) => sumNs + sizeNs, Math.abs(byNs));
  if (nodes.length === 0 || byNs === 0 || totalNs > MAX_TOTAL_NS) return false;

  for (const start of [...walk.active.keys()].filter(isJump)) {
    const { nodes: skewed } = start.fault.item["skew"] as { readonly nodes: readonly string[] };
    if (skewed.some((node) => nodes.includes(node))) walker.end(start);
  }

  const by = `${byNs < 0 ? "-" : ""}${formatDuration(Math.abs(byNs))}`;
  return (
    walker.begin({ skew: { nodes, by, reset: true } }, dice.pick([...habits.lifetimes, UNTIL_HEALED])) !== undefined
  );
}

/** Moves one clock, all others, or all. Within a declared bound, it may move the one and the others apart. */
export function moveClocks(walker: Walker, target = pickProcess(walker)!): boolean {
  const { dice, cluster, limits } = walker;
  const everyone = [...cluster.nodes, ...cluster.programs];
  const others = everyone.filter((name) => name !== target);

  const anySizeNs = dice.chance(0.5) ? knownDurationNs(walker) : logUniform(dice, ms(1), limits.jumpNs);
  const sizeNs = limits.isJumpAssumed && dice.chance(0.7) ? limits.jumpNs : Math.min(limits.jumpNs, anySizeNs);
  const byNs = dice.pick([sizeNs, -sizeNs]);

  const movesApart = limits.isJumpAssumed && dice.chance(1 / 3);
  if (!movesApart) return jump(walker, dice.pick([[target], [target], others, everyone]), byNs);

  const hasMoved = jump(walker, [target], byNs);
  return jump(walker, others, -byNs) || hasMoved;
}

/** A node's clock is set while it restarts, so the node cannot notice the jump. */
export function restartWithJump(walker: Walker): boolean {
  const node = pickNode(walker, ({ isUp }) => isUp);
  const outage = node && crash(walker, node);
  if (!outage) return false;

  const sizeNs = Math.min(walker.limits.jumpNs, knownDurationNs(walker) * walker.dice.pick([1, 3]));
  jump(walker, [node], walker.dice.pick([-sizeNs, -sizeNs, sizeNs]));
  return endAtOnce(walker, outage);
}

/** The other clocks jump ahead of this node's, as far as is allowed. */
export function leaveBehind(walker: Walker, node: string): void {
  const { cluster, limits, learned } = walker;
  const others = [...cluster.nodes, ...cluster.programs].filter((name) => name !== node);
  // A larger jump would only rule out the checks of liveness.
  const sizeNs = Math.min(limits.jumpNs, 2 * Math.max(...learned.durationsNs));
  jump(walker, others, sizeNs);
  if (limits.isJumpAssumed) jump(walker, [node], -sizeNs);
}

/** All clocks show the time of an earlier operation again, and its client repeats it. */
export function repeatInstant(walker: Walker): boolean {
  const { dice, walk, cluster, limits } = walker;
  if (cluster.clients.length === 0 || [...walk.active.keys()].some(isJump)) return false;

  // The node may also have seen a much later time.
  if (dice.chance(0.5)) {
    const wish = { key: dice.pick(cluster.keys), to: dice.pick(walk.world.serving) };
    update(walker, wish);
    waitLong(walker);
    update(walker, wish);
  }

  const lastChange = walk.actions.findLast((action) => isJump(action.type === "end" ? action.start : action));
  const earliestNs = Math.max(lastChange?.atNs ?? 0, walk.nowNs - limits.jumpNs + ms(1));
  const invocations = walk.actions.filter((action) => action.type === "invoke").filter(({ atNs }) => atNs > earliestNs);
  if (invocations.length === 0) return false;

  const { operation, atNs } = dice.pick(invocations);
  const client = cluster.clients.find(({ index }) => index === operation.client)!;
  return isIdle(walker, client) && jump(walker, cluster.nodes, atNs - walk.nowNs) && invoke(walker, client, operation);
}
