import type { Stream } from "../../kernel/stream.ts";
import { instancesOf } from "../../protocol/parts/instances.ts";
import type { Selector } from "../config.ts";
import { isWithin } from "../network/link.ts";
import type { Node } from "../node/node.ts";
import { VICTIM } from "./victim.ts";
import type { World } from "../world.ts";

export type SelectorWorld = Pick<World, "config" | "endpoint" | "isClient" | "nameOf" | "node" | "nodes" | "present" | "schedules" | "topology">;

/** Selects the node or client that emitted a fault's `when` event, unless a node has this name. */
export const EMITTER = "emitter";

/**
 * Whom a selector means now: endpoints by number, none twice; nobody where a part of a list finds nobody. `taken` are
 * passed over where the selector leaves a choice.
 */
export function select(world: SelectorWorld, selector: Selector, stream: Stream, taken: readonly number[] = []): number[] {
  const free = (node: Node): boolean => !taken.includes(node.index);
  const part = "part" in selector ? instanceFor(world, selector.part, stream) : usualPart(world, selector);
  const own = "word" in selector ? withRole(world, selector.word!).filter((node) => node.isRunning) : [];
  if (own.length > 0) return indexes(own.slice(0, 1));
  const members = (): Node[] => there(world).filter((node) => part === undefined || world.topology.runsPart(node.index, part));
  switch (selector.type) {
    case "node":
      return named(world, selector.node);
    case "list":
      return selectGroups(world, [selector], stream, taken)?.[0] ?? [];
    case "all":
      return indexes(members());
    case "rest":
      return indexes(there(world).filter(free));
    case "zone":
      return inZone(world, selector.zone);
    case "role":
      return indexes(withRole(world, selector.role));
    case "leader":
      return indexes(leaders(world, part));
    case "followers":
      return indexes(followers(world, part));
    case "follower":
      return indexes(choose(followers(world, part).filter(free), 1, stream));
    case "minority":
      return indexes(choose(members().filter(free), Math.floor((members().length - 1) / 2), stream));
    case "majority":
      return indexes(choose(members().filter(free), Math.floor(members().length / 2) + 1, stream));
    case "random":
      return indexes(choose((selector.role === undefined ? world.nodes : withRole(world, selector.role)).filter((node) => node.isUp && free(node)), selector.count, stream));
  }
}

/** `leader(shard)` means the leader of a random instance of `shard`. */
function instanceFor({ topology }: SelectorWorld, part: string | undefined, stream: Stream): string | undefined {
  if (part === undefined) return undefined;
  const instances = instancesOf(topology.protocol, part);
  return instances[instances.length === 1 ? 0 : stream.below(instances.length)];
}

/** If only partitions or shards have leaders, `leader` and `follower` mean those of the first. */
function usualPart(world: SelectorWorld, { type }: Selector): string | undefined {
  if (type !== "leader" && type !== "follower" && type !== "followers") return undefined;
  const { protocol, options } = world.topology;
  const [shard] = Object.keys(protocol.instances ?? {}).flatMap((part) => instancesOf(protocol, part));
  const first = protocol.partitions?.names(options)[0] ?? shard;
  return first === undefined || showsElectedRoles(world) ? undefined : first;
}

/** Where clients have kinds, `c2` is the second client whatever its name. */
function named({ config, schedules, topology }: SelectorWorld, name: string): number[] {
  const known = topology.find(name);
  if (known !== undefined) return [known];
  if (name === VICTIM) return schedules.victim === undefined ? [] : [schedules.victim];
  if (name === EMITTER) return schedules.emitter === undefined ? [] : [schedules.emitter];
  return [topology.endpoint(config.workload.members?.[Number(name.slice(1)) - 1]?.name ?? name)];
}

/** The nodes that have or show the role, and the clients of that kind. */
function withRole(world: SelectorWorld, role: string): Node[] {
  const { nodes, topology, config } = world;
  const clients = (config.workload.members ?? []).map((_, at) => world.node(nodes.length + at));
  return [
    ...there(world).filter((node) => [topology.roleOf(node.index), node.standing().role].includes(role)),
    ...clients.filter((client) => client.isThere && topology.roleOf(client.index) === role),
  ];
}

/** The nodes that have joined and not left. */
const there = (world: SelectorWorld): Node[] =>
  world.present
    .filter((index) => world.config.jobs?.includes(world.nameOf(index)) !== true)
    .map((index) => world.node(index));

/** The endpoints of a zone, or of a region and its zones. */
function inZone({ config }: SelectorWorld, zone: string): number[] {
  return config.zones.flatMap((of, endpoint) => (isWithin(of, zone) ? [endpoint] : []));
}

