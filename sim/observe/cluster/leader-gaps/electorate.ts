/**
 * A snapshot of one group that elects a leader: its current leaders, and the nodes that could win an election. `part`
 * names the group in a composed protocol, and is "" otherwise. In a shortfall, `largest` is the number of voters that a
 * node can reach, and `needed` is the size of the quorum.
 */
import type { GapCause, LeaderGap } from "../../../metrics/leader-gap.ts";
import type { World } from "../../../world/world.ts";
import { declaredQuorums } from "../cluster-view.ts";
import { factsOf } from "../../clients/obstacles.ts";
import { quorumSize } from "../../../protocol/observation/quorums.ts";

type Shortfall = Extract<GapCause, { readonly type: "noQuorum" }>;

export class Electorate {
  /** The role of each running node that shows one in the group. */
  readonly roles = new Map<string, string>();
  readonly #world: World;
  readonly #part: string;

  constructor(world: World, part: string) {
    this.#world = world;
    this.#part = part;
    for (const index of world.present) {
      const { id, isRunning, acting } = world.node(index);
      const role = isRunning && Object(acting?.show())[part === "" ? "role" : `${part}/role`];
      if (typeof role === "string") this.roles.set(id, role);
    }
  }

  get leaders(): string[] {
    return [...this.roles].flatMap(([node, role]) => (role === "leader" || role === "primary" ? node : []));
  }

  /** The quorum that a node cannot reach, or undefined if it reaches all that it needs. */
  shortfallOf(node: string): Shortfall | undefined {
    const { reachable } = factsOf(this.#world);
    return declaredQuorums(this.#world, this.#part, this.#world.endpoint(node))
      .map((quorum): Shortfall => {
        const { voters } = quorum;
        return {
          type: "noQuorum",
          largest: reachable(node, voters).length,
          needed: quorumSize(quorum),
          voters: voters.length,
        };
      })
      .find(({ largest, needed }) => largest < needed);
  }

  /** The shortfall of the best-connected node, or undefined if some node reaches its quorums. */
  get shortfall(): Shortfall | undefined {
    let best: Shortfall = { type: "noQuorum", largest: 0, needed: 1, voters: 0 };
    for (const node of this.roles.keys()) {
      const shortfall = this.shortfallOf(node);
      if (shortfall === undefined) return undefined;
      if (shortfall.largest >= best.largest) best = shortfall;
    }
    return best;
  }

  /** How a former leader was lost. One that still runs and considers itself the leader is taken to be partitioned. */
  fateOf(node: string): NonNullable<LeaderGap["lost"]> {
    const { isUp, isRunning } = this.#world.node(this.#world.endpoint(node));
    if (!isRunning) return { node, how: isUp ? "paused" : "down" };
    return { node, how: this.leaders.includes(node) ? "partitioned" : "steppedDown" };
  }
}
