/**
 * The operator's commands that the walks (short random schedules) of one cluster choose from. `commandItems`
 * generates them as items of a scenario's `faults`. Once that scenario is loaded, `walkCommands` converts them for
 * the walks.
 */
import type { Value } from "../../protocol.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { commandsOf, nodesByPart } from "../../scenario/random/item.ts";
import type { Scene } from "../../scenario/random/victims.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { WalkCommand } from "../../walk/moves.ts";
import type { Selector } from "../../world/config.ts";
import { commandValue } from "../../world/faults/command.ts";
import type { RunContext } from "../swarm/context.ts";
import type { Fields } from "../swarm/data.ts";
import { focusedCommands, sampleCommands } from "../swarm/faults/actions.ts";

/** The share of the clusters that have commands. A command may withdraw a guarantee, which the others then check. */
const COMMAND_SHARE = 0.8;
/** The commands, each with its random arguments, that one cluster gets. */
const SAMPLES = 24;

/** Random commands as items of `faults`. Their time is a placeholder, because a walk decides when to send one. */
export function commandItems(context: RunContext, dice: Dice): Fields[] {
  const { protocol, nodes } = context;
  const reach = { among: nodes, atMost: Math.max(1, (nodes.length - 1) >> 1) };
  // A `Scene` describes the cluster for any random fault. Commands need none of these fields.
  const unused = {
    zones: [],
    events: [],
    hasLeader: false,
    hasServiceTime: false,
    hasChecksum: true,
    haltsOnDamage: false,
  };
  const scene: Scene = { ...unused, nodes, reach, commands: commandsOf(protocol), parts: nodesByPart(protocol, nodes) };
  const names = dice.chance(COMMAND_SHARE) ? focusedCommands(context, dice) : [];
  return sampleCommands(names, SAMPLES, { scene, dice }).map((item) => ({ at: "1ms", ...item }));
}

function namesIn(selector: Selector): string[] {
  if (selector.type === "list") return selector.of.flatMap(namesIn);
  return selector.type === "node" ? [selector.node] : [];
}

/** The loaded scenario's commands. `items` are the same commands as they were written, in the same order. */
export function walkCommands({ world, protocol }: Scenario, items: readonly Fields[]): WalkCommand[] {
  const faults = world.faults.filter(({ isCommand }) => isCommand === true);
  return faults.flatMap(({ kind: name, params }, at) => {
    const value: Value | undefined = commandValue(commandsOf(protocol)[name]!, params.value, namesIn);
    return value === undefined ? [] : { name, value, written: items[at]![name] };
  });
}