/** As {@link select}, processes only: nodes, and those clients that are programs and that it names. */
export function selectNodes(world: SelectorWorld, selector: Selector, stream: Stream): Node[] {
  return select(world, selector, stream)
    .filter((index) => !world.isClient(index) || (world.topology.hasPrograms && names(world, selector, index)))
    .flatMap((index) => (world.node(index) as Node | undefined) ?? []) // The emitter may be the operator, which has no process.
    .filter((node) => node.isThere);
}

function names(world: SelectorWorld, selector: Selector, client: number): boolean {
  if (selector.type === "list") return selector.of.some((one) => names(world, one, client));
  if (selector.type === "node") return named(world, selector.node).includes(client);
  return "role" in selector && selector.role === world.topology.roleOf(client);
}

/**
 * Groups of endpoints, of which each belongs to the first that names it. `rest` means the nodes in no other group,
 * wherever it stands, so it comes last; it may be empty. Undefined where any other selector finds nobody.
 */
export function selectGroups(world: SelectorWorld, selectors: readonly Selector[], stream: Stream, passedOver: readonly number[] = []): number[][] | undefined {
  const groups: number[][] = selectors.map(() => []);
  const parts = selectors.flatMap((selector, group) => partsOf(selector).map((part) => ({ part, group: groups[group] as number[] })));
  const inOrder = [...parts.filter(({ part }) => part.type !== "rest"), ...parts.filter(({ part }) => part.type === "rest")];
  for (const { part, group } of inOrder) {
    const found = select(world, part, stream, [...passedOver, ...groups.flat()]);
    if (found.length === 0 && part.type !== "rest") return undefined;
    const grouped = groups.flat();
    group.push(...found.filter((one) => !grouped.includes(one)));
  }
  return groups;
}

const partsOf = (selector: Selector): readonly Selector[] => (selector.type === "list" ? selector.of.flatMap(partsOf) : [selector]);

/**
 * The two sides of some links, which may share nodes; undefined where one finds nobody. `rest` means the nodes that are
 * not on the other side, and where one of the nodes is to be chosen, those of the first side are passed over.
 */
export function selectSides(world: SelectorWorld, [first, second]: readonly [Selector, Selector], stream: Stream): [number[], number[]] | undefined {
  const isRest = first.type === "rest";
  const one = select(world, isRest ? second : first, stream);
  const isWhole = !isRest && (second.type === "minority" || second.type === "majority");
  const other = select(world, isRest ? first : second, stream, isWhole ? [] : one);
  if (one.length === 0 || other.length === 0) return undefined;
  return isRest ? [other, one] : [one, other];
}

const ELECTED_ROLES: readonly unknown[] = ["leader", "follower", "candidate"];
const SYNONYMS = new Map<unknown, string>([["primary", "leader"], ["master", "leader"], ["backup", "follower"]]);

const showsElectedRoles = (world: SelectorWorld, part?: string): boolean =>
  world.nodes.some((node) => node.isUp && ELECTED_ROLES.includes(node.standing(part).role));

/** A primary is the `leader`, and its backups are the `followers`, unless other nodes show those roles. */
function usualRole(world: SelectorWorld, role: unknown, part: string | undefined): unknown {
  return SYNONYMS.has(role) && !showsElectedRoles(world, part) ? SYNONYMS.get(role) : role;
}

/** The running, unpaused node that shows itself as leader with the highest term; the first of several. */
function leaders(world: SelectorWorld, part?: string): Node[] {
  let best: Node | undefined;
  let highest = -Infinity;
  for (const node of world.nodes) {
    if (!node.isRunning) continue;
    const { role, term } = node.standing(part);
    if (usualRole(world, role, part) !== "leader" || term <= highest) continue;
    best = node;
    highest = term;
  }
  return best === undefined ? [] : [best];
}

function followers(world: SelectorWorld, part?: string): Node[] {
  return world.nodes.filter((node) => node.isUp && usualRole(world, node.standing(part).role, part) === "follower");
}

/** `count` of a list, each as likely, in the list's order. The number of draws depends on the list's length alone. */
function choose(nodes: readonly Node[], count: number, stream: Stream): Node[] {
  const shuffled = nodes.slice();
  for (let last = shuffled.length - 1; last > 0; last -= 1) {
    const other = stream.below(last + 1);
    [shuffled[last], shuffled[other]] = [shuffled[other] as Node, shuffled[last] as Node];
  }
  const chosen = shuffled.slice(0, count);
  return nodes.filter((node) => chosen.includes(node));
}

const indexes = (nodes: readonly Node[]): number[] => nodes.map((node) => node.index);
