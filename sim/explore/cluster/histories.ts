/**
 * The clients' side of a state in the exhaustive search: the operations so far.
 *
 * A history has no times. A completion records only how many operations had been invoked by then (see `levels.ts`), so
 * schedules that differ in nothing else share one history. Histories are interned: equal ones are one `History`, which
 * is checked against the consistency levels once, and memoises its successors.
 *
 * - A client is either plain, and sends a request to a node, or a *program* with handlers of its own.
 * - An operation with a `sequence` above 0 is the workload's. Any other was started by a client program itself.
 * - `client` counts from 0 in a `Recorded`. In an `Invocation` it is an endpoint: with three nodes, client 0 is 3.
 * - A *token* is a client's session state. It is sent with each request, and the protocol's `onReply` updates it.
 */
import { isIndefinite } from "../../runtime/architecture.ts";
import type { ClientSide, Completion, Operation, Reply, Request, Value } from "../../protocol.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import { returned } from "../../world/clients/operation.ts";
import type { Setup } from "../setup.ts";
import { verdictsOf, type Recorded } from "./levels.ts";
import type { Message } from "./messages.ts";
import { candidatesOf } from "../../walk/operations.ts";
import type { Outcome, Tables } from "./processes.ts";
import type { LocalInput } from "./step-host.ts";

interface Contents {
  readonly operations: readonly Recorded[];
  /** The session token of each client. */
  readonly tokens: readonly Value[];
}

export interface History extends Contents {
  readonly id: number;
  /** How many operations the workload has invoked. Those that client programs start themselves do not count. */
  readonly invoked: number;
  /** The names of the operations that have succeeded, one for each. */
  readonly succeeded: readonly string[];
  /** How many operations of the workload are in progress. */
  readonly pending: number;
  readonly isViolation: boolean;
  /** A bit for each of the levels that it is known to satisfy. */
  readonly satisfies: number;
  /** Its row in `Fingerprints.table`. */
  readonly hashes: number;
  /** Memoised: the history after a reply or a program's step, and the possible invocations by operation number. */
  readonly after: Map<Message | Outcome, History>;
  readonly invocations: Map<number, readonly Invocation[]>;
  /** Memoised by the methods of these names. */
  retries: readonly Invocation[] | undefined;
  resends: readonly Invocation[] | undefined;
}

/** A client invokes or retries an operation. */
export interface Invocation {
  readonly type: "invoke" | "retry";
  readonly client: number;
  readonly operation: Operation;
  readonly next: History;
  /** The request to a node, or the input for the client's program. */
  readonly input: LocalInput;
}

export class Histories {
  /** The first history is empty. */
  readonly byId: History[] = [];
  /** By level: why the last history without a verdict has none. */
  readonly undecided = new Map<string, string>();
  readonly #setup: Setup;
  readonly #areClientsAlike: boolean;
  readonly #tables: Tables;
  readonly #byValue = new Map<number, History>();

  constructor(setup: Setup, tables: Tables, usesSymmetry: boolean) {
    const { topology, workload } = setup;
    this.#areClientsAlike =
      usesSymmetry &&
      topology.protocol.explore?.symmetricClients === true &&
      workload.script === undefined &&
      workload.members === undefined;
    this.#setup = setup;
    this.#tables = tables;
    const token = topology.protocol.client?.token ?? null;
    this.#historyOf({ operations: [], tokens: topology.names.slice(topology.nodeCount).map(() => token) });
  }

  /** Every operation that an idle client may invoke next. `operation` is the number that it gets. */
  invocations(history: History, operation: number): readonly Invocation[] {
    let invocations = history.invocations.get(operation);
    if (invocations === undefined) {
      invocations = this.#idleClients(history).flatMap((client) => this.#invocationsBy(client, history, operation));
      history.invocations.set(operation, invocations);
    }
    return invocations;
  }

