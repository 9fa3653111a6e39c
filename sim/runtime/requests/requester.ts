/**
 * Sends one endpoint's operations to nodes until each gets a reply. Clients, the operator and `ctx.ask` all use it.
 * An operation goes round this loop:
 *
 *     attempt ──▶ wait ──┬─ a reply ──────────────────────────▶ the owner's `onAnswer`
 *        ▲               ├─ a redirect to another node ───────▶ attempt there at once
 *        │               ├─ the hedge timer ──────────────────▶ send an extra request, and keep waiting
 *        └── backoff ◀───┴─ no reply in time, or a redirect that leads nowhere
 *
 * Retries and hedges draw on a budget. The operation's overall timeout is its owner's job.
 */
import { PassingMap } from "../../data/passing-map.ts";
import type { ClientId, Reply, Request, Value } from "../../protocol.ts";
import { ms } from "../../kernel/time.ts";
import type { Body, Envelope } from "../body.ts";
import type { Choices } from "../host.ts";
import type { Topology } from "../topology.ts";
import type { PendingOperation } from "./pending.ts";
import { backoff, RetryBudget, type HedgeConfig, type RetryConfig } from "./retry.ts";
import type { Targets } from "./targets.ts";

/**
 * The minimum pause after a redirect loop, or after an operation that took no time, in nanoseconds. Without it a client
 * and a node on a zero-latency link would keep virtual time from advancing.
 */
export const LEAST_PAUSE = 10_000;

export const DEFAULT_RETRY: RetryConfig = { enabled: true, after: ms(200), backoff: ms(10), max: ms(500), jitter: 0.5 };

export interface RequesterConfig {
  readonly retry: RetryConfig;
  readonly hedge?: HedgeConfig | undefined;
  /** Try the nodes by distance, each one once before any is tried again. */
  readonly isOrdered: boolean;
}

/** `impatience`: an attempt timed out. `retry`: a backoff ended. `hedge`: a hedged request is due. */
export interface RequestTimer {
  readonly type: "impatience" | "retry" | "hedge";
  /** The endpoint that owns the operation. */
  readonly client: number;
  readonly operation: number;
}

/** How one endpoint sends and waits. A host provides it. */
export interface Transport {
  /** Returns the event that records the send. */
  send(to: number, name: string, body: Body, cause: number, operation: number, attempt: number): number;
  /** Passes `timer` back after so many nanoseconds. Returns a handle above 0. */
  schedule(after: number, timer: RequestTimer): number;
  /** Ignores 0, and handles of timers that have fired. */
  cancel(handle: number): void;
}

/** The client, operator or node on whose behalf requests are sent. */
export interface RequestOwner {
  readonly index: number;
  readonly id: ClientId;
  /** Chooses the next node and the backoff. */
  readonly retries: Choices;
  readonly hedges: () => Choices;
  /** The nodes that can serve this operation, if only some can. */
  among?(pending: PendingOperation): readonly number[];
  /** The session token to send with every request. */
  token(): Value;
  onAnswer(
    pending: PendingOperation,
    reply: Exclude<Reply, { readonly type: "redirect" }>,
    from: number,
    event: number,
  ): void;
  /** Retries are exhausted after a redirect, so the outcome is unknown. */
  onGivenUp(pending: PendingOperation, event: number): void;
  /** After a backoff, `pending.node` gets another attempt of an operation whose first node a script chose. */
  onDirectedRetry?(pending: PendingOperation): void;
}

export class Requester {
  readonly #topology: Topology;
  readonly #transport: Transport;
  readonly #owner: RequestOwner;
  readonly #config: RequesterConfig;
  readonly #targets: Targets;
  readonly #budget: RetryBudget;
  /** By operation, oldest first. */
  readonly #pending: PassingMap<PendingOperation>;

