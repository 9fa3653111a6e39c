/** The moves that act on a node. */
import { us } from "../../../kernel/time.ts";
import type { FaultStart } from "../actions.ts";
import { selectorOf } from "../fault-config.ts";
import { pickMessage, pickNode, pickProcess } from "../targets.ts";
import type { Walker } from "../walker.ts";

/** A fault of this kind on a node that is up. */
export const onNode =
  (kind: string) =>
  (walker: Walker): boolean => {
    const node = pickNode(walker, ({ isUp }) => isUp);
    return node !== undefined && walker.begin({ [kind]: node }) !== undefined;
  };

export function crash(walker: Walker, target = pickProcess(walker, ({ isUp }) => isUp)): FaultStart | undefined {
  const { walk, cluster } = walker;
  const nodesUp = walk.world.nodes.filter(({ isUp }) => isUp).length;
  const stopsLastNode = nodesUp === 1 && cluster.nodes.length > 1;
  if (target === undefined || (stopsLastNode && !cluster.context.allows("powerLoss"))) return undefined;
  return walker.begin({ crash: target });
}

/** Ends a fault before the other nodes can have noticed it. */
export function endAtOnce(walker: Walker, start: FaultStart | undefined): boolean {
  if (start === undefined) return false;

  walker.run(walker.walk.nowNs + walker.dice.pick([us(10), walker.cluster.hopNs]), 100);
  walker.end(start);
  return true;
}

export const bounce = (walker: Walker): boolean => endAtOnce(walker, crash(walker));

export function losePower(walker: Walker): boolean {
  const start = walker.begin({ crash: "all" }, 1);
  return walker.dice.chance(0.5) ? endAtOnce(walker, start) : start !== undefined;
}

/** A node that pauses with a message in flight to it handles that message much later. */
export function pause(walker: Walker): boolean {
  const receiver = walker.dice.chance(0.4) ? pickMessage(walker)?.to : undefined;
  if (receiver !== undefined) walker.focusOn(walker.cluster.nodes.indexOf(receiver));

  const target = pickProcess(walker, ({ isRunning }) => isRunning);
  return target !== undefined && walker.begin({ pause: target }) !== undefined;
}

export function command(walker: Walker): boolean {
  const { dice, cluster } = walker;
  const to = pickNode(walker, ({ isUp }) => isUp);
  if (to === undefined) return false;

  const { item, config } = dice.pick(cluster.commands);
  const directed = { ...config, params: { ...config.params, to: selectorOf(to) } };
  return walker.begin({ ...item, to }, dice.pick([2, 4]), directed) !== undefined;
}

/** Ends a fault, and puts the focus on the nodes that return. */
export function endFault(walker: Walker, start: FaultStart): boolean {
  const { endpointsOut } = start.fault;
  if (endpointsOut.length <= 2) walker.focusOn(...endpointsOut.map((name) => walker.cluster.nodes.indexOf(name)));
  walker.lastNewsNs = walker.walk.nowNs;
  return walker.end(start);
}

export function heal(walker: Walker): boolean {
  const { dice, walk } = walker;
  const active = [...walk.active.keys()];
  if (active.length === 0) return false;

  for (const start of dice.chance(0.3) ? active : [dice.pick(active)]) endFault(walker, start);
  return true;
}