  /** A retry of each pending operation, at each serving node. Client programs retry by themselves. */
  retries(history: History): readonly Invocation[] {
    const pending = this.#setup.topology.hasPrograms ? [] : history.operations.filter(({ end }) => end === undefined);
    history.retries ??= pending.flatMap((recorded) => {
      const retried = { ...recorded, attempt: recorded.attempt + 1 };
      const operations = history.operations.map((other) => (other === recorded ? retried : other));
      return this.#requests("retry", retried, this.#historyOf({ ...history, operations }));
    });
    return history.retries;
  }

  /**
   * Like `retries`, but a second retry is again attempt 2, and leaves the history unchanged. A client that retries
   * for ever then has few states.
   */
  resends(history: History): readonly Invocation[] {
    history.resends ??= this.retries(history).flatMap((retry) => {
      const recorded = history.operations.find(({ operation }) => operation === retry.operation.operation) as Recorded;
      if (recorded.attempt === 1) return [retry];
      return this.#requests("retry", recorded, history, (retry.input as Message).to);
    });
    return history.resends;
  }

  /** A reply to an operation that has completed changes nothing. */
  afterReply(history: History, message: Message): History {
    let next = history.after.get(message);
    if (next === undefined) {
      next = this.#onReply(history, message);
      history.after.set(message, next);
    }
    return next;
  }

  /** The history with the invocations and completions of one step of a client program. */
  afterProgram(history: History, outcome: Outcome): History {
    let next = history.after.get(outcome);
    if (next !== undefined) return next;

    const client = outcome.next.endpoint - this.#setup.topology.nodeCount;
    let { operations } = history;
    for (const event of outcome.clientEvents) {
      if (event.type === "invoke") operations = [...operations, { ...event.operation, client, attempt: 1 }];
      else operations = withCompletion(operations, event.operation, event.completion);
    }

    next = this.#historyOf({ ...history, operations });
    history.after.set(outcome, next);
    return next;
  }

