import { ms } from "../../kernel/time.ts";
import type { Reply, Request } from "../../protocol.ts";
import { insideOf, outside } from "../../protocol/parts.ts";
import type { Host } from "../host.ts";
import type { Topology } from "../topology.ts";

/** A node that has left a request unanswered for this long is presumed down. It is less than a client's retry delay. */
const SILENCE = ms(150);

/** The node that is tried first for a part. */
interface Target {
  readonly node: number;
  /** When the oldest request since its last reply was sent. */
  readonly silentSince: number | undefined;
}

/**
 * Implements `ctx.forward`, by which a node passes a client's request to a part (a nested protocol, such as a shard).
 * It relays one attempt and follows redirects, but never retries: the client does. The reply carries the request back,
 * so nothing is kept per request. Nodes are indexes, and `cause` and `event` are ids of trace events.
 */
export class Forwarder {
  readonly #topology: Topology;
  readonly #index: number;
  readonly #host: Host;
  readonly #targets: Map<string, Target>;

  constructor(topology: Topology, index: number, host: Host, original?: Forwarder) {
    this.#topology = topology;
    this.#index = index;
    this.#host = host;
    this.#targets = new Map(original && original.#targets);
  }

  forward(part: string, request: Request, cause: number): void {
    this.#send(part, this.#choose(part), { ...request, f: outside(part, request.f) }, 0, cause);
  }

  /** Returns the client's request and the reply to pass on, or undefined if it followed a redirect. */
  onReply(forwarded: Request, reply: Reply, from: number, event: number): readonly [Request, Reply] | undefined {
    const { via, ...request } = forwarded;
    const { part, name } = insideOf(this.#topology.protocol.parts, request.f) as { part: string; name: string };
    if (reply.type !== "redirect") {
      this.#targets.set(part, { node: from, silentSince: undefined });
      return [{ ...request, f: name }, reply];
    }
    const hops = (via?.hops ?? 0) + 1;
    const next = typeof reply.to === "string" ? this.#topology.nodeNamed(reply.to) : from;
    if (next !== from && this.#topology.runsPart(next, part) && hops <= this.#topology.nodeCount) {
      this.#send(part, next, request, hops, event);
      return undefined;
    }
    this.#targets.set(part, { node: this.#another(part, from), silentSince: undefined });
    return [{ ...request, f: name }, { type: "redirect" }];
  }

  /** The node crashed. */
  reset(): void {
    this.#targets.clear();
  }

  /** Leaves out how long a node has been silent, so it suits only a host whose clocks stand still. */
  save(): ReadonlyMap<string, number> {
    return new Map([...this.#targets].map(([part, { node }]) => [part, node]));
  }

  restore(saved: ReadonlyMap<string, number> | undefined): void {
    this.reset();
    for (const [part, node] of saved ?? []) this.#targets.set(part, { node, silentSince: undefined });
  }

  /** The node to try: at first this one if it runs the part, and later the last target unless it has been silent. */
  #choose(part: string): number {
    const target = this.#targets.get(part);
    if (target === undefined) return this.#topology.runsPart(this.#index, part) ? this.#index : this.#another(part, -1);
    const isSilent = target.silentSince !== undefined && Math.abs(this.#host.clockNow - target.silentSince) > SILENCE;
    return isSilent ? this.#another(part, target.node) : target.node;
  }

  /** A random member that runs the part, other than `last`, which is -1 for none. Without one, `last` or this node. */
  #another(part: string, last: number): number {
    const others = this.#host.members().filter((node) => node !== last && this.#topology.runsPart(node, part));
    if (others.length === 0) return last < 0 ? this.#index : last;
    const choices = this.#host.choices(`node/${this.#topology.nameOf(this.#index)}/forwards/${part}`);
    return others[choices.below(others.length)] as number;
  }

  #send(part: string, node: number, request: Request, hops: number, cause: number): void {
    const target = this.#targets.get(part);
    if (target?.node !== node || target.silentSince === undefined) {
      this.#targets.set(part, { node, silentSince: this.#host.clockNow });
    }
    const via = Object.freeze({ node: this.#topology.idOf(this.#index), hops });
    const body = { type: "request", request: Object.freeze({ ...request, via }) } as const;
    this.#host.send(node, request.f, body, cause, request.operation, request.attempt);
  }
}
