/** Whom a drawn fault strikes: nodes by name, or by selectors such as `leader`, which find their victim when it hurts. */
import type { Shape } from "../../protocol.ts";
import type { ServicesScene } from "../services/random.ts";
import type { Dice } from "./dice.ts";
import type { Reach } from "./reach.ts";

/** What a schedule is drawn for, as far as draws go by it. */
export interface Scene {
  readonly nodes: readonly string[];
  /** Zones that nodes stand in; none unless the scenario names some. */
  readonly zones: readonly string[];
  /** The protocol's events, for faults to wait for; none where it declares none. */
  readonly events: readonly string[];
  /** The protocol elects leaders. */
  readonly hasLeader: boolean;
  /** Messages cost service time. */
  readonly hasServiceTime: boolean;
  /** What is corrupted is noticed and dropped. */
  readonly hasChecksum: boolean;
  /** The protocol says of itself that a node halts which finds its disk damaged. */
  readonly haltsOnDamage: boolean;
  /** What operators may ask, by command. */
  readonly commands?: { readonly [command: string]: Shape };
  /** By part of the protocol: the nodes that run it. */
  readonly parts?: { readonly [part: string]: readonly string[] };
  /** Clients that are programs: they crash and pause too. */
  readonly programs?: readonly string[];
  /** The clients among those that the schedule may target, and whether they are programs. */
  readonly targetedClients?: { readonly names: readonly string[]; readonly arePrograms: boolean } | undefined;
  /** To which later versions nodes may be upgraded. */
  readonly versions?: readonly number[];
  /** Set if the scenario has `services`. */
  readonly services?: ServicesScene | undefined;
  /** Where a schedule may not strike everybody. */
  readonly reach?: Reach | undefined;
  /** Whoever is to be struck each time; undefined: it is drawn. */
  readonly target?: SelectorText | undefined;
}

/** A node's name, a selector's word, or a list of those, as the file has it. */
export type SelectorText = string | readonly string[];

export const majorityOf = (nodes: readonly string[]): number => Math.floor(nodes.length / 2) + 1;

/** One node. */
export function victim(dice: Dice, { nodes, hasLeader, target, reach }: Scene): string {
  if (typeof target === "string") return target;
  if (reach !== undefined) return dice.pick(reach.among);
  if (hasLeader && dice.chance(0.35)) return dice.pick(["leader", "leader", "follower"]);
  return dice.chance(0.25) ? "random" : dice.pick(nodes);
}

/** One node, mostly, or several, at most a minority. */
export function victims(dice: Dice, scene: Scene): SelectorText {
  if (scene.target !== undefined) return scene.target;
  if (scene.reach !== undefined) return within(dice, scene.reach, dice.chance(0.6) ? 1 : scene.reach.among.length / 2);
  const most = scene.nodes.length - majorityOf(scene.nodes);
  if (most < 2 || dice.chance(0.6)) return victim(dice, scene);
  if (scene.zones.length > 1 && dice.chance(0.3)) return `zone(${dice.pick(scene.zones)})`;
  if (dice.chance(0.3)) return "minority";
  if (scene.hasLeader && dice.chance(0.3)) return ["leader", "follower"];
  return dice.some(scene.nodes, dice.whole(2, most));
}

/** One of those who may be struck, or so many at most. */
function within(dice: Dice, { among, atMost }: Reach, most: number): SelectorText {
  const chosen = dice.some(among, dice.whole(1, Math.max(1, Math.min(atMost, Math.floor(most)))));
  return chosen.length === 1 ? (chosen[0] as string) : chosen;
}

/** As {@link victims}, or more than a protocol can stand for long: a majority, or all. */
export function anyVictims(dice: Dice, scene: Scene): SelectorText {
  if (scene.target !== undefined || scene.nodes.length < 2 || !dice.chance(0.15)) return victims(dice, scene);
  if (scene.reach !== undefined) return within(dice, scene.reach, scene.reach.among.length);
  return dice.pick(["majority", "all"]);
}

/** As {@link anyVictims}; of clients that are programs now and then one, for what it has half done. */
export function anyProcess(dice: Dice, scene: Scene): SelectorText {
  const { programs = [], target } = scene;
  return target === undefined && programs.length > 0 && dice.chance(0.25) ? dice.pick(programs) : anyVictims(dice, scene);
}

/** Two sides that do not see each other. */
export function sides(dice: Dice, scene: Scene): readonly SelectorText[] {
  const { nodes, zones, hasLeader, reach } = scene;
  if (reach !== undefined) return [[victims(dice, scene)].flat(), "rest"];
  if (hasLeader && dice.chance(0.3)) return dice.pick([[["leader"], "rest"], [["leader", "follower"], "rest"]]);
  if (zones.length > 1 && dice.chance(0.3)) return [[`zone(${dice.pick(zones)})`], "rest"];
  if (nodes.length > 2 && dice.chance(0.2)) return ["minority", "rest"];
  return [dice.some(nodes, dice.whole(1, nodes.length - 1)), "rest"];
}

/** Two ends of a link, which are not the same. */
export function ends(dice: Dice, scene: Scene): readonly [string, string] {
  const { nodes, hasLeader, reach } = scene;
  const target = scene.target ?? (reach && dice.pick(reach.among));
  if (typeof target === "string") return dice.chance(0.5) ? [target, "rest"] : ["rest", target];
  if (hasLeader && dice.chance(0.35)) return dice.pick([["leader", "follower"], ["follower", "leader"]] as const);
  const [from, to] = dice.shuffle(nodes) as [string, string];
  return [from, to];
}
