/** The interface for authors of async nodes. */
import type { Model, ModelDefinition } from "../../check/index.ts";
import type { AnyProtocol, Invariant, NodeId, OptionShapes, Request, Value } from "../../protocol.ts";
import type { WorkloadName } from "../maelstrom/workloads/index.ts";

/** A client's request. `key` is empty for a transaction, and `value` is null for an operation that takes none. */
export type NodeRequest = Omit<Request, "value" | "token"> & { readonly value: any };

/** The result of `node.fail`, `node.redirect` or `node.unknown`. A request handler returns or throws it. */
export interface NodeOutcome {
  readonly outcome: "fail" | "redirect" | "unknown";
}

/** One boot of an async node. */
export interface AsyncNode<Options = any> {
  /** The node's name, such as `n1`. It is also its host name. */
  readonly id: NodeId;
  /** The node's IPv4 address. */
  readonly address: string;
  /** The nodes that the cluster began with, in a fixed order. */
  readonly nodes: readonly NodeId[];
  /** The same without this node. */
  readonly peers: readonly NodeId[];
  /** The scenario's `options`, with defaults filled in. Durations are in nanoseconds. */
  readonly options: Options;
  /** Sends a copy of a JSON value, which may also contain bytes, Maps and Sets. Its `type` names it in the replay. */
  send(to: NodeId, message: unknown): void;
  /** Waits for the next message. Messages queue up until they are received. */
  receive<Message = any>(): Promise<{ readonly from: NodeId; readonly message: Message }>;
  /** Calls `handler` for every message that no `receive()` is waiting for. */
  onMessage<Message = any>(handler: (message: Message, from: NodeId) => unknown): void;
  /** Serves one client operation, such as `read`. The handler's result is the operation's value. */
  onRequest(operation: string, handler: (request: NodeRequest) => unknown): void;
  /** The operation had no effect and never will. Use the error `mismatch` for a compare-and-set that failed. */
  fail(error: string): NodeOutcome;
  /** The operation had no effect here. The client tries the node `to`, or any other node. */
  redirect(to?: NodeId): NodeOutcome;
  /** The operation may or may not take effect. The client gets no reply, and times out. */
  unknown(): NodeOutcome;
  /** Shows fields to invariants and the replay. A function is called again after every event. */
  show(fields: object | (() => object)): void;
  /** Records an event, such as `election.won`, for `when:` triggers and metrics. */
  emit(event: string, fields?: { readonly [key: string]: Value }): void;
  /** Marks that a rare state was reached. A hunt reports the declared marks that no run reached. */
  sometimes(name: string): void;
}

export type NodeMain<Options = any> = (node: AsyncNode<Options>) => unknown;

/** Parts of a protocol that only handlers can use. */
export const handlerParts = [
  "boot",
  "onStart",
  "onMessage",
  "onTimer",
  "onRequest",
  "onCommand",
  "onAnswer",
  "onSynced",
  "onDisconnect",
  "onDiskError",
  "commands",
  "durable",
  "inspect",
  "mutants",
  "parts",
  "roles",
  "rules",
  "versions",
] as const;

type Replaced = "name" | "model" | "options" | "invariants" | "replicated" | "holds" | "signature";

/** What an async node declares, as a protocol does. Functions of the state get the fields that `node.show` shows. */
export interface NodeDeclaration<Options = any, Shown = any> extends Omit<
  AnyProtocol,
  (typeof handlerParts)[number] | Replaced
> {
  /** Default: the name of the module's file. */
  readonly name?: string;
  readonly model?: string | Model | ModelDefinition<any>;
  readonly options?: OptionShapes<Options>;
  /** The operations that it serves. Default: those that it passes to `node.onRequest`. */
  readonly operations?: readonly string[];
  /** Makes it a Maelstrom node for this workload, which supplies its clients, model and guarantees. */
  readonly maelstrom?: WorkloadName;
  /** Makes the faults `diskFull` and `diskError` reach the code as `ENOSPC` and `EIO`. Otherwise they stop the node. */
  readonly diskErrors?: boolean;
  readonly invariants?: readonly Invariant<Shown, any>[];
  replicated?(shown: Shown): Value | undefined;
  holds?(shown: Shown, key: string): boolean;
  signature?(shown: Shown): Value;
}
