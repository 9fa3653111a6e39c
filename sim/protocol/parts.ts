/**
 * Protocols that are composed of others. A part runs beside its protocol on the same nodes, with separate state,
 * messages and timers. For example, `parts: { config: raft }` gives a store a Raft group for its configuration. Outside
 * the part, its names have a prefix, as in `config/AppendEntries`.
 *
 * This file has the types that such a protocol is written with, and queries that cover a protocol and its parts.
 *
 *     parts/names.ts         adds and removes the prefix
 *     parts/compose.ts       merges the parts' declarations into the protocol's
 *     parts/invariants.ts    shows a part's invariants only that part
 *     parts/instances.ts     runs a part several times
 */
import type { AnyMessage, AnyProtocol, Ctx, Mutant, NodeId, Recovery, Reply, Request, Value } from "../protocol.ts";
import { optionsOfPart } from "./parts/instances.ts";
import { declaredParts } from "./parts/compose.ts";
import { insideOf, type Table } from "./parts/names.ts";

export { declaredParts, withInstances, withPartsOutside } from "./parts/compose.ts";
export { partChecked, seesReply } from "./parts/invariants.ts";
export { fieldsOf, insideOf, outside } from "./parts/names.ts";

/** An operation that a protocol requests from one of its parts, as a client would. */
export interface Question {
  readonly f: string;
  readonly key?: string;
  readonly value?: Value;
}

/** The result of `ctx.ask`, which `onAnswer` receives. */
export interface Answer {
  readonly part: string;
  readonly question: Question;
  /** The `about` argument that was passed to `ctx.ask`. */
  readonly about: any;
  readonly reply: Exclude<Reply, { readonly type: "redirect" }>;
}

/** An event that a part on this node has emitted, for `onPartEvent`. */
export interface PartEvent {
  readonly part: string;
  /** The name that the part uses: `election.won`. */
  readonly event: string;
  readonly fields: { readonly [key: string]: Value };
}

/** A part as its protocol sees it. */
export interface PartView<State = any, Shown = any> {
  /** The initial nodes that run it. */
  readonly nodes: readonly NodeId[];
  /** A read-only copy of its state on this node; undefined if this node does not run it. */
  readonly state: Readonly<State> | undefined;
  /** The result of the part's `inspect`, with fields such as `role` and `leader`. */
  readonly shown: Readonly<Shown> | undefined;
}

/** One kind of node in a protocol whose nodes differ: `roles: { controller: { … }, broker: { … } }`. */
export interface Role {
  readonly summary?: string;
  /** The minimum number of nodes with this role. Default: 1. */
  readonly atLeast?: number;
  /** How many nodes have it unless the scenario says otherwise. Default: `atLeast`. */
  readonly count?: number;
  /** The parts that these nodes run. */
  readonly parts?: readonly string[];
  /** Whether these nodes serve clients' requests. If no role sets it, all do. */
  readonly serves?: boolean;
}

/** The context of a handler in a protocol with parts or roles. */
export interface SystemCtx<
  Message extends AnyMessage = AnyMessage,
  Timer extends string = string,
  Options = unknown,
  Rules = unknown,
> extends Ctx<Message, Timer, Options, Rules> {
  /** This node's role, or undefined if the protocol has none. */
  readonly role: string | undefined;
  /** The initial nodes that have a role. */
  nodesOf(role: string): readonly NodeId[];
  /**
   * Requests an operation from a part, as a client would. It tries this node first, follows redirects, and retries
   * until it gets a reply. `onAnswer` receives the result together with `about`. Each boot of the node is a new
   * session. The request is held back as `send` is. To pass on a client's request, use `forward`: here, each of the
   * client's retries would be a new operation.
   */
  ask(part: string, question: Question, about?: Value | Request): void;
  /**
   * Passes a client's request to a part, and the part's reply to the client. The request keeps its session and sequence
   * number, so a part that deduplicates applies it once, whichever nodes the client retries. Held back as `send` is.
   */
  forward(part: string, request: Request): void;
  /** A part's nodes, and its current state on this node. */
  part<State = any, Shown = any>(part: string): PartView<State, Shown>;
  /** The names of a part's instances, in order: `["shard-1", "shard-2"]`. */
  instancesOf(part: string): readonly string[];
}

/** The parts that `converged` compares: none if the protocol declares `replicated` itself. */
export function comparedParts({ replicated, parts = {} }: AnyProtocol): [string, AnyProtocol][] {
  if (replicated !== undefined) return [];
  return Object.entries(parts).filter(([, inner]) => inner.replicated !== undefined);
}

/** A protocol's own mutants, without those of its parts. */
export function ownMutants(protocol: AnyProtocol): Table<Mutant> {
  const { mutants = {} } = protocol;
  const parts = declaredParts(protocol);
  const entries = Object.entries(mutants as Table<Mutant>);
  return Object.fromEntries(entries.filter(([name]) => insideOf(parts, name) === undefined));
}

/** Whether a protocol or one of its parts has this handler. */
export function hasHandler(
  { parts = {}, ...protocol }: AnyProtocol,
  handler: "onDisconnect" | "onDiskError" | "onSynced",
): boolean {
  return protocol[handler] !== undefined || Object.values(parts).some((part) => part[handler] !== undefined);
}

/** Whether the protocol declares `recovery`, or all of its parts do. */
export function saysRecovery({ recovery, parts = {} }: AnyProtocol): boolean {
  if (recovery !== undefined) return true;
  const innerProtocols = Object.values(parts);
  return innerProtocols.length > 0 && innerProtocols.every(saysRecovery);
}

/** The options after the protocol and each of its parts have adapted them to their own commands. */
export function optionsWithCommands(protocol: AnyProtocol, options: any, commands: readonly string[]): any {
  let adapted = protocol.withCommands?.(options, commands) ?? options;
  for (const [part, inner] of Object.entries(protocol.parts ?? {})) {
    const partCommands = commands.flatMap((command) => {
      const inside = insideOf(protocol.parts, command);
      return inside?.part === part ? inside.name : [];
    });
    const given = optionsOfPart(protocol, adapted, part);
    const partOptions = optionsWithCommands(inner, given, partCommands);
    if (partOptions !== given) adapted = { ...adapted, [part]: partOptions };
  }
  return adapted;
}

const STRICTEST_FIRST: readonly Recovery[] = ["halt", "discard", "truncate"];

/** The policy for a damaged disk. A node has one disk, so the strictest among the protocol and its parts applies. */
export function recoveryOf(protocol: AnyProtocol, options: any): Recovery {
  const { recovery = "halt", parts = {} } = protocol;
  const policies = [typeof recovery === "function" ? recovery(options) : recovery];
  for (const [part, inner] of Object.entries(parts)) {
    policies.push(recoveryOf(inner, optionsOfPart(protocol, options, part)));
  }
  return STRICTEST_FIRST.find((policy) => policies.includes(policy)) as Recovery;
}
