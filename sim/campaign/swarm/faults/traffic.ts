/**
 * The routes of a protocol, at which generated faults can aim. A route is a message type with the kinds of its
 * sender and receiver, such as `{ message: "RequestVote", from: "node", to: "node" }`. `Traffic` records them in a
 * run without faults, `routesOf` adds the types that this run never sent, and `anyRoute` picks one at random.
 */
import type { AnyProtocol } from "../../../protocol.ts";
import { acceptsAnyMessage } from "../../../runtime/any-message.ts";
import { isProgram } from "../../../runtime/program.ts";
import { messageNamesOf } from "../../../scenario/cluster/fault-messages.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import type { World } from "../../../world/world.ts";
import type { Stage } from "./patterns.ts";

/** A client, or a node with its role if the protocol has roles. */
export type Party = "client" | "node" | `role ${string}`;

export interface Route {
  readonly message: string;
  /** Undefined if it is not known. */
  readonly from?: Party | undefined;
  readonly to: Party;
}

const MAX_ROUTES = 60;

/** Collects the routes of a run. */
export class Traffic implements TraceSink {
  readonly takesAnnotations = false;
  readonly #sends = new Map<string, { readonly name: string; readonly node: number; readonly peer: number }>();

  event({ kind, name, node, peer }: TraceEvent): void {
    if (kind === "send" && node !== peer) this.#sends.set(`${name} ${node} ${peer}`, { name, node, peer });
  }

  /** Without the messages of external services and of the operator. */
  routes({ nodes, config, topology }: Pick<World, "nodes" | "config" | "topology">): Route[] {
    // Endpoints are numbered with the nodes first, then the clients, and then all others.
    const partyOf = (endpoint: number): Party => {
      const role = topology.roleOf(endpoint);
      if (endpoint >= nodes.length) return "client";
      return role ? `role ${role}` : "node";
    };
    const routes = [...this.#sends.values()]
      .filter(({ node, peer }) => Math.max(node, peer) < nodes.length + config.workload.clients)
      .map(({ name, node, peer }) => ({ message: name, from: partyOf(node), to: partyOf(peer) }));
    return [...new Map(routes.map((route) => [JSON.stringify(route), route])).values()].slice(0, MAX_ROUTES);
  }
}

/**
 * A run's routes: those that a fault-free run showed, and those of the other message types that its nodes handle.
 * `protocol` has the run's own instances, which may be fewer than those of the fault-free run.
 */
export function routesOf(protocol: AnyProtocol, observed: readonly Route[] = []): { usual: Route[]; rare: Route[] } {
  if (acceptsAnyMessage(protocol)) return { usual: [...observed], rare: [] };
  const known = new Set(messageNamesOf(protocol));
  const ofParts = Object.entries(protocol.parts ?? {}).flatMap(([part, { onMessage }]) =>
    Object.keys(onMessage).map((name) => `${part}/${name}`),
  );
  // If clients run a program, they may send any type too, so the sender is unknown.
  const from = isProgram(protocol.client) ? undefined : "node";
  const rare = [...Object.keys(protocol.onMessage), ...ofParts]
    .filter((name) => !observed.some(({ message }) => message === name))
    .map((message): Route => ({ message, from, to: "node" }));
  return { usual: observed.filter(({ message }) => known.has(message)), rare };
}

/** Types are equally likely however frequent their messages are, so a vote gets as much attention as a heartbeat. */
export function anyRoute(
  { usual, rare }: ReturnType<typeof routesOf>,
  { dice, clients, scene }: Stage,
): Route | undefined {
  const isOfClient = ({ from, to }: Route): boolean => from === "client" || to === "client";
  const groups = [
    { item: usual.filter((route) => !isOfClient(route)), weight: 3 },
    { item: rare, weight: 2 },
    { item: clients.length > 0 ? usual.filter(isOfClient) : [], weight: scene.programs?.length ? 3 : 1 },
  ].filter(({ item }) => item.length > 0);
  return groups.length === 0 ? undefined : dice.pick(dice.weigh(groups));
}
