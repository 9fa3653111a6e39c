/** The faults that an action stands for, each as a scenario writes it and as the world takes it. */
import { formatDuration } from "../../../sim/scenario/values/quantities.ts";
import type { FaultConfig, Selector } from "../../../sim/world/config.ts";
import { DELAY_NS, SKEW_NS, type Action } from "../wire.ts";

export interface LiveFault extends Pick<FaultConfig, "kind" | "name" | "params"> {
  /** Its item in `faults`, without the time. */
  readonly item: { readonly [key: string]: unknown };
}

const one = (node: string): Selector => ({ type: "node", node });

function fault(kind: string, written: unknown, value: unknown, name?: string, beside?: object): LiveFault {
  return { kind, name, params: { value, ...beside }, item: { [kind]: written, ...beside, ...(name && { name }) } };
}

const heal = (name: string): LiveFault => fault("heal", name, name);

/** Remembers the lasting faults of one cluster, because a scenario can heal only those that it has. */
export class LiveFaults {
  readonly #active = new Set<string>();

  get isAnyActive(): boolean {
    return this.#active.size > 0;
  }

  partition(groups: readonly (readonly string[])[]): LiveFault[] {
    const healed = this.#end("partition");
    if (groups.length < 2) return healed;
    this.#active.add("partition");
    const selectors = groups.map((names): Selector => ({ type: "list", of: names.map(one) }));
    return [...healed, fault("partition", groups, selectors)];
  }

  onMessage({ type, from, to, message, nth }: Extract<Action, { nth: number }>): LiveFault[] {
    const written = { from, to, message, nth };
    const value = { ...written, from: one(from), to: one(to) };
    if (type === "drop") return [fault("dropMessage", written, value)];
    return [fault("delayMessage", { ...written, by: formatDuration(DELAY_NS) }, { ...value, by: DELAY_NS })];
  }

  onNode(action: Exclude<Extract<Action, { slot: number }>, { type: "call" }>, node: string): LiveFault[] {
    const [down, paused] = [`${node} down`, `${node} paused`];
    switch (action.type) {
      case "crash":
        this.#active.add(down);
        return [fault("crash", node, one(node), down, { lose: "unsynced" }), ...this.#end(paused)];
      case "wipe":
        this.#active.add(down);
        return [fault("crash", node, one(node), down, { lose: "disk" }), ...this.#end(paused), ...this.#end(down)];
      case "restart":
        return [
          ...(this.#active.has(down) ? this.#end(down) : [fault("restart", node, one(node))]),
          ...this.#end(paused),
        ];
      case "pause":
        this.#active.add(paused);
        return [fault("pause", node, one(node), paused)];
      case "resume":
        return this.#end(paused);
      case "skew":
        return [fault("skew", { nodes: node, by: formatDuration(SKEW_NS) }, { nodes: one(node), by: SKEW_NS })];
      case "fire": {
        const timer = { timer: action.timer, ...(action.key !== "" && { key: action.key }) };
        return [fault("fireTimer", { nodes: node, ...timer }, { nodes: one(node), ...timer })];
      }
    }
  }

  #end(name: string): LiveFault[] {
    return this.#active.delete(name) ? [heal(name)] : [];
  }
}
