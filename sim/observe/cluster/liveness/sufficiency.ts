/**
 * Whether some of a cluster's members are enough for a liveness guarantee. If the protocol has both `staysLive` and
 * `quorums`, they must agree. A run asks this about its state, and a hunt about the nodes that it could leave down.
 */
import { withoutMachine } from "../../../platform/guard.ts";
import type { LiveMembers, SwarmSetup } from "../../../protocol.ts";
import { intendedRules } from "../../../protocol/variants/inheritance.ts";
import { membershipChanges } from "../../../scenario/contract/members.ts";
import { levelsIn } from "../../../scenario/contract/setup.ts";
import { staysLiveIn } from "../../../scenario/contract/sufficiency.ts";
import type { World } from "../../../world/world.ts";
import type { Membership } from "./members.ts";
import { quorumSize } from "../../../protocol/observation/quorums.ts";

export class Sufficiency {
  /** The members' names, and the options. */
  readonly setup: SwarmSetup;
  readonly #world: World;
  readonly #guarantee: LiveMembers["guarantee"];
  readonly #membership: Membership;

  constructor(world: World, guarantee: LiveMembers["guarantee"], membership: Membership) {
    this.#world = world;
    this.#guarantee = guarantee;
    this.#membership = membership;
    this.setup = { nodes: membership.members.map((node) => world.nameOf(node)), options: world.topology.options };
  }

  /** "undeclared" if a member is missing, and the protocol does not say what follows from that. */
  of(nodes: readonly number[]): boolean | "undeclared" {
    const { protocol } = this.#world;
    const { members, quorums } = this.#membership;
    const available = nodes.map((node) => this.#world.nameOf(node));
    const staysLive = available.length > 0 && this.#staysLive(available);
    if (staysLive === false) return false;
    if (members.length === nodes.length) return true;

    if (quorums.length > 0) {
      const isAvailable = (voter: string): boolean => available.includes(voter);
      return quorums.every((quorum) => quorum.voters.filter(isAvailable).length >= quorumSize(quorum));
    }
    if (staysLive === true) return true;

    const haveOthersLeft = members.every((node) => nodes.includes(node) || !this.#world.node(node).isThere);
    return (membershipChanges(protocol).includes("leave") && haveOthersLeft) || "undeclared";
  }

  /** Takes the members away in this order, and passes over each that the others cannot do without. */
  spareAmong(order: readonly string[]): string[] {
    const spare: string[] = [];
    let rest = this.#membership.members;
    for (const name of order) {
      const others = rest.filter((node) => this.#world.nameOf(node) !== name);
      if (others.length === rest.length || this.of(others) !== true) continue;
      rest = others;
      spare.push(name);
    }
    return spare;
  }

  #staysLive(available: readonly string[]): boolean | undefined {
    const world = this.#world;
    const { protocol } = world;
    const { nodes: members, options } = this.setup;
    const cluster: LiveMembers = {
      guarantee: this.#guarantee,
      members,
      available,
      options,
      rules: protocol.rules,
      levels: levelsIn(world.config.workload),
      nodesOf: (role) => members.filter((node) => world.config.roles?.[world.endpoint(node)] === role),
      state: (node) => world.simulated(world.endpoint(node)).acting?.state,
      context: (node) => contextOf(world, node),
    };
    return withoutMachine(() => staysLiveIn(protocol, cluster));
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
