/**
 * The state of the controllers, which decide failovers, as seen from outside. Reports use it to explain why there is no
 * primary. `state(node)` is undefined for a node that is down, and a node that cannot reach itself is down or paused.
 */
import type { LiveFacts } from "../../sim/protocol.ts";
import { isPrimary, type Config, type State } from "./state.ts";

type Cluster = LiveFacts<State, unknown>;

/** The running databases that act as the primary, the newest first. */
export const primariesIn = ({ nodesOf, state }: Cluster): string[] =>
  nodesOf("database")
    .filter((node) => state(node) !== undefined && isPrimary(state(node)!))
    .sort((a, b) => state(b)!.config.epoch - state(a)!.config.epoch);

export interface Controllers {
  /** Those that reach enough of the others to decide a failover. */
  readonly deciding: readonly string[];
  /** Such as `at most 1 of 3 reach each other, and a failover needs 2`. */
  readonly shortfall: string;
  /** The newest configuration that a deciding controller has. Undefined if none is deciding. */
  readonly config: Config | undefined;
  isReachedBy(node: string): boolean;
}

export function controllersIn({ nodesOf, reachable, state }: Cluster, atLeast = 0): Controllers {
  const controllers = nodesOf("controller");
  const needed = Math.max(atLeast, Math.floor(controllers.length / 2) + 1);
  const reachOf = (node: string): number =>
    reachable(node, [node]).length === 0 ? 0 : reachable(node, controllers).length;
  const deciding = controllers.filter((node) => reachOf(node) >= needed);
  return {
    deciding,
    shortfall: `at most ${Math.max(0, ...controllers.map(reachOf))} of ${controllers.length} reach each other, and a failover needs ${needed}`,
    config: deciding.map((node) => state(node)!.config).sort((a, b) => b.epoch - a.epoch)[0],
    isReachedBy: (node) => deciding.some((controller) => reachable(controller, [node]).length > 0),
  };
}

/** Why the node is not a working primary, as the rest of a sentence, such as "is down". */
export function absenceOf(node: string, controllers: Controllers, { state, reachable }: Cluster): string | undefined {
  if (state(node) === undefined) return "is down";
  if (reachable(node, [node]).length === 0) return "is paused";
  if (!controllers.isReachedBy(node)) return "is partitioned from them";
  return isPrimary(state(node)!) ? undefined : "does not act as the primary";
}