  /**
   * The clients that may invoke an operation. If clients are interchangeable, they start in order: c2 only once c1 has
   * invoked something. That removes schedules which differ only in the clients' names.
   */
  #idleClients({ operations }: History): number[] {
    const { clients } = this.#setup.workload;
    const operationsOf = (client: number) =>
      operations.filter((recorded) => recorded.client === client && recorded.sequence > 0);
    const isOffered = (client: number): boolean => {
      const isBusy = operationsOf(client).some(({ end }) => end === undefined);
      if (isBusy) return false;
      return !this.#areClientsAlike || client === 0 || operationsOf(client - 1).length > 0;
    };
    return Array.from({ length: clients }, (_, client) => client).filter(isOffered);
  }

  #invocationsBy(client: number, history: History, operation: number): Invocation[] {
    const clientOperations = history.operations.filter(
      (recorded) => recorded.client === client && recorded.sequence > 0,
    );
    const earlier = clientOperations.map((recorded) => ({
      ...recorded,
      result: recorded.end?.type === "ok" ? recorded.end.value : undefined,
    }));

    return candidatesOf(this.#setup, client, earlier, operation + 1).flatMap(({ f, key, value, to }) => {
      const invoked = this.#tables.interner.intern({ operation, sequence: clientOperations.length + 1, f, key, value });
      const recorded = { ...invoked, client, attempt: 1 };
      const next = this.#historyOf({ ...history, operations: [...history.operations, recorded] });
      if (!this.#setup.topology.hasPrograms) return this.#requests("invoke", recorded, next, to);

      const input = this.#tables.interner.intern({ type: "operation", operation: invoked } as const);
      return [{ type: "invoke", client: this.#setup.topology.nodeCount + client, operation: invoked, next, input }];
    });
  }

  /** One invocation for each node that serves clients, or for `onlyNode`. */
  #requests(type: Invocation["type"], recorded: Recorded, next: History, onlyNode?: number): Invocation[] {
    const { topology } = this.#setup;
    const client = topology.nodeCount + recorded.client;
    const body = { type: "request", request: this.#requestOf(recorded, next) } as const;
    // `founders` are the nodes that the cluster starts with.
    const nodes = onlyNode === undefined ? topology.serving(topology.founders.map((_, node) => node)) : [onlyNode];
    return nodes.map((node) => {
      const input = this.#tables.messages.of(client, node, recorded.f, body, recorded.operation, recorded.attempt);
      return { type, client, operation: recorded, next, input };
    });
  }

  #requestOf({ operation, attempt, client, sequence, f, key, value }: Recorded, { tokens }: Contents): Request {
    const { topology } = this.#setup;
    const name = topology.nameOf(topology.nodeCount + client);
    return {
      operation,
      attempt,
      client: name,
      sequence,
      firstOpen: sequence,
      f,
      key,
      value,
      token: tokens[client] ?? null,
    };
  }

  #onReply(history: History, { body, operation }: Message): History {
    const pending = history.operations.find(
      (recorded) => recorded.operation === operation && recorded.end === undefined,
    );
    if (pending === undefined) return history;
    if (body.type !== "reply" || body.reply.type === "redirect") return history;

    const { reply } = body;
    // Some failures leave it unknown whether the operation took effect.
    const isUnknown = reply.type === "fail" && isIndefinite(reply, pending.attempt);
    const completion: Completion = isUnknown ? { type: "info", error: reply.error } : reply;
    const operations = withCompletion(history.operations, operation, completion);

    const token = this.#tokenAfter(history, pending, reply);
    // A client that throws is a violation.
    if (token === undefined) return { ...history, isViolation: true };
    return this.#historyOf({ operations, tokens: history.tokens.with(pending.client, token) });
  }

  /** The client's session token after a reply. Undefined if the protocol's `onReply` throws. */
  #tokenAfter(history: History, pending: Recorded, reply: Reply): Value | undefined {
    const request = this.#requestOf(pending, history);
    try {
      const client = this.#setup.topology.protocol.client as ClientSide | undefined;
      const token = client?.onReply?.(request.token, request, reply);
      return token === undefined ? request.token : token;
    } catch (error) {
      if (isForbidden(error)) throw error;
      return undefined;
    }
  }

  /** Interns a history. A new one is checked against the levels. */
  #historyOf({ operations, tokens }: Contents): History {
    const { interner, fingerprints } = this.#tables;
    const value = interner.idOf({ operations, tokens });
    let history = this.#byValue.get(value);
    if (history !== undefined) return history;

    const verdicts = verdictsOf(this.#setup, operations);
    for (const [at, { verdict, detail }] of verdicts.entries()) {
      if (verdict === "unknown") this.undecided.set(this.#setup.levels[at] as string, detail);
    }

    history = {
      ...interner.valueOf<Contents>(value),
      id: this.byId.length,
      invoked: operations.filter(({ sequence }) => sequence > 0).length,
      // A failed compare-and-set counts as a success.
      succeeded: operations.filter(({ end }) => end?.type === "ok" || end?.error === "mismatch").map(({ f }) => f),
      pending: operations.filter(({ sequence, end }) => sequence > 0 && end === undefined).length,
      isViolation: verdicts.some(({ verdict }) => verdict === "fail"),
      satisfies: verdicts.reduce((bits, { verdict }, at) => (verdict === "pass" ? bits | (1 << at) : bits), 0),
      hashes: fingerprints.ofState(value),
      after: new Map(),
      invocations: new Map(),
      retries: undefined,
      resends: undefined,
    };
    this.byId.push(history);
    this.#byValue.set(value, history);
    return history;
  }
}

/** Completes an operation. Its attempt is reset to 0, so that histories that differ only in past retries are equal. */
function withCompletion(operations: readonly Recorded[], operation: number, completion: Completion): Recorded[] {
  return operations.map((recorded) => {
    if (recorded.operation !== operation) return recorded;
    const result =
      completion.type === "ok"
        ? {
            value: returned(recorded, completion.value),
            ...(completion.version !== undefined && { version: completion.version }),
          }
        : { value: recorded.value, error: completion.error };
    return { ...recorded, attempt: 0, end: { type: completion.type, ...result, invocations: operations.length } };
  });
}
