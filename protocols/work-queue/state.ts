/** The state of the queue and of the store, and the messages between them and the workers. */
import { SortedMap, type ClientCtx, type Ctx, type ToClient, type Value } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import type { Rules } from "./rules.ts";

export interface Body {
  readonly value: Value;
  /** The version of the schema that the producer wrote. */
  readonly schema: number;
}

/** A job that is waiting or in flight. Times are on the queue's clock. */
export interface Job extends Body {
  readonly enqueuedAt: number;
  readonly attemptsLeft: number;
  /** When its backoff ends. Null if it has none, so that a clock that jumps back does not hide it. */
  readonly visibleAt: number | null;
  /** The delay after its next failure. */
  readonly backoff: number;
}

/** One receive of a job. The queue keeps the latest lease, even an expired one, until the job leaves the queue. */
export interface Lease {
  /** The receipt handle. It grows with every lease, so it also serves as a fencing token. */
  readonly token: number;
  readonly until: number;
  /** When the lease ended; 0 while it is active. */
  readonly ended: number;
  /** The client that holds it. */
  readonly by: string;
  /** Identifies the receive request, so that a retried request gets the same job. */
  readonly receive: string;
  /** Whether it has been counted towards the dead-letter limit. */
  readonly isCounted: boolean;
}

/** A receive request. `id` grows with each receive of a worker, and a null key accepts a job of any key. */
export interface Receive {
  readonly client: string;
  readonly worker: string;
  readonly id: number;
  readonly key: string | null;
  /** The most jobs to return. Default: 1. */
  readonly max?: number;
}

/** A job's result in the store. */
export interface Effect {
  /** The token of the latest write. */
  readonly token: number;
  /** The tokens of all writes. More than one means that the job was duplicated. */
  readonly tokens: readonly number[];
}

/** A job can be dead-lettered again after a redrive. The token of its last lease tells these moves apart. */
export interface DeadLetter extends Job {
  readonly token: number;
}

export interface State {
  /** Whether it is a FIFO queue. */
  isOrdered: boolean;

  // The queue, on the first node.
  /** By name. Names sort by key and then by arrival. */
  jobs: SortedMap<string, Job>;
  /** By job: its current lease. */
  leases: Record<string, Lease>;
  /** The jobs whose leases had run out at the last sweep. */
  expired: readonly string[];
  /** Jobs sent to the dead-letter queue, which has not acknowledged them yet. */
  deadLettering: readonly string[];
  /** Jobs that completed or were dead-lettered, with the token that ended them. */
  settled: SortedMap<string, { readonly token: number; readonly isDead: boolean }>;
  /** Job names by enqueue operation, to deduplicate a producer's retries. */
  accepted: SortedMap<number, string>;
  /** By job: the tokens of the deliveries that workers confirmed. */
  deliveries: SortedMap<string, readonly number[]>;
  /** Long polls that wait for a job, oldest first. */
  polls: readonly Receive[];
  /** By worker: the id of the last receive that got a response. */
  lastReceive: SortedMap<string, number>;
  /** The number of the latest job. */
  lastJob: number;
  /** The latest fencing token that the queue has issued. */
  lastToken: number;

  // The store and the dead-letter queue, on the last node.
  /** What the jobs have written to the store. */
  effects: SortedMap<string, Effect>;
  /** The highest fencing token seen for each job, or for each key in a FIFO queue. */
  fences: SortedMap<string, number>;
  /** In a FIFO queue, the jobs of a key read and increment one shared counter. */
  totals: SortedMap<string, number>;
  /** How many increments of `totals` the store has applied. */
  written: number;
  /** How many of those were overwritten. */
  lost: number;
  /** The dead-letter queue, by job. */
  dead: SortedMap<string, DeadLetter>;
  /** By job: the token of its latest move to the dead-letter queue. It outlives a redrive. */
  lastMove: SortedMap<string, number>;
  /** Dead letters that are being sent back to the queue. */
  redriving: readonly string[];
}

export const boot = ({ options: { order } }: { readonly options: Options }): State => ({
  isOrdered: order === "key",
  jobs: SortedMap.of(),
  leases: {},
  expired: [],
  deadLettering: [],
  settled: SortedMap.of(),
  accepted: SortedMap.of(),
  deliveries: SortedMap.of(),
  polls: [],
  lastReceive: SortedMap.of(),
  lastJob: 0,
  lastToken: 0,
  effects: SortedMap.of(),
  fences: SortedMap.of(),
  totals: SortedMap.of(),
  written: 0,
  lost: 0,
  dead: SortedMap.of(),
  lastMove: SortedMap.of(),
  redriving: [],
});

export const durable = [
  "jobs",
  "leases",
  "deadLettering",
  "settled",
  "accepted",
  "deliveries",
  "lastJob",
  "lastToken",
  "effects",
  "fences",
  "totals",
  "written",
  "lost",
  "dead",
  "lastMove",
  "redriving",
] as const;

export type Receipt = { readonly name: string; readonly token: number };

/** A job as a worker receives it. */
export type Delivery = Body & Receipt;

/** Scenarios select messages by these type names. The comments give the corresponding SQS calls. */
export type Message =
  /** SendMessage. */
  | ({ type: "Enqueue"; id: number; key: string } & Body)
  /** ReceiveMessage. */
  | { type: "Dequeue"; worker: string; id: number; key: string | null; wait: number; max?: number }
  /** ChangeMessageVisibility. The first one also confirms the delivery. */
  | ({ type: "Renew" } & Receipt)
  /** DeleteMessage for `done`; otherwise ChangeMessageVisibility with the backoff, or with 0 for `returned`. */
  | ({ type: "Settle"; outcome: "done" | "failed" | "returned" } & Receipt)
  /** A worker reads the store before it starts a job. */
  | ({ type: "Open"; fence: string } & Receipt)
  | ({ type: "Write"; fence: string; total: number } & Receipt)
  /** The move to the dead-letter queue, and its acknowledgement. */
  | ({ type: "Bury"; job: Job } & Receipt)
  | ({ type: "Buried" } & Receipt)
  /** The move back, and its acknowledgement. */
  | ({ type: "Redrive"; job: Job } & Receipt)
  | ({ type: "Redriven" } & Receipt)
  | ToClient<{ type: "Enqueued"; id: number }>
  /** `more` has the rest of a batch. */
  | ToClient<{ type: "Leased"; worker: string; id: number; held: Delivery; more?: readonly Delivery[] }>
  /** `isDrained` is false if the queue has jobs that are in flight, delayed or blocked. */
  | ToClient<{ type: "Empty"; worker: string; id: number; isDrained: boolean }>
  /** The lease has ended or the job is settled, so the worker stops working on it. */
  | ToClient<{ type: "Over" } & Receipt>
  | ToClient<{ type: "Opened"; isDone: boolean; total: number } & Receipt>
  | ToClient<{ type: "Written" } & Receipt>;

export type Of<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;

export type NodeTimer = "sweep" | "poll" | "wake";
export type ClientTimer = "again" | "receive" | "busy" | "renew" | "work";
export type Node = Ctx<Message, NodeTimer, Options, Rules>;
export type Client = ClientCtx<Message, ClientTimer, Options, Rules>;

export const queueOf = ({ nodes }: Pick<Node, "nodes">): string => nodes[0] as string;
export const storeOf = ({ nodes }: Pick<Node, "nodes">): string => nodes.at(-1) as string;
