/**
 * The *reach* of random faults: which nodes they may target, and how many at once. For example,
 * `random: { nodes: role(broker), atMost: minority }`.
 *
 * An `Item` is one generated fault. The `Scene` describes the cluster for which faults are generated, and its
 * `programs` are the clients that run the protocol's own code. `Dice` is the seeded source of randomness.
 */
import { isWithin } from "../../world/network/link.ts";
import type { Selector } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import type { Dice } from "./dice.ts";
import type { RandomParams } from "./item.ts";
import { drawableIn, lacksTargets } from "./kinds.ts";
import type { Item, Span } from "./schedule.ts";
import type { Scene } from "./victims.ts";

export interface Reach {
  /** Node names, and selectors such as `leader` that are resolved only when the fault starts. */
  readonly among: readonly string[];
  /** The maximum number of faulty nodes at once. It is infinite by default. */
  readonly atMost: number;
}

/**
 * The reach that a `random` item sets, or undefined if it sets none. A `minority` or `random` selector is sampled once,
 * for the whole run.
 */
export function reachOf(
  { nodes: selector, atMost }: RandomParams,
  file: ScenarioFile,
  scene: Scene,
  zones: readonly string[],
  dice: Dice,
): Reach | undefined {
  if (selector === undefined && atMost === undefined) return undefined;

  const { nodes, hasLeader } = scene;
  const cluster = { nodes, zones, roles: file.roleOf ?? [], parts: scene.parts ?? {}, clients: scene.programs ?? [] };
  const named = selector === undefined ? nodes : [...new Set(namesOf(selector, cluster, dice))];
  const dynamicTargets = selector === undefined && hasLeader ? ["leader", "follower"] : [];
  return {
    among: [...named, ...dynamicTargets],
    atMost: atMost === "minority" ? Math.floor((named.length - 1) / 2) : (atMost ?? Infinity),
  };
}

/**
 * The scene for generating faults with this reach. Without `nodes`, client programs may be targets. With it, only the
 * clients that it names are.
 */
export function sceneWithin(scene: Scene, reach: Reach | undefined, { nodes }: RandomParams): Scene {
  if (nodes === undefined) return { ...scene, reach };

  const isClient = (name: string): boolean => /^c[1-9]\d*$/.test(name) || scene.programs?.includes(name) === true;
  const names = (reach?.among ?? []).filter((name) => isClient(name) && !scene.nodes.includes(name));
  const arePrograms = (scene.programs ?? []).length > 0;
  return { ...scene, reach, programs: [], ...(names.length > 0 && { targetedClients: { names, arePrograms } }) };
}

/** Whether a target is a node or client by name, as opposed to a selector such as `leader`. */
export const isNamed = (name: string, { nodes, targetedClients }: Scene): boolean =>
  nodes.includes(name) || targetedClients?.names.includes(name) === true;

interface SelectableNodes {
  readonly nodes: readonly string[];
  /** The zone of each node. It is empty if there are no zones. */
  readonly zones: readonly string[];
  readonly roles: readonly string[];
  readonly clients: readonly string[];
  readonly parts: NonNullable<Scene["parts"]>;
}

/**
 * The nodes that run a part of a composed protocol. If it has instances (`shard-1`, `shard-2`), those of a random
 * one.
 */
function nodesRunning(part: string, { parts }: SelectableNodes, dice: Dice): readonly string[] {
  const instances = Object.keys(parts).filter((name) => name.replace(/-\d+$/, "") === part);
  return parts[part] ?? parts[dice.pick(instances)] ?? [];
}

/** Resolves a selector to node names. One that depends on the run's state, such as `leader`, stays as text. */
function namesOf(selector: Selector, cluster: SelectableNodes, dice: Dice): readonly string[] {
  const { zones, roles } = cluster;
  const isOfPart = selector.type === "all" || selector.type === "minority" || selector.type === "majority";
  const nodes = isOfPart && selector.part !== undefined ? nodesRunning(selector.part, cluster, dice) : cluster.nodes;

  // A role also selects by name: `worker` selects `worker-1` and `worker-2`, whether they are nodes or clients.
  const role = "role" in selector ? selector.role : undefined;
  const instances = [...nodes, ...cluster.clients].filter((name) => name.replace(/-\d+$/, "") === role);
  if (instances.length > 0) return selector.type === "random" ? dice.some(instances, 1) : instances;

  switch (selector.type) {
    case "node":
      return [selector.node];
    case "list":
      return selector.of.flatMap((member) => namesOf(member, cluster, dice));
    case "all":
    case "rest":
      return nodes;
    case "zone":
      return nodes.filter((_, index) => isWithin(zones[index] ?? "", selector.zone));
    case "role":
      return roles.includes(selector.role)
        ? nodes.filter((_, index) => roles[index] === selector.role)
        : [`role(${selector.role})`];
    case "minority":
      return dice.some(nodes, Math.floor((nodes.length - 1) / 2));
    case "majority":
      return dice.some(nodes, Math.floor(nodes.length / 2) + 1);
    case "random":
      return dice.some(nodes, selector.count);
    default: {
      const word = selector.type === "leader" ? "leader" : "follower";
      return [selector.part === undefined ? word : `${word}(${selector.part})`];
    }
  }
}

