/**
 * The event schema of a trace, version 1: every kind of event, the fields it carries, and what they mean. Everything
 * that reads a run stands on this file: digest, trace file, history, metrics, explanations and the replay.
 *
 * A trace is a sequence of records. An *event* is something that happened: it has an id (its number, from 0), counts in
 * the digest, and may be the cause of others. An *annotation* says more about the event before it (what changed in what
 * a node shows, a line for people, a broken invariant) and never counts in the digest, so that what is watched does not
 * change what is run.
 */

import type { ArchitectureLayout, FollowedChanges } from "./architecture.ts";
import type { Fingerprint } from "./fingerprints.ts";

export const TRACE_VERSION = 2;

/** Every kind of event, in the order of its code in a trace file. New kinds go to the end. */
export const eventKinds = [
  "boot",
  "crash",
  "pause",
  "resume",
  "send",
  "duplicate",
  "deliver",
  "drop",
  "timer",
  "persist",
  "write",
  "synced",
  "emit",
  "invoke",
  "ok",
  "fail",
  "info",
  "fault",
  "faultEnd",
  "end",
  "corrupt",
  "arrive",
  "connect",
  "disconnect",
  "diskError",
  "damage",
  "recover",
  "wait",
  "packetLoss",
] as const;
export type EventKind = (typeof eventKinds)[number];

/** The fields of an event, in the order in which they are encoded. New fields go to the end. */
export const eventFields = {
  id: "The event's number in the run, starting at 0.",
  time: "Virtual time in nanoseconds.",
  cause: "The id of the event that caused this one, or -1.",
  node: "The endpoint where the event happened, or -1. Nodes are numbered from 0 in scenario order, followed by clients.",
  incarnation: "How many times the node has booted. Always 0 for clients.",
  nodeTime: "The node's local clock in nanoseconds, including any skew.",
  operation: "The number of the client operation that the event belongs to, or -1.",
  attempt: "The attempt number within that operation, starting at 1, or 0 if there is none.",
  process: "The operation's process number in the history, or -1.",
  message: "The message id, or -1. A duplicate gets a new id.",
  peer: "The message's other endpoint, or -1: the receiver for a send, and the sender for a delivery or drop.",
  bytes: "The encoded size of the message or disk write, in bytes.",
  fault: "The number of the fault that caused the event, or -1.",
  name: "The message type, timer, protocol event, operation, fault kind or file. For a crash, the data that was lost.",
  key: "The key of the timer or operation.",
  reason: "Why a message was dropped, an operation failed, or a node crashed.",
  of: "For a duplicate, the id of the original message; otherwise -1.",
  data: "The payload: message contents, event fields, an operation's value, or a fault's targets.",
  queue: "The length of the inbox or link queue, including this message.",
} as const;
export type EventField = keyof typeof eventFields;

