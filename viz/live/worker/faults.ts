/**
 * Translates a user's action into faults. Each fault has two forms: `item`, as the exported scenario writes it, and
 * `params`, as the running world takes it. A lasting fault gets a name, such as `n1 down`, so that a later `heal` can
 * end it. `heal` also takes a kind of fault, or `all`.
 */
import { kindsWhere } from "../../../sim/faults/kinds.ts";
import { formatDuration } from "../../../sim/scenario/values/quantities.ts";
import type { FaultConfig, Selector } from "../../../sim/world/config.ts";
import type { World } from "../../../sim/world/world.ts";
import { DELAY_NS, SKEW_NS, type Action, type ProcessFault } from "../wire.ts";

export interface LiveFault extends Pick<FaultConfig, "kind" | "name" | "params"> {
  /** Its item in `faults`, without the time. */
  readonly item: { readonly [key: string]: unknown };
}

const selectorOf = (node: string): Selector => ({ type: "node", node });

/** `written` is the fault's argument in a scenario, and `value` is its parsed form. */
function fault(kind: string, written: unknown, value: unknown, name?: string, extraKeys?: object): LiveFault {
  return {
    kind,
    name,
    params: { value, ...extraKeys },
    item: { [kind]: written, ...extraKeys, ...(name && { name }) },
  };
}

const heal = (name: string): LiveFault => fault("heal", name, name);

const pause = (node: string): LiveFault => fault("pause", node, selectorOf(node), `${node} paused`);
const list = (names: readonly string[]): Selector => ({ type: "list", of: names.map(selectorOf) });
const linkName = (a: string, b: string): string => `link ${[a, b].toSorted().join(" ")} cut`;

const PARTITIONS = kindsWhere(({ effect }) => effect === "partition");

type NodeAction = { readonly type: ProcessFault | "wipe" | "skew" | "twin" } | Extract<Action, { type: "fire" }>;

/**
 * Returns the faults for each action, and injects none. A scenario can heal only faults that it has, so this checks
 * first.
 */
export class LiveFaults {
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  isCut(a: string, b: string): boolean {
    return this.#isActive(linkName(a, b));
  }

  /** Replaces the partition in progress, which may be the scenario's. Single links stay cut. */
  partition(groups: readonly (readonly string[])[]): LiveFault[] {
    const healed = PARTITIONS.filter((kind) => kind !== "block").flatMap((kind) => this.#end(kind));
    return groups.length < 2 ? healed : [...healed, fault("partition", groups, groups.map(list))];
  }

  healNetwork(): LiveFault[] {
    return PARTITIONS.flatMap((kind) => this.#end(kind));
  }

  healAll(): LiveFault[] {
    return [heal("all")];
  }

  /** Each end is a node, followed by its client if it has one. */
  onLink(type: "cut" | "reconnect", a: readonly string[], b: readonly string[]): LiveFault[] {
    if (a[0] === undefined || b[0] === undefined) return [];
    const name = linkName(a[0], b[0]);
    const block = (from: readonly string[], to: readonly string[]): LiveFault =>
      fault("block", { from, to }, { from: list(from), to: list(to) }, name);
    return type === "cut" ? [block(a, b), block(b, a)] : this.#end(name);
  }

  onMessage({ type, from, to, message, nth }: Extract<Action, { nth: number }>): LiveFault[] {
    const written = { from, to, message, nth };
    const value = { ...written, from: selectorOf(from), to: selectorOf(to) };
    if (type === "drop") return [fault("dropMessage", written, value)];
    return [fault("delayMessage", { ...written, by: formatDuration(DELAY_NS) }, { ...value, by: DELAY_NS })];
  }

  /** `node` may also be a client that runs a program. */
  onNode(action: NodeAction, node: string): LiveFault[] {
    const down = `${node} down`;
    const restart = fault("restart", node, selectorOf(node));
    switch (action.type) {
      case "crash":
        return [fault("crash", node, selectorOf(node), down, { lose: "unsynced" }), ...this.#resume(node)];
      case "wipe":
        return [fault("crash", node, selectorOf(node), down, { lose: "disk" }), ...this.#resume(node), heal(down)];
      case "restart":
        return [this.#isActive(down) ? heal(down) : restart, ...this.#resume(node)];
      case "pause":
        return [pause(node)];
      case "resume":
        return this.#resume(node);
      case "twin":
        return this.#world.config.twins?.includes(node) ? [fault("twin", node, selectorOf(node))] : [];
      case "skew":
        return [fault("skew", { nodes: node, by: formatDuration(SKEW_NS) }, { nodes: selectorOf(node), by: SKEW_NS })];
      case "fire": {
        const timer = { timer: action.timer, ...(action.key !== "" && { key: action.key }) };
        return [fault("fireTimer", { nodes: node, ...timer }, { nodes: selectorOf(node), ...timer })];
      }
    }
  }

  /** A scenario's pause may have no name, and several nodes. It ends as a whole, and the others are paused again. */
  #resume(node: string): LiveFault[] {
    const paused = this.#world.schedules.struck("pause").map((index) => this.#world.nameOf(index));
    if (this.#isActive(`${node} paused`) || !paused.includes(node)) return this.#end(`${node} paused`);
    return [heal("pause"), ...paused.filter((other) => other !== node).map(pause)];
  }

  /** Whether a fault of this name or kind is in progress. `struck` lists the endpoints that it affects. */
  #isActive(name: string): boolean {
    return this.#world.schedules.struck(name).length > 0;
  }

  #end(name: string): LiveFault[] {
    return this.#isActive(name) ? [heal(name)] : [];
  }
}
