/** Finds the traffic that would bury a cluster's requests: its members' own, and the polls of the test's `leader`. */
import { endpointName, type Names } from "../../sim/explain/names.ts";
import { isSegment } from "../../sim/wire/segments.ts";
import { ELECTED, LEADER_TIMER, TEST_MACHINE } from "../../sim/trace/service-names.ts";
import type { TraceEvent, TraceSink } from "../../sim/trace/event.ts";

export class BackgroundTraffic implements TraceSink {
  readonly #names: Names;
  /** By event. Whether the two nodes belong to a cluster is known only after its first election. */
  readonly #betweenNodes = new Map<number, readonly [from: number, to: number]>();
  readonly #servers = new Set<number>();
  readonly #clusters = new Set<string>();
  /** The events, messages and connections of polls. A connection is one only until the test uses it otherwise. */
  readonly #polls = { events: new Set<number>(), messages: new Set<number>(), connections: new Set<number>() };

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent): void {
    const { id, kind, name, node, message } = event;
    if (kind === "emit" && name === "server.started") this.#servers.add(node);
    else if (kind === "emit" && name === ELECTED) this.#clusters.add(this.#serviceOf(node));
    else if (kind === "timer" && name === LEADER_TIMER && this.#isTest(node)) this.#polls.events.add(id);
    else if (kind === "deliver" && this.#polls.messages.delete(message)) this.#polls.events.add(id);
    else if (kind === "send") this.#onSend(event);
  }

  /** Whether the event sent such traffic. */
  has(event: number): boolean {
    const ends = this.#betweenNodes.get(event);
    if (ends === undefined) return this.#polls.events.has(event);
    const [from = "", to] = ends.map((node) => this.#serviceOf(node));
    return ends.every((node) => this.#servers.has(node)) || (from === to && this.#clusters.has(from));
  }

  #onSend({ id, node, peer, cause, message, data }: TraceEvent): void {
    if (!isSegment(data)) return;
    if (Math.max(node, peer) < this.#names.nodes.length) return void this.#betweenNodes.set(id, [node, peer]);
    const { events, messages, connections } = this.#polls;
    if (this.#isTest(node) && events.has(cause)) connections.add(data.id);
    else if (this.#isTest(node) && (data.text ?? data.base64) !== undefined) connections.delete(data.id);
    if (!connections.has(data.id)) return;
    events.add(id);
    messages.add(message);
  }

  #isTest(node: number): boolean {
    return endpointName(node, this.#names) === TEST_MACHINE;
  }

  #serviceOf(node: number): string {
    return endpointName(node, this.#names).replace(/-\d+$/, "");
  }
}