/** What each kind means, and which fields it carries besides id, time and cause. The others hold their empty value. */
export const eventSchema: { readonly [Kind in EventKind]: { readonly means: string; readonly fields: readonly EventField[] } } = {
  boot: { means: "A node starts.", fields: ["node", "incarnation", "nodeTime", "fault"] },
  crash: { means: "A node crashes. name: the disk data that is lost. reason: the error if a handler threw, or leaves if the node left the cluster.", fields: ["node", "incarnation", "nodeTime", "fault", "name", "reason"] },
  pause: { means: "A node is paused, as in a long garbage collection.", fields: ["node", "incarnation", "nodeTime", "fault"] },
  resume: { means: "A paused node resumes.", fields: ["node", "incarnation", "nodeTime", "fault"] },
  send: { means: "A message is sent. Client requests and replies are messages too.", fields: ["node", "incarnation", "nodeTime", "operation", "attempt", "message", "peer", "bytes", "name", "data"] },
  duplicate: { means: "The network duplicates a message.", fields: ["node", "operation", "attempt", "message", "peer", "fault", "name", "of"] },
  deliver: { means: "A message arrives, and its handler runs.", fields: ["node", "incarnation", "nodeTime", "operation", "attempt", "message", "peer", "name"] },
  drop: { means: "A message is dropped. node: the intended receiver. reason: loss, cut (partition), down, queue (link queue full), checksum, reset (connection reset), inbox (inbox full), or unknown (the receiver's version has no handler for it).", fields: ["node", "operation", "attempt", "message", "peer", "fault", "name", "reason"] },
  timer: { means: "A node's timer fires, and its handler runs.", fields: ["node", "incarnation", "nodeTime", "name", "key"] },
  persist: { means: "A node saves its durable state and requests a disk sync.", fields: ["node", "incarnation", "nodeTime", "bytes"] },
  write: { means: "A file is appended to or truncated. name: the file. data: the entry, or the new length.", fields: ["node", "incarnation", "nodeTime", "bytes", "name", "reason", "data"] },
  synced: { means: "A disk sync completes. Everything written before it started is now durable.", fields: ["node", "incarnation", "nodeTime"] },
  emit: { means: "The protocol emits a custom event. data: its fields.", fields: ["node", "incarnation", "nodeTime", "operation", "attempt", "name", "data"] },
  invoke: { means: "A client invokes an operation. data: its argument.", fields: ["node", "operation", "process", "name", "key", "data"] },
  ok: { means: "An operation succeeds. data: its result, or else its argument.", fields: ["node", "operation", "process", "name", "key", "data"] },
  fail: { means: "An operation fails without taking effect. For a failed compare-and-set, reason is mismatch.", fields: ["node", "operation", "process", "name", "key", "reason", "data"] },
  info: { means: "An operation's outcome is unknown: it may have taken effect, or may still do so. reason: why, such as a timeout.", fields: ["node", "operation", "process", "name", "key", "reason", "data"] },
  fault: { means: "A fault begins. data: { name?, nodes, did, … }: its targets, and whether it had any effect.", fields: ["fault", "name", "data"] },
  faultEnd: { means: "A fault ends. Other faults stay in effect.", fields: ["fault", "name", "data"] },
  end: { means: "The run ends. reason: duration, stop (the scenario's stop event), or interrupted.", fields: ["reason"] },
  corrupt: { means: "A message is corrupted in flight, and no checksum detects it. data: the corrupted message.", fields: ["node", "operation", "attempt", "message", "peer", "fault", "name", "data"] },
  arrive: { means: "A message waits in a busy node's inbox.", fields: ["node", "incarnation", "nodeTime", "operation", "attempt", "message", "peer", "name", "queue"] },
  connect: { means: "A node re-establishes a broken connection to a peer.", fields: ["node", "incarnation", "nodeTime", "peer"] },
  disconnect: { means: "A node detects that its connection to a peer broke. data: { lost }, the ids of the lost messages.", fields: ["node", "incarnation", "nodeTime", "peer", "fault", "data"] },
  diskError: { means: "A disk operation returns an error. name: write or sync. reason: full or failed.", fields: ["node", "incarnation", "nodeTime", "fault", "name", "reason"] },
  damage: { means: "Data on disk is corrupted. name: the file, or empty for the saved state. reason: bitrot, lost, misdirected, or crash for an unsynced change to a real program's file. data.lost is then writes, creation, removal or replacement.", fields: ["node", "fault", "name", "reason", "data"] },
  recover: { means: "A node detects disk corruption at boot. name: its response, which is halt, discard or truncate.", fields: ["node", "incarnation", "nodeTime", "name", "reason", "data"] },
  wait: { means: "A message waits for a busy link. data: the wait in nanoseconds.", fields: ["node", "operation", "attempt", "message", "peer", "name", "data", "queue"] },
  packetLoss: {
    means: "A packet of this message is lost, and TCP will retransmit it. node and reason: as for a drop.",
    fields: ["node", "operation", "attempt", "message", "peer", "fault", "name", "reason"],
  },
};

/**
 * One event. All fields are always there, so that the engine sees one shape; a kind's own fields are in
 * {@link eventSchema}, the others are empty. The simulator reuses one object for all events: keep a copy, not it.
 */
