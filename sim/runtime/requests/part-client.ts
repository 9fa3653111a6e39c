/**
 * Implements `ctx.ask`, with which a protocol queries one of its parts (sub-protocols), such as a configuration service.
 *
 * The node acts as that part's client. It asks its own instance of the part first, and a `Requester` then follows
 * redirects and retries without limit. The reply becomes the input of the protocol's `onAnswer`. A crash loses the open
 * queries, and each boot of the node is a new session.
 */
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
  /** Chosen by the asking handler, and passed back with the answer. */
  readonly about: Value;
}

/** How one part is reached. */
interface Route {
  readonly requester: Requester;
  readonly targets: Targets;
}

interface SavedRoute {
  /** The node that is tried first. */
  readonly favourite: number;
  readonly pending: readonly PendingOperation[];
}

/** The client's state as plain data, for the explorer. */
export interface SavedQueries {
  readonly sequence: number;
  readonly queries: ReadonlyMap<number, Query>;
  readonly routes: ReadonlyMap<string, SavedRoute>;
}

export class PartClient {
  readonly #topology: Topology;
  readonly #index: number;
  readonly #host: Host;
  /** By part; created at the first query. */
  readonly #routes = new Map<string, Route>();
  /** The open queries, by operation. */
  readonly #queries: Map<number, Query>;
  /** Numbers the queries of this session. */
  #sequence = 0;

  /** `index` is the node's. `original` is given when the node is being copied. */
  constructor(topology: Topology, index: number, host: Host, original?: PartClient) {
    this.#topology = topology;
    this.#index = index;
    this.#host = host;
    this.#queries = new Map(original && original.#queries);
    if (original === undefined) return;

    this.#sequence = original.#sequence;
    for (const [part, route] of original.#routes) this.#addRoute(part, route);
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
    for (const { requester } of this.#routes.values()) {
      for (const pending of requester.pending) requester.remove(pending);
    }
    this.#forgetEverything();
  }

  #forgetEverything(): void {
    this.#queries.clear();
    this.#routes.clear();
    this.#sequence = 0;
  }

  save(): SavedQueries {
    const routes = new Map<string, SavedRoute>();
    for (const [part, { targets, requester }] of this.#routes) {
      routes.set(part, { favourite: targets.favourite, pending: requester.pending });
    }
    return { sequence: this.#sequence, queries: this.#queries, routes };
  }

  /** Does not touch the host's timers. */
  restore(saved: SavedQueries | undefined): void {
    this.#forgetEverything();
    if (saved === undefined) return;

    this.#sequence = saved.sequence;
    for (const [operation, query] of saved.queries) this.#queries.set(operation, query);
    for (const [part, route] of saved.routes) {
      const { requester, targets } = this.#addRoute(part);
      targets.remember(route.favourite);
      for (const pending of route.pending) requester.add({ ...pending });
    }
  }

  #requesterOf(operation: number): Requester | undefined {
    const part = this.#queries.get(operation)?.part;
    return part === undefined ? undefined : this.#routes.get(part)?.requester;
  }

  /** Each purpose has its own random stream. */
  #choices(part: string, purpose: string): Choices {
    return this.#host.choices(`node/${this.#topology.nameOf(this.#index)}/asks/${part}/${purpose}`);
  }

  #addRoute(part: string, original?: Route): Route {
    const topology = this.#topology;
    const instances = (): readonly number[] => this.#host.members().filter((node) => topology.runsPart(node, part));

    const targets = original?.targets.copy(instances) ?? new Targets("leader", instances);
    const startsLocally = original === undefined && topology.runsPart(this.#index, part);
    if (startsLocally) targets.remember(this.#index);

    const config = { retry: DEFAULT_RETRY, isOrdered: false };
    const requester = new Requester(topology, this.#host, this.#owner(part), config, targets, original?.requester);
    const route = { requester, targets };
    this.#routes.set(part, route);
    return route;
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