  /** `original` is given when the world is being copied. */
  constructor(
    topology: Topology,
    transport: Transport,
    owner: RequestOwner,
    config: RequesterConfig,
    targets: Targets,
    original?: Requester,
  ) {
    this.#topology = topology;
    this.#transport = transport;
    this.#owner = owner;
    this.#config = config;
    this.#targets = targets;
    this.#budget = original === undefined ? new RetryBudget(config.retry.budget) : original.#budget.copy();

    const inherited = original?.pending ?? [];
    this.#pending = new PassingMap(inherited.map((pending) => [pending.operation, { ...pending }]));
  }

  // The pending operations

  get pending(): readonly PendingOperation[] {
    return this.#pending.values();
  }

  /** Undefined if the operation has completed. */
  find(operation: number): PendingOperation | undefined {
    return this.#pending.get(operation);
  }

  /** Registers an operation. It sends nothing: `attempt` does. */
  add(pending: PendingOperation): void {
    this.#pending.set(pending.operation, pending);
  }

  /** Forgets an operation, and cancels its timers. */
  remove(pending: PendingOperation): void {
    this.#transport.cancel(pending.timeout);
    this.#cancelAttemptTimers(pending);
    this.#pending.delete(pending.operation);
  }

  /** Adds a new operation's share to the budget for retries and hedges. */
  earn(): void {
    this.#budget.earn();
  }

  // Attempts

  /** Sends the request to `pending.node`, and starts waiting. */
  attempt(pending: PendingOperation, cause: number): void {
    this.#cancelAttemptTimers(pending); // A late redirect may have come during a backoff.
    pending.retry = 0;

    const isRetryOfScriptedNode = pending.isDirected && pending.pauses > 0;
    if (isRetryOfScriptedNode) this.#owner.onDirectedRetry?.(pending);

    this.#send(pending, pending.node, cause, false);
    this.#scheduleHedge(pending);

    const { retry } = this.#config;
    if (retry.enabled) pending.impatience = this.#setTimer("impatience", pending, retry.after);
  }

  #send(pending: PendingOperation, node: number, cause: number, isHedge: boolean): void {
    pending.attempt += 1;
    const oldestOpen = this.#pending.first ?? pending;
    const request: Request = Object.freeze({
      operation: pending.operation,
      attempt: pending.attempt,
      client: this.#owner.id,
      sequence: pending.sequence,
      firstOpen: oldestOpen.sequence,
      f: pending.f,
      key: pending.key,
      value: pending.value,
      token: this.#owner.token(),
      ...(pending.level !== undefined && { level: pending.level }),
    });
    pending.request = request;

    const inFlight = { attempt: pending.attempt, node };
    pending.underWay = pending.underWay.length === 0 ? [inFlight] : [...pending.underWay, inFlight];