export class TraceEvent {
  id = 0;
  kind: EventKind = "end";
  time = 0;
  cause = -1;
  node = -1;
  incarnation = 0;
  nodeTime = 0;
  operation = -1;
  attempt = 0;
  process = -1;
  message = -1;
  peer = -1;
  bytes = 0;
  fault = -1;
  name = "";
  key = "";
  reason = "";
  of = -1;
  data: unknown = null;
  queue = 0;
}

/** Gives every field but id, kind, time and cause its empty value. */
export function clearEvent(event: TraceEvent): void {
  event.node = -1;
  event.incarnation = 0;
  event.nodeTime = 0;
  event.operation = -1;
  event.attempt = 0;
  event.process = -1;
  event.message = -1;
  event.peer = -1;
  event.bytes = 0;
  event.fault = -1;
  event.name = "";
  event.key = "";
  event.reason = "";
  event.of = -1;
  event.data = null;
  event.queue = 0;
}

/** How one field of what a node shows changed. */
export type FieldChange =
  /** A new value; undefined: the field is gone. */
  | { readonly type: "set"; readonly value: unknown }
  /** A plain record: these keys have new values, those are gone. */
  | { readonly type: "record"; readonly set: { readonly [key: string]: unknown }; readonly gone: readonly string[] }
  /** A long plain array: it is cut to `from` elements, and then these are appended. */
  | { readonly type: "array"; readonly from: number; readonly entries: readonly unknown[] }
  /** A log: it is cut to `from` entries, and then these are appended. `base`: how many entries compaction has dropped from its front, if any. */
  | { readonly type: "log"; readonly from: number; readonly entries: readonly unknown[]; readonly base?: number };

/** What changed in what a node shows, by field. */
export type Change = { readonly [field: string]: FieldChange };

/** A broken invariant, as a run reports it. */
export interface Violation {
  readonly invariant: string;
  /** Virtual time in nanoseconds. */
  readonly time: number;
  readonly nodes: readonly string[];
  readonly message: string;
  /** For an exception in a handler: where it was thrown, such as `my-protocol.ts:11`. */
  readonly place?: string | undefined;
  /** For a guarantee of an architecture: the requests that its story follows. */
  readonly followed?: FollowedChanges | undefined;
  /** The id of the event after which it showed. */
  readonly event: number;
}

/** The reason of a crash that is none: the node leaves for good. */
export const LEAVES = "leaves";

/** The reason of a crash that is a process's successful exit. */
export const CLEAN_EXIT = "exited with code 0";

/** The level of the lines by which a protocol marks something good or rare (`ctx.sometimes`); their text is its name. */
export const SOMETIMES = "sometimes";

/** The level of the lines that say which version a client's operation read or wrote, where its protocol reports it; `fields` is that version. */
export const VERSION = "version";

export type Annotation =
  /** `shown`: all that the node shows after it, where whoever applies the change would come to just that. It is no part of a trace. */
  | { readonly type: "change"; readonly event: number; readonly node: number; readonly change: Change; readonly shown?: { readonly [field: string]: unknown } | undefined }
  | { readonly type: "log"; readonly event: number; readonly node: number; readonly level: string; readonly text: string; readonly fields: unknown }
  | { readonly type: "violation"; readonly event: number; readonly violation: Violation };

/** Whoever watches a run: digest, trace writer, history, metrics. `event` is reused by the caller; copy what is kept. */
export interface TraceSink {
  event(event: TraceEvent): void;
  annotation?(annotation: Annotation): void;
  /** A node has set a timer, which is no event. Only the first sink that has this is called. */
  timerSet?(name: string, delayNs: number): void;
  /** False where it would pass every annotation over, so that none need be made for it; `lines`: all but lines for people. */
  readonly takesAnnotations?: boolean | "lines";
  /** False if it ignores sends, deliveries, timers, saves and syncs, which most events are. It may be given them all the same. */
  readonly takesRoutine?: boolean;
  /** True where it replaces `bytes` that are {@link UNMEASURED} by the size of the event's data. */
  readonly measures?: boolean;
  /** If the first sink sets it, `bytes` is 0 for all of them. */
  readonly omitsSizes?: boolean;
}

