/**
 * Parts that run several times, such as the Raft groups of a sharded store. (A part is a protocol inside another one;
 * see ../parts.ts.) A protocol declares the part once, as `shard`, and its instances are the ordinary parts `shard-1`,
 * `shard-2`, …, which share its options and mutants. This file converts between the two kinds of name, and places the
 * instances on nodes.
 */
import type { AnyProtocol, Mutant, Role, Shape } from "../../protocol.ts";
import { mapValues } from "../../data/records.ts";

/** The defaults of a part that runs several times. A scenario overrides them in the part's options. */
export interface Instances {
  /** The number of instances: `options: { shard: { instances: 4 } }`. */
  readonly count: number;
  /** The maximum number of nodes that run each one: `options: { shard: { replicas: 3 } }`. Default: no limit. */
  readonly replicas?: number | undefined;
}

type System = Pick<AnyProtocol, "instances" | "parts" | "roles">;
type Table<Item> = { readonly [name: string]: Item };

export const MAX_INSTANCES = 64;

export const isInstanceCount = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 1 && (value as number) <= MAX_INSTANCES;

/** The name under which a part is declared: `shard` for the instance `shard-2`. */
export function declaredName({ instances }: System, part: string): string {
  if (instances === undefined) return part;
  const withoutNumber = part.replace(/-\d+$/, "");
  return Object.hasOwn(instances, withoutNumber) ? withoutNumber : part;
}

/** The instances of a declared part, in order. A part that runs once is its only instance. */
export function instancesOf({ instances = {} }: System, part: string): string[] {
  if (!Object.hasOwn(instances, part)) return [part];
  const { count } = instances[part] as Instances;
  return Array.from({ length: count }, (_, index) => `${part}-${index + 1}`);
}

/** Declares the options `instances` and `replicas`, which a scenario sets beside the part's own. */
export function instanceOptions({ instances = {} }: System, part: string): Table<Shape> {
  if (!Object.hasOwn(instances, part)) return {};

  const { count, replicas } = instances[part] as Instances;
  const range = { type: "integer", min: 1, max: MAX_INSTANCES } as const;
  return {
    instances: { ...range, default: count, summary: `The number of instances, named ${part}-1, ${part}-2, …` },
    replicas: {
      ...range,
      ...(replicas !== undefined && { default: replicas }),
      summary: "The maximum number of nodes that run each instance. Instances are placed round-robin.",
    },
  };
}

/** The options that a part's own code receives, which do not include `instances` and `replicas`. */
export function optionsOfPart(system: System, options: Table<unknown>, part: string): Table<unknown> {
  const declared = declaredName(system, part);
  // Instances share their options, unless the scenario's commands have adapted those of one.
  const given = (options[part] ?? options[declared] ?? {}) as Table<unknown>;
  const runsOnce = declared === part;
  if (runsOnce) return given;

  const { instances: _instances, replicas: _replicas, ...partOptions } = given;
  return partOptions;
}

/**
 * Selects the initial nodes that run a part. Instances are placed round-robin: with five nodes and `replicas: 3`,
 * `shard-1` runs on n1, n2 and n3, and `shard-2` on n4, n5 and n1.
 */
export function placePart<Node>(
  system: System,
  part: string,
  nodes: readonly Node[],
  roleOf: (node: Node) => string | undefined,
): Node[] {
  const eligible = nodes.filter((node) => roleRunsPart(system, roleOf(node), part));
  const replicas = replicaLimit(system, part);
  if (replicas === undefined || replicas >= eligible.length) return eligible;

  const instanceIndex = instancesOf(system, declaredName(system, part)).indexOf(part);
  const firstNode = (instanceIndex * replicas) % eligible.length;
  return eligible.filter((_, node) => {
    const distanceFromFirst = (node - firstNode + eligible.length) % eligible.length;
    return distanceFromFirst < replicas;
  });
}

/** Whether a node that joins later runs a part. An instance with a fixed number of replicas keeps its first nodes. */
export function admitsNewcomer(system: System, part: string, role: string | undefined): boolean {
  return replicaLimit(system, part) === undefined && roleRunsPart(system, role, part);
}

function replicaLimit(system: System, part: string): number | undefined {
  return system.instances?.[declaredName(system, part)]?.replicas;
}

function roleRunsPart({ roles }: System, role: string | undefined, part: string): boolean {
  if (roles === undefined || role === undefined) return true;
  return roles[role]?.parts?.includes(part) === true;
}

/**
 * Replaces `shard` with `shard-1`, `shard-2`, … wherever the protocol names a part: in `parts`, in its mutants and in
 * its roles. The protocol may have been expanded before, with another number of instances.
 */
export function expandInstances(protocol: AnyProtocol): AnyProtocol {
  const { instances, parts = {}, roles, mutants = {} } = protocol;
  if (instances === undefined) return protocol;

  const expandRole = (role: Role): Role =>
    role.parts === undefined ? role : { ...role, parts: expandNames(protocol, role.parts) };
  const expandMutant = (mutant: Mutant): Mutant =>
    mutant.parts === undefined ? mutant : { ...mutant, parts: expandTable(protocol, mutant.parts) };

  return {
    ...protocol,
    parts: expandTable(protocol, parts),
    mutants: mapValues(mutants as Table<Mutant>, expandMutant),
    ...(roles !== undefined && { roles: mapValues(roles, expandRole) }),
  };
}

function expandNames(system: System, parts: readonly string[]): string[] {
  const declaredNames = new Set(parts.map((part) => declaredName(system, part)));
  return [...declaredNames].flatMap((part) => instancesOf(system, part));
}

/** Gives each instance the entry of its declared part. */
function expandTable<Item>(system: System, byPart: Table<Item>): Table<Item> {
  const entries: [string, Item][] = [];
  for (const instance of expandNames(system, Object.keys(byPart))) {
    const declared = declaredName(system, instance);
    // A table that was expanded before has only instances.
    const item = byPart[declared] ?? byPart[`${declared}-1`];
    entries.push([instance, item as Item]);
  }
  return Object.fromEntries(entries);
}
