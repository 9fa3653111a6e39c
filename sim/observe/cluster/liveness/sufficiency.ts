/**
 * Whether a protocol declares that some of its members are enough for a liveness guarantee. Each declaration that it
 * has must agree: `staysLive`, `swarm.tolerates` and `quorums`.
 */
import { withoutMachine } from "../../../platform/guard.ts";
import type { AnyProtocol, LiveMembers, SwarmSetup } from "../../../protocol.ts";
import { brokenLinksClaim } from "../../../protocol/variants/claims.ts";
import { intendedRules } from "../../../protocol/variants/inheritance.ts";
import { inputError } from "../../../scenario/reading/diagnostics.ts";
import type { WorkloadConfig } from "../../../world/config.ts";
import type { World } from "../../../world/world.ts";
import type { Membership } from "./members.ts";

type Setup = Parameters<NonNullable<NonNullable<AnyProtocol["swarm"]>["tolerates"]>>[0] & SwarmSetup;

export class Sufficiency {
  readonly #world: World;
  readonly #guarantee: LiveMembers["guarantee"];
  readonly #membership: Membership;
  readonly #setup: Setup;

  constructor(world: World, guarantee: LiveMembers["guarantee"], membership: Membership) {
    this.#world = world;
    this.#guarantee = guarantee;
    this.#membership = membership;
    const nodes = membership.members.map((node) => world.nameOf(node));
    this.#setup = { nodes, options: world.topology.options, rules: world.protocol.rules };
  }

  /** "undeclared" if a member is missing, and the protocol does not say what follows from that. */
  of(nodes: readonly number[]): boolean | "undeclared" {
    const { protocol } = this.#world;
    const { members, quorums } = this.#membership;
    const available = nodes.map((node) => this.#world.nameOf(node));
    if (available.length === 0 || this.#staysLive(available) === false) return false;

    const missing = members.length - nodes.length;
    if (missing === 0) return true;

    const toleratedDown = this.#toleratedDown;
    if (toleratedDown !== undefined && missing > toleratedDown) return false;
    if (quorums !== undefined) {
      return quorums.every(({ voters, size = Math.floor(voters.length / 2) + 1 }) => {
        return voters.filter((voter) => available.includes(voter)).length >= size;
      });
    }
    if (toleratedDown !== undefined || protocol.staysLive !== undefined) return true;

    const haveOthersLeft = members.every((node) => nodes.includes(node) || !this.#world.node(node).isThere);
    return (protocol.copes?.includes("leave") === true && haveOthersLeft) || "undeclared";
  }

  /** Whether each of these nodes is enough by itself, so that a faulty neighbour cannot hold it up. */
  areIndependent(nodes: readonly number[]): boolean {
    return this.#membership.members.length > 1 && nodes.every((node) => this.of([node]) === true);
  }

  /** Whether the protocol stays live beside members that reach only some of the others. */
  get toleratesBrokenLinks(): boolean {
    return (
      this.#declared("swarm.toleratesBrokenLinks", () => brokenLinksClaim(this.#world.protocol)?.(this.#setup)) === true
    );
  }

  /** How many available members a client may be unable to reach. */
  get toleratedUnreachable(): number {
    return this.#tolerance(this.#setup)?.unreachable ?? 0;
  }

  #staysLive(available: readonly string[]): boolean | undefined {
    const world = this.#world;
    const { staysLive } = world.protocol;
    if (staysLive === undefined) return undefined;

    const { nodes: members, options, rules } = this.#setup;
    const cluster: LiveMembers = {
      guarantee: this.#guarantee,
      members,
      available,
      options,
      rules,
      levels: levelsIn(world.config.workload),
      nodesOf: (role) => members.filter((node) => world.config.roles?.[world.endpoint(node)] === role),
      state: (node) => world.simulated(world.endpoint(node)).acting?.state,
      context: (node) => contextOf(world, node),
    };
    const answer: unknown = this.#declared("staysLive", () => staysLive(cluster));
    if (typeof answer === "boolean") return answer;
    throw inputError(
      `the protocol ${world.protocol.name}`,
      `\`staysLive\` returned ${String(answer)}`,
      "It must return true or false, as in staysLive: (cluster) => cluster.available.length >= 2.",
    );
  }

  /** A constant `{ down: 1 }` that was written for three nodes does not apply to a cluster below every `swarm.nodes`. */
  get #toleratedDown(): number | undefined {
    const down = this.#tolerance(this.#setup)?.down;
    const sizes = (this.#world.protocol.swarm?.nodes ?? []).filter((size) => typeof size === "number");
    const smallestSize = sizes.length === 0 ? 0 : Math.min(...sizes);
    if (down === undefined || this.#setup.nodes.length >= smallestSize) return down;

    const nodes = Array.from({ length: smallestSize }, (_, index) => `n${index + 1}`);
    const ignoresClusterSize = this.#tolerance({ ...this.#setup, nodes })?.down === down;
    return ignoresClusterSize ? 0 : down;
  }

  #tolerance(setup: Setup): { readonly down: number; readonly unreachable?: number } | undefined {
    return this.#declared("swarm.tolerates", () => this.#world.protocol.swarm?.tolerates?.(setup));
  }

  #declared<Answer>(field: string, call: () => Answer): Answer {
    try {
      return withoutMachine(call);
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      const advice = "It is called whenever the cluster changes, also while nodes are down.";
      throw inputError(`the protocol ${this.#world.protocol.name}`, `\`${field}\` threw: ${message}`, advice);
    }
  }
}

function contextOf(world: World, self: string): ReturnType<LiveMembers["context"]> {
  const { topology } = world;
  const nodes = topology.founders;
  return {
    self,
    nodes,
    get peers() {
      return nodes.filter((node) => node !== self);
    },
    options: topology.options,
    rules: intendedRules(world.protocol),
    now: world.now,
    regionOf: (node) => topology.regionOf(world.endpoint(node)),
  };
}

function levelsIn({ levels = {}, script = [] }: WorkloadConfig): string[] {
  const generated = Object.values(levels).flatMap((weights) => Object.keys(weights));
  return [...new Set([...generated, ...script.flatMap(({ level }) => level ?? [])])];
}