/**
 * Stands for the `bytes` of an event whose data nobody has measured yet. Who encodes the data has its size as well:
 * measured beforehand it would be walked through twice, which made encoding a fifth slower.
 */
export const UNMEASURED = -1;

export interface CodeLocation {
  /** Where the scenario's paths start, relative to the project's root. */
  readonly folder: string;
  /** Those that a browser can run, each with a hash of its code. */
  readonly modules: readonly {
    readonly kind: "protocol" | "model" | "invariants";
    readonly name: string;
    readonly digest: string;
  }[];
}

/** The first part of a trace file: what it needs to be read, understood, and run again. */
export interface TraceHeader {
  readonly version: number;
  /** The version of the program that wrote it. */
  readonly program: string;
  readonly protocol: string;
  readonly seed: number;
  /** Set if the nodes were real processes, so that running `source` with `seed` gives a different run. */
  readonly host?: "real";
  /** The scenario's name, and its file as text, after overrides. */
  readonly scenario: string;
  readonly source: string;
  /** Set if the scenario names your own modules. Older traces lack it. */
  readonly origin?: CodeLocation;
  /** The same file before its random schedules were drawn, where it has any: with another seed it draws others. */
  readonly undrawn?: string;
  /** If the run is one cell of an experiment: the file with all cells, after overrides. */
  readonly experiment?: string;
  /** How many of `nodes`, the last ones, are twins of others. */
  readonly twins?: number;
  /** Names of the endpoints by their number: nodes first. */
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  /** The zone of each endpoint, nodes first, "" for one in none; left out where there are no zones. */
  readonly zones?: readonly string[];
  /** The role of each node that a scenario's `roles` gave it; left out where it gave none. */
  readonly roles?: readonly string[];
  /** How the protocol wants to be drawn: what its `drawn` says, with that of its parts. */
  readonly drawn?: { readonly [what: string]: unknown };
  /** The name of the model that the run checked its history against. Traces of 0.10 and earlier lack it. */
  readonly model?: string;
  /** Set if that model is the user's code, which the trace does not contain. */
  readonly isOwnModel?: true;
  /** Set if `defineArchitecture` made the protocol. */
  readonly architecture?: ArchitectureLayout;
  /** Set for services. Traces of 0.17 and earlier lack it. */
  readonly secrets?: readonly Fingerprint[];
  /** Set in a copy without secrets. Its footer has the run's digest, and its blocks have those of the masked events. */
  readonly isMasked?: true;
  /** Virtual time in nanoseconds that the run was to take. */
  readonly durationNs: number;
  /** The kinds and fields as this program knows them, so that a reader of another version can follow. */
  readonly kinds: readonly { readonly kind: string; readonly fields: readonly string[] }[];
}

/** One line of a trace's table of contents. */
export interface TraceBlock {
  /** Where the block begins in the file, and how long it is, in bytes. */
  readonly offset: number;
  readonly bytes: number;
  /** The id and the virtual time of its first event. */
  readonly event: number;
  readonly timeNs: number;
  readonly events: number;
  /** The run's digest after its last event, for bisection. */
  readonly digest: string;
}

/** Where an outline section is in the file, and which blocks it covers: `blocks` of them from number `block` on. */
export interface TraceOutline {
  readonly version: number;
  readonly offset: number;
  readonly bytes: number;
  readonly block: number;
  readonly blocks: number;
}

/** What a finished trace ends with. */
export interface TraceFooter {
  readonly digest: string;
  readonly events: number;
  readonly complete: boolean;
  /** Where each block of events stands. */
  readonly blocks: readonly TraceBlock[];
  /** Only long traces have any. */
  readonly outlines?: readonly TraceOutline[];
  /** Anything the run's report says, as JSON: verdicts, faults, metrics. */
  readonly result: unknown;
  /** The steps of a failure, if a rerun found them. */
  readonly story?: unknown;
}