/** Whether the number of nodes that a target selects is unknown until the fault starts. */
export const isUncounted = (name: string): boolean => name.startsWith("role(");

/**
 * Enforces `atMost`. A fault that would exceed it is redirected to nodes that are already faulty, or dropped if that is
 * not possible. With `atMost: 1`, a pause of n2 during a crash of n1 becomes a pause of n1.
 */
export function withinReach(items: readonly Item[], scene: Scene, dice: Dice): Item[] {
  const { atMost = Infinity } = scene.reach ?? {};
  if (atMost === Infinity) return items.slice();

  const kept: Item[] = [];
  // Permanent faults come first, because all others must fit around them.
  const ordered = [
    ...items.filter(({ lasts }) => lasts === undefined),
    ...items.filter(({ lasts }) => lasts !== undefined).sort((a, b) => a.at - b.at),
  ];

  for (const item of ordered) {
    const concurrent = kept.filter((other) => overlap(spanOf(other), spanOf(item)));
    const fits = (candidate: Item): boolean => peakFaultyNodes([...concurrent, candidate], scene) <= atMost;
    if (fits(item)) {
      kept.push(item);
      continue;
    }

    const targeted = new Set(concurrent.flatMap((other) => targetsOfItem(other, scene)));
    const faulty = [...targeted].filter((name) => isNamed(name, scene));
    const amongFaulty = { ...scene, reach: { among: faulty, atMost } };
    if (faulty.length === 0 || lacksTargets(item.kind, amongFaulty)) continue;

    const { value } = drawableIn(scene, item.kind).draw(dice, amongFaulty);
    const redirected = { ...item, params: { ...item.params, value } };
    if (fits(redirected)) kept.push(redirected);
  }
  return kept;
}

/** A fault with `amid` starts on an event, for which it waits at most this many milliseconds. */
const TRIGGER_WAIT_MS = 2_000;

/** The period in which a fault may be active, in milliseconds. */
function spanOf({ at, lasts = Infinity, wait, params: { beside } }: Item): Span {
  return wait?.between ?? [at, at + lasts + (beside?.["amid"] === undefined ? 0 : TRIGGER_WAIT_MS)];
}

const overlap = ([from, until]: Span, [start, end]: Span): boolean => from <= end && start <= until;

/** The greatest number of faulty nodes at one time. It can rise only when a fault starts. */
function peakFaultyNodes(items: readonly Item[], scene: Scene): number {
  const counts = items.map((item) => {
    const [time] = spanOf(item);
    const active = items.filter((other) => overlap(spanOf(other), [time, time]));
    return countTargets(
      active.flatMap((other) => targetsOfItem(other, scene)),
      scene,
    );
  });
  return Math.max(...counts);
}

/** Counts the targets. A node counts once, but each `leader` counts separately, because it may be a different node. */
function countTargets(targeted: readonly string[], scene: Scene): number {
  const named = targeted.filter((name) => isNamed(name, scene));
  return new Set(named).size + targeted.length - named.length;
}

/** The nodes that a fault makes faulty. Commands and joins have none, and client programs do not count. */
function targetsOfItem({ kind, params }: Item, { commands = {}, programs = [] }: Scene): string[] {
  if (Object.hasOwn(commands, kind) || kind === "join") return [];
  return namesIn(params.value).filter((name) => !programs.includes(name));
}

/** The targets in a fault's value. `rest` is the healthy side, and does not count. */
function namesIn(value: unknown): string[] {
  if (typeof value === "string") return value === "rest" ? [] : [value];
  if (Array.isArray(value)) return value.flatMap(namesIn);
  const { nodes = [], link = [], from = [], to = [] } = (value ?? {}) as { readonly [end: string]: unknown };
  return [nodes, link, from, to].flatMap(namesIn);
}
