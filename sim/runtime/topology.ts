/** What a run's configuration fixes for every host: the endpoints, their roles, and the code that each one runs. */
import { interned } from "../data/interned.ts";
import type { AnyProtocol, ClientId, NodeId } from "../protocol.ts";
import { admitsNewcomer, placePart } from "../protocol/instances.ts";
import { atVersion } from "../protocol/version.ts";
import { clientProgram, kindOf, readSession } from "./program.ts";

/** The endpoint that sends a scenario's commands. */
export const OPERATOR = "operator";

export interface TopologyConfig {
  readonly nodes: readonly NodeId[];
  /** How many of the nodes, counted from the end, join later. */
  readonly newcomers?: number | undefined;
  /** The nodes that have a twin. The twins are the last of the newcomers, in this order. */
  readonly twins?: readonly string[] | undefined;
  readonly roles?: readonly string[] | undefined;
  readonly options: { readonly [name: string]: unknown };
}

/** Endpoints are numbered from 0: first the nodes, then the clients and the operator. */
export class Topology {
  readonly protocol: AnyProtocol;
  readonly options: TopologyConfig["options"];
  readonly names: readonly string[];
  readonly nodeCount: number;
  /** The initial members. */
  readonly founders: readonly NodeId[];
  /** Whether the protocol's clients are programs. */
  readonly hasPrograms: boolean;
  /** For each instance of a node that has a twin: the other instance. */
  readonly siblings: ReadonlyMap<number, number>;
  readonly #firstTwin: number;
  readonly #roles: TopologyConfig["roles"];
  readonly #byName: ReadonlyMap<string, number>;
  readonly #placed = new Map<string, readonly NodeId[]>();
  readonly #versions = new Map<number, { readonly node: AnyProtocol; readonly client: AnyProtocol | undefined }>();

  constructor(config: TopologyConfig, protocol: AnyProtocol, clients: readonly string[]) {
    this.protocol = protocol;
    this.options = config.options;
    this.names = [...config.nodes, ...clients].map(interned);
    this.nodeCount = config.nodes.length;
    this.founders = Object.freeze(this.names.slice(0, this.nodeCount - (config.newcomers ?? 0)));
    this.#roles = config.roles;
    this.#byName = new Map(this.names.map((name, index) => [name, index]));
    this.hasPrograms = this.#at(1).client !== undefined;
    const { twins = [] } = config;
    this.#firstTwin = this.nodeCount - twins.length;
    const pairs = twins.map((name, at) => [this.endpoint(name), this.#firstTwin + at] as const);
    this.siblings = new Map([...pairs, ...pairs.map(([original, twin]) => [twin, original] as const)]);
  }

  /** The endpoint that protocols and clients take this one for. It differs only for a twin. */
  identityOf(endpoint: number): number {
    return endpoint < this.#firstTwin || endpoint >= this.nodeCount ? endpoint : this.siblings.get(endpoint)!;
  }

  /** The name by which protocols know an endpoint. */
  idOf(endpoint: number): string {
    return this.nameOf(this.identityOf(endpoint));
  }

  isTwinned(endpoint: number): boolean {
    return this.siblings.has(endpoint);
  }

  withoutTwins(nodes: readonly number[]): readonly number[] {
    return this.siblings.size === 0 ? nodes : nodes.filter((node) => node < this.#firstTwin);
  }

  nameOf(endpoint: number): string {
    return this.names[endpoint] as string;
  }

  isClient(endpoint: number): boolean {
    return endpoint >= this.nodeCount;
  }

  find(name: string): number | undefined {
    return this.#byName.get(name);
  }

  endpoint(name: NodeId | ClientId): number {
    const endpoint = this.#byName.get(name);
    if (endpoint === undefined) throw new RangeError(`there is no node or client named ${name}`);
    return endpoint;
  }

  nodeNamed(name: NodeId): number {
    const endpoint = this.#byName.get(name);
    if (endpoint === undefined || this.isClient(endpoint)) throw new RangeError(`there is no node named ${name}`);
    return endpoint;
  }

  /** The sender of a request: a client, the operator, or a node that queries one of its protocol's parts. */
  clientNamed(name: ClientId): number {
    const hasParts = this.protocol.parts !== undefined;
    const endpoint = this.#byName.get(hasParts ? readSession(name).client : name);
    if (endpoint === undefined || (!hasParts && !this.isClient(endpoint)))
      throw new RangeError(`there is no client named ${name}`);
    return endpoint;
  }

  roleOf(node: number): string | undefined {
    return this.isClient(node) ? kindOf(this.protocol, this.nameOf(node)) : this.#roles?.[node];
  }

  /** A node that joins later runs a part only if the part supports joins. */
  runsPart(node: number, part: string): boolean {
    if (this.identityOf(node) < this.founders.length) return this.foundersOf(part).includes(this.idOf(node));
    const supportsJoins = this.protocol.parts?.[part]?.copes?.includes("join") === true;
    return supportsJoins && admitsNewcomer(this.protocol, part, this.roleOf(node));
  }

  /** The initial members that run a part. */
  foundersOf(part: string): readonly NodeId[] {
    let nodes = this.#placed.get(part);
    if (nodes === undefined) {
      nodes = Object.freeze(placePart(this.protocol, part, this.founders, (name) => this.roleOf(this.endpoint(name))));
      this.#placed.set(part, nodes);
    }
    return nodes;
  }

  /** The nodes that accept client requests: all of them, unless some role declares `serves`. */
  serving(instances: readonly number[]): readonly number[] {
    const nodes = this.withoutTwins(instances);
    const { roles = {} } = this.protocol;
    if (!Object.values(roles).some(({ serves }) => serves === true)) return nodes;
    return nodes.filter((node) => roles[this.roleOf(node) as string]?.serves === true);
  }

  /** The code that an endpoint runs at a version: the protocol on a node, the client program on a client. */
  programAt(version: number, endpoint: number): AnyProtocol {
    const { node, client } = this.#at(version);
    if (!this.isClient(endpoint) || client === undefined) return node;
    return clientProgram(node, this.roleOf(endpoint)) as AnyProtocol;
  }

  #at(version: number): { readonly node: AnyProtocol; readonly client: AnyProtocol | undefined } {
    let programs = this.#versions.get(version);
    if (programs === undefined) {
      const node = version === 1 ? this.protocol : atVersion(this.protocol, version);
      this.#versions.set(version, (programs = { node, client: clientProgram(node) }));
    }
    return programs;
  }
}