    const body: Body = isHedge ? { type: "request", request, hedge: true } : { type: "request", request };
    this.#transport.send(node, pending.f, body, cause, pending.operation, pending.attempt);
  }

  // Replies

  /** A reply to an operation that has completed is ignored. */
  onReply(envelope: Envelope, reply: Reply, event: number): void {
    const pending = this.#pending.get(envelope.operation);
    if (pending === undefined) return;
    if (reply.type === "redirect") return this.#onRedirect(pending, envelope, reply.to ?? undefined, event);

    const from = this.#topology.identityOf(envelope.from);
    this.#targets.onResponse(from);
    this.#owner.onAnswer(pending, reply, from, event);
  }

  /** `to` is undefined if the node knows no better one. */
  #onRedirect(pending: PendingOperation, envelope: Envelope, to: string | undefined, event: number): void {
    const isAwaited = pending.underWay.some(({ attempt }) => attempt === envelope.attempt);
    if (!isAwaited) return;
    const stillInFlight = pending.underWay.filter(({ attempt }) => attempt !== envelope.attempt);

    const suggested = to === undefined ? -1 : this.#topology.nodeNamed(to);
    this.#targets.remember(suggested);
    pending.hops += 1;

    const from = this.#topology.identityOf(envelope.from);
    const followsRedirects = this.#config.retry.enabled || pending.isInsistent === true;
    const mayFollow = suggested >= 0 && suggested !== from && followsRedirects;
    const isLooping = pending.hops > this.#topology.nodeCount;
    if (mayFollow && !isLooping) {
      pending.underWay = stillInFlight;
      pending.node = suggested;
      return this.attempt(pending, event);
    }

    // Another request may still get a response.
    if (stillInFlight.length > 0) {
      pending.underWay = stillInFlight;
      return;
    }

    // The node may have passed the request on before it gave up, so the outcome is unknown.
    if (!this.#claimRetry(pending)) return this.#owner.onGivenUp(pending, event);

    const next = mayFollow ? suggested : this.#chooseNextNode(pending, from);
    this.#backOff(pending, next, LEAST_PAUSE);
  }

  // Timers

  onTimer({ type, operation }: RequestTimer): void {
    const pending = this.#pending.get(operation);
    if (pending === undefined) return;

    if (type === "impatience") this.#onAttemptTimeout(pending);
    else if (type === "hedge") this.#onHedgeDue(pending);
    else this.#onBackoffEnded(pending);
  }

  #onAttemptTimeout(pending: PendingOperation): void {
    this.#targets.forget(pending.node);
    this.#transport.cancel(pending.hedge);
    if (this.#claimRetry(pending)) this.#backOff(pending, this.#chooseNextNode(pending));
  }

  #onBackoffEnded(pending: PendingOperation): void {
    pending.underWay = [];
    this.attempt(pending, pending.invokeEvent);
  }

  #onHedgeDue(pending: PendingOperation): void {
    if (!this.#budget.spend()) return;

    const node = this.#targets.another(pending.node, nodesTriedBy(pending), this.#owner.hedges());
    this.#send(pending, node, pending.invokeEvent, true);
    this.#scheduleHedge(pending);
  }

  #scheduleHedge(pending: PendingOperation): void {
    const { hedge } = this.#config;
    if (hedge === undefined || pending.underWay.length >= hedge.most) return;
    if (hedge.operations !== undefined && !hedge.operations.includes(pending.f)) return;
    pending.hedge = this.#setTimer("hedge", pending, hedge.after);
  }

  #setTimer(type: RequestTimer["type"], { operation }: PendingOperation, afterNs: number): number {
    return this.#transport.schedule(afterNs, { type, client: this.#owner.index, operation });
  }

  #cancelAttemptTimers({ impatience, hedge, retry }: PendingOperation): void {
    this.#transport.cancel(impatience);
    this.#transport.cancel(hedge);
    this.#transport.cancel(retry);
  }

  // Retries

  /** Whether another attempt is allowed. If so, it is paid for from the budget. */
  #claimRetry(pending: PendingOperation): boolean {
    const { enabled, attempts = Infinity } = this.#config.retry;
    const hasAttemptsLeft = pending.pauses + 1 < attempts;
    return enabled && hasAttemptsLeft && this.#budget.spend();
  }

  #chooseNextNode(pending: PendingOperation, lastNode = pending.node): number {
    if (pending.bound !== undefined && pending.bound >= 0) return pending.bound;

    // In order of distance, each node is tried once, and then the round starts again.
    const tried = this.#config.isOrdered ? nodesTriedBy(pending) : [];
    const isRoundComplete = new Set(tried).size >= this.#targets.count;
    pending.asked = isRoundComplete ? [] : tried;

    return this.#targets.another(lastNode, pending.asked, this.#owner.retries, this.#owner.among?.(pending));
  }

  #backOff(pending: PendingOperation, nextNode: number, leastNs = 0): void {
    const backoffNs = backoff(this.#config.retry, pending.pauses, this.#owner.retries.double());
    pending.node = nextNode;
    pending.hops = 0;
    pending.pauses += 1;

    this.#cancelAttemptTimers(pending);
    pending.retry = this.#setTimer("retry", pending, Math.max(leastNs, backoffNs));
  }
}

function nodesTriedBy({ asked, underWay }: PendingOperation): number[] {
  return [...asked, ...underWay.map(({ node }) => node)];
}
