/**
 * The state of one instance of a service. Only the feeds' checkpoints survive a crash.
 *
 * A *task* is one execution of a handler, and a *call* is its request to a store, a broker or a service. A call has one
 * or more *attempts*. A *use* names a store or broker, and a *feed* is a database's stream of changes.
 */
import { getOrAdd } from "../../data/maps.ts";
import { SortedMap, type NodeId, type Reply, type Request, type Value } from "../../protocol.ts";
import type { CallRequest, Changes, Delivery, FeedPosition, HostCtx } from "../messages.ts";
import type { Service, Wiring } from "../wiring.ts";
import type { ServiceOptions } from "./options.ts";
import type { Intent } from "./ports.ts";
import type { FinishedCall, Replayer } from "./replay.ts";

/** Where an input came from, and so where its outcome goes. */
export type Source =
  | { readonly type: "client"; readonly request: Request }
  | { readonly type: "service"; readonly request: CallRequest }
  /** `worker` is the key of the consumer's work timer. */
  | { readonly type: "broker"; readonly use: string; readonly worker: string; readonly receipt: number }
  | { readonly type: "feed"; readonly use: string }
  | { readonly type: "tick" };

/** How many calls between services the input is nested in. */
export const depthOf = (source: Source): number => (source.type === "service" ? source.request.depth! : 0);

/** A handler and its input. */
export interface Task {
  readonly handler: string;
  readonly delivery: Delivery;
  readonly source: Source;
  readonly finished: readonly FinishedCall[];
}

export interface OpenCall {
  readonly task: number;
  readonly intent: Intent;
  /** The number of its first attempt. */
  readonly first: number;
  readonly attempts: number;
  /** The node that the attempt was last sent to, and how often it has been sent. */
  readonly node: NodeId | null;
  readonly hops: number;
  /** The peer's `openings` when the attempt started. */
  readonly openings?: number;
}

/** What an instance knows about a target of its calls. */
export interface Peer {
  /** The store's node that responded last. */
  readonly node: NodeId | null;
  /** The node that timed out last. */
  readonly suspect: NodeId | null;
  /** The store's session token. */
  readonly token: Value;
  /** Failed attempts in a row. */
  readonly failures: number;
  /** Until when the circuit breaker is open. */
  readonly openUntil: number;
  /** How often the breaker has opened. */
  readonly openings: number;
  /** The retry budget, in thousandths of a retry. */
  readonly credit: number;
}

export interface State {
  /** The last number of a task or attempt. Numbers are unique in the run. */
  last: number;
  running: SortedMap<number, Task>;
  queued: SortedMap<number, Task>;
  /** Records and changes that wait for `redeliveryDelay`. */
  failed: SortedMap<number, Task>;
  /** By the number of the current attempt. */
  calls: SortedMap<number, OpenCall>;
  /** By target: how many of them are open. */
  open: Record<string, number>;
  peers: Record<string, Peer>;
  /** The calls that have arrived since this boot, to drop duplicate packets. */
  received: SortedMap<string, true>;
  /** The states of the brokers' client programs, by use and kind. */
  clients: Record<string, object>;
  /** By database: the changes that have been fetched and not handled, and the position of the first. */
  changes: Record<string, Changes["changes"]>;
  cursors: Record<string, FeedPosition>;
  /** By database: the persisted position, from which the feed resumes after a crash. */
  checkpoints: Record<string, FeedPosition>;
}

/** Room for a billion numbers in each of a thousand boots of each node. */
const firstNumber = (ctx: HostCtx): number => (ctx.nodes.indexOf(ctx.self) * 1000 + (ctx.incarnation % 1000)) * 1e9;

export const boot = (ctx: HostCtx): State => ({
  last: firstNumber(ctx),
  running: SortedMap.of(),
  queued: SortedMap.of(),
  failed: SortedMap.of(),
  calls: SortedMap.of(),
  open: {},
  peers: {},
  received: SortedMap.of(),
  clients: {},
  changes: {},
  cursors: {},
  checkpoints: {},
});

/** What one step of the instance leads to. It is handled after that step, so that no client program is re-entered. */
export type FollowUp =
  | { readonly type: "input"; readonly handler: string; readonly delivery: Delivery; readonly source: Source }
  | { readonly type: "sent"; readonly attempt: number; readonly reply: Reply }
  | { readonly type: "result"; readonly task: number; readonly call: FinishedCall };

/** An instance, during one handler of the runtime. */
export interface Instance {
  readonly wiring: Wiring;
  readonly replayer: Replayer;
  readonly service: Service;
  readonly options: ServiceOptions;
  readonly state: State;
  readonly ctx: HostCtx;
  /** The follow-ups that `runAgenda` handles before the runtime's handler returns. */
  readonly agenda: FollowUp[];
}

const servers = new WeakMap<HostCtx, Map<string, readonly NodeId[]>>();

/** The nodes that take calls to a store, broker or service. Cached for each context. */
export function serversOf({ wiring, ctx }: Instance, target: string): readonly NodeId[] {
  const known = getOrAdd(servers, ctx, () => new Map());
  if (!known.has(target)) {
    const roles = wiring.uses[target]?.serving ?? [target];
    known.set(
      target,
      roles.flatMap((role) => ctx.nodesOf(role)),
    );
  }
  return known.get(target)!;
}
