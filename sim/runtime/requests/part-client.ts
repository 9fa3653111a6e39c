import type { Answer, Question, Reply, Value } from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import type { Envelope } from "../body.ts";
import type { Effect } from "../context.ts";
import { originAt, type Choices, type Host } from "../host.ts";
import { sessionName } from "../program.ts";
import type { Topology } from "../topology.ts";
import { internalOperation, type PendingOperation } from "./pending.ts";
import { DEFAULT_RETRY, Requester, type RequestOwner, type RequestTimer } from "./requester.ts";
import { Targets } from "./targets.ts";

interface Query {
  readonly part: string;
  readonly question: Question;
  readonly about: Value;
}

export interface SavedQueries {
  readonly sequence: number;
  readonly queries: ReadonlyMap<number, Query>;
  readonly routes: ReadonlyMap<string, { readonly favourite: number; readonly pending: readonly PendingOperation[] }>;
}

interface Route {
  readonly requester: Requester;
  readonly targets: Targets;
}

/**
 * Implements `ctx.ask`. It queries a part as a client would: the local instance first, then wherever that redirects to.
 * Each boot of the node is a new session.
 */
export class PartClient {
  readonly #topology: Topology;
  readonly #index: number;
  readonly #host: Host;
  /** By part; created at the first query. */
  readonly #routes = new Map<string, Route>();
  /** The open queries, by operation. */
  readonly #queries: Map<number, Query>;
  #sequence: number;

  constructor(topology: Topology, index: number, host: Host, original?: PartClient) {
    this.#topology = topology;
    this.#index = index;
    this.#host = host;
    this.#queries = new Map(original && original.#queries);
    this.#sequence = original === undefined ? 0 : original.#sequence;
    if (original !== undefined) for (const [part, route] of original.#routes) this.#addRoute(part, route);
  }

  ask({ part, question, about }: Extract<Effect, { readonly type: "ask" }>, event: number): void {
    const { requester, targets } = this.#routes.get(part) ?? this.#addRoute(part);
    const pending = internalOperation({
      operation: this.#host.nextOperation(),
      sequence: ++this.#sequence,
      f: outside(part, question.f),
      key: question.key ?? "",
      value: question.value ?? null,
      invokeEvent: event,
      node: targets.first(this.#choices(part, "target")),
    });
    this.#queries.set(pending.operation, { part, question, about });
    requester.add(pending);
    requester.attempt(pending, event);
  }

  onReply(envelope: Envelope, reply: Reply, event: number): void {
    this.#requesterOf(envelope.operation)?.onReply(envelope, reply, event);
  }

  onTimer(timer: RequestTimer): void {
    this.#requesterOf(timer.operation)?.onTimer(timer);
  }

  /** The node crashed. Later replies are ignored. */
  reset(): void {
    for (const { requester } of this.#routes.values())
      for (const pending of requester.pending) requester.remove(pending);
    this.#queries.clear();
    this.#routes.clear();
    this.#sequence = 0;
  }

  save(): SavedQueries {
    const routes = [...this.#routes].map(
      ([part, { targets, requester }]) => [part, { favourite: targets.favourite, pending: requester.pending }] as const,
    );
    return { sequence: this.#sequence, queries: this.#queries, routes: new Map(routes) };
  }

  /** Does not touch the host's timers. */
  restore(saved: SavedQueries | undefined): void {
    this.#queries.clear();
    this.#routes.clear();
    this.#sequence = saved?.sequence ?? 0;
    for (const [operation, query] of saved?.queries ?? []) this.#queries.set(operation, query);
    for (const [part, { favourite, pending }] of saved?.routes ?? []) {
      const { requester, targets } = this.#addRoute(part);
      targets.remember(favourite);
      for (const one of pending) requester.add({ ...one });
    }
  }

  #requesterOf(operation: number): Requester | undefined {
    const part = this.#queries.get(operation)?.part;
    return part === undefined ? undefined : this.#routes.get(part)?.requester;
  }

  #choices(part: string, purpose: string): Choices {
    return this.#host.choices(`node/${this.#topology.nameOf(this.#index)}/asks/${part}/${purpose}`);
  }

  #addRoute(part: string, original?: Route): Route {
    const topology = this.#topology;
    const instances = (): readonly number[] => this.#host.members().filter((node) => topology.runsPart(node, part));
    const targets = original?.targets.copy(instances) ?? new Targets("leader", instances);
    if (original === undefined && topology.runsPart(this.#index, part)) targets.remember(this.#index);
    const config = { retry: DEFAULT_RETRY, isOrdered: false };
    const requester = new Requester(topology, this.#host, this.#owner(part), config, targets, original?.requester);
    this.#routes.set(part, { requester, targets });
    return { requester, targets };
  }

  #owner(part: string): RequestOwner {
    return {
      index: this.#index,
      id: sessionName(this.#topology.idOf(this.#index), this.#host.incarnation),
      token: () => null,
      retries: this.#choices(part, "retry"),
      hedges: () => this.#choices(part, "hedge"),
      onAnswer: (pending, reply, _, event) => this.#onAnswer(pending, reply, event),
      onGivenUp: () => {}, // Queries are retried without limit.
    };
  }

  #onAnswer(pending: PendingOperation, reply: Answer["reply"], event: number): void {
    const { part, question, about } = this.#queries.get(pending.operation) as Query;
    this.#routes.get(part)?.requester.remove(pending);
    this.#queries.delete(pending.operation);
    this.#host.handle({ type: "answer", answer: { part, question, about, reply } }, originAt(event));
  }
}
