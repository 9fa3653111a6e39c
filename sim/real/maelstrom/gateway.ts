/** Maelstrom's clients do not follow redirects, so each node has a dedicated client that does this for them. */
import { isIndefinite } from "../../runtime/architecture.ts";
import { Stream } from "../../kernel/stream.ts";
import { ms, seconds } from "../../kernel/time.ts";
import type { Value } from "../../protocol.ts";
import type { Envelope } from "../../runtime/body.ts";
import { internalOperation, type PendingOperation } from "../../runtime/requests/pending.ts";
import { DEFAULT_RETRY, Requester, type RequestOwner, type Transport } from "../../runtime/requests/requester.ts";
import { Targets } from "../../runtime/requests/targets.ts";
import type { Topology } from "../../runtime/topology.ts";
import { WallTimers } from "../node/wall-timers.ts";
import { since } from "../wire.ts";
import type { Result } from "./operations.ts";

/** Just below the 5 s that Maelstrom's clients wait. */
const TIMEOUT_NS = seconds(4);
/** Only a redirect is retried. After silence, a protocol that does not deduplicate could apply the operation twice. */
const RETRY = { ...DEFAULT_RETRY, after: 2 * TIMEOUT_NS, max: ms(100) };

export const gatewayOf = (node: string): string => `via-${node}`;

export class Gateway {
  readonly #node: number;
  readonly #requester: Requester;
  readonly #timers: WallTimers;
  readonly #waiting = new Map<number, (result: Result) => void>();
  /** Starts above every number that an earlier process of this node has used, which the protocol may remember. */
  #sequence = Date.now() * 1000;

  constructor(topology: Topology, node: number, send: (to: number, envelope: Envelope) => void) {
    const [index, epoch] = [topology.nodeCount + node, process.hrtime.bigint()];
    this.#node = node;
    this.#timers = new WallTimers(
      () => since(epoch),
      (work) => work(),
    );
    const transport: Transport = {
      send: (to, name, body, _, operation, attempt) => (send(to, { from: index, name, body, operation, attempt }), -1),
      schedule: (after, timer) => this.#timers.set(after, () => this.#requester.onTimer(timer)),
      cancel: (handle) => this.#timers.cancel(handle),
    };
    const stream = new Stream(topology.nameOf(index));
    const owner: RequestOwner = {
      index,
      id: topology.nameOf(index),
      retries: stream,
      hedges: () => stream,
      token: () => topology.protocol.client?.token ?? null,
      onAnswer: (pending, reply) => {
        const mayHaveHappened = reply.type === "fail" && isIndefinite(reply, pending.attempt);
        this.#finish(pending, mayHaveHappened ? { type: "unknown" } : reply);
      },
      onGivenUp: (pending) => this.#finish(pending, { type: "unknown" }),
    };
    const targets = new Targets("any", () => topology.founders.map((_, at) => at));
    this.#requester = new Requester(topology, transport, owner, { retry: RETRY, isOrdered: false }, targets);
  }

  readonly invoke = (f: string, key: string, value: Value): Promise<Result> =>
    new Promise((resolve) => {
      const sequence = (this.#sequence += 1);
      const invocation = { operation: sequence, sequence, f, key, value, invokeEvent: -1, node: this.#node };
      const timeout = this.#timers.set(TIMEOUT_NS, () => this.#finish(pending, { type: "unknown" }));
      const pending: PendingOperation = { ...internalOperation(invocation, this.#node), timeout };
      this.#waiting.set(sequence, resolve);
      this.#requester.add(pending);
      this.#requester.attempt(pending, -1);
    });

  receive(envelope: Envelope): void {
    if (envelope.body.type === "reply") this.#requester.onReply(envelope, envelope.body.reply, -1);
  }

  #finish(pending: PendingOperation, result: Result): void {
    this.#requester.remove(pending);
    this.#waiting.get(pending.operation)?.(result);
    this.#waiting.delete(pending.operation);
  }
}
