/** Which replica served each operation, and how often its request arrived. That decides what an update saw. */
import type { Notes } from "../check/history.ts";
import { models, type Model } from "../check/index.ts";
import type { TraceEvent } from "../trace/event.ts";

interface Route {
  readonly client: number;
  readonly notes: { servedBy?: string; timesReceived?: number; foundElement?: boolean };
  /** By node: its name and boot when the request arrived. Undefined if it arrived in two boots. */
  readonly receivers: Map<number, string | undefined>;
  /** Of a removal: the nodes that had its element when the request arrived. */
  readonly nodesWithElement: number[];
  readonly f: string;
  readonly key: string;
  readonly input: unknown;
  arrivals: number;
}

/** Undefined for registers and transactions, whose checks do not need routes. */
export function routesFor(model: string | Model | undefined, nodes: readonly string[]): RequestRoutes | undefined {
  const known = typeof model === "string" ? models[model] : model;
  return known === undefined || known.access !== undefined ? undefined : new RequestRoutes(nodes);
}

export class RequestRoutes {
  /** By the id of the operation's `invoke` event. */
  readonly notes = new Map<number, Notes>();
  /** Whether a node's replica of a set has an element now. Without it, no removal gets `foundElement`. */
  hasElement: ((node: number, key: string, element: unknown) => boolean) | undefined;
  readonly #nodes: readonly string[];
  readonly #routes = new Map<number, Route>();
  #lastReply = { id: -1, from: -1 };

  constructor(nodes: readonly string[]) {
    this.#nodes = nodes;
  }

  event({ id, kind, operation, node, peer, name, incarnation, cause, key, data }: TraceEvent): void {
    if (kind === "invoke") {
      const notes = {};
      this.#routes.set(operation, {
        client: node,
        f: name,
        key,
        input: data,
        notes,
        receivers: new Map(),
        nodesWithElement: [],
        arrivals: 0,
      });
      return void this.notes.set(id, notes);
    }
    const isRedirect = kind === "send" && name === "reply" && Object(data).type === "redirect";
    const route = isRedirect || kind === "deliver" || kind === "ok" ? this.#routes.get(operation) : undefined;
    if (route === undefined) return;
    if (isRedirect) {
      if (peer === route.client) this.#count(route, -1);
    } else if (kind === "ok") {
      if (cause !== this.#lastReply.id || !route.receivers.has(this.#lastReply.from)) return;
      route.notes.servedBy = route.receivers.get(this.#lastReply.from) ?? `unknown-${operation}`;
      // Any other node may have redirected or ignored the request.
      if (route.nodesWithElement.includes(this.#lastReply.from)) route.notes.foundElement = true;
    } else if (node === route.client) {
      this.#lastReply = { id, from: peer };
    } else if (peer === route.client && name === route.f) {
      // A node that restarts may forget what it had received, so it counts as another replica.
      const replica = `${this.#nodes[node]}${incarnation > 1 ? `#${incarnation}` : ""}`;
      const isSame = !route.receivers.has(node) || route.receivers.get(node) === replica;
      route.receivers.set(node, isSame ? replica : undefined);
      this.#count(route, 1);
      // If the request arrives twice, the first arrival is the one that removes the element.
      if (name === "remove" && this.hasElement?.(node, route.key, route.input)) route.nodesWithElement.push(node);
    }
  }

  #count(route: Route, change: number): void {
    route.arrivals += change;
    if (route.arrivals > 1) route.notes.timesReceived = route.arrivals;
    else delete route.notes.timesReceived;
  }
}
