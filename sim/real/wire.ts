/** The messages of the real host between a node's process and the driver, which runs the clients and the checks. */
import type { Delta } from "../data/delta.ts";
import type { Reply, Request, Value } from "../protocol.ts";
import type { Body, Envelope } from "../runtime/body.ts";
import type { Origin } from "../runtime/context.ts";
import type { HostEffect, Input } from "../runtime/host.ts";
import type { TopologyConfig } from "../runtime/topology.ts";

export const LOOPBACK = "127.0.0.1";

/** Passed to a new process over its IPC channel. The process replies with the port that it listens on. */
export interface Setup {
  /** Identifies the protocol to the program that runs the node. */
  readonly code: unknown;
  readonly topology: TopologyConfig;
  readonly clients: readonly string[];
  readonly index: number;
  readonly seed: number;
  readonly logFile: string;
  /** The first frame of a connection must be this secret, so that no other local process can control the node. */
  readonly token: string;
}

export interface Boot {
  readonly type: "boot";
  readonly incarnation: number;
  /** The run's time 0 on the machine's monotonic clock, in nanoseconds, as a decimal string. */
  readonly epoch: string;
  /** The first of the operation numbers that are reserved for this process. */
  readonly firstOperation: number;
}

/** From the driver to a node, one per frame. */
export type Command =
  | Boot
  | { readonly type: "deliver"; readonly id: number; readonly envelope: Envelope }
  | Extract<Input, { readonly type: "disconnect" }>;

/** Something that becomes a trace event. Both sides number them from 0, and `cause` and `event` use these numbers. */
export type EventReport =
  | { readonly type: "boot" | "disconnect" }
  | { readonly type: "deliver"; readonly id: number }
  | { readonly type: "timer"; readonly name: string; readonly key: string; readonly cause: number }
  | { readonly type: "saved"; readonly bytes: number; readonly cause: number }
  | { readonly type: "synced"; readonly cause: number }
  | {
      readonly type: "written";
      readonly file: string;
      readonly how: "append" | "truncate";
      readonly data: Value;
      readonly cause: number;
    }
  | {
      readonly type: "send";
      readonly to: number;
      readonly name: string;
      readonly body: Body;
      readonly cause: number;
      readonly operation: number;
      readonly attempt: number;
    };

export type ObserverEffect = Extract<HostEffect, { readonly type: "emit" | "sometimes" | "log" }>;

/** From a node to the driver. A frame holds all the reports that one input caused, in order. */
export type Report =
  | { readonly type: "event"; readonly event: EventReport }
  /** A handler returned, and changed the state by `delta`. Its effects follow, and then `handled`. */
  | { readonly type: "changed"; readonly event: number; readonly delta: Delta | undefined }
  | { readonly type: "handled"; readonly event: number }
  | { readonly type: "effect"; readonly effect: ObserverEffect; readonly origin: Origin }
  | { readonly type: "replied"; readonly request: Request; readonly reply: Reply; readonly event: number }
  /** The node's version has no handler for this message. */
  | { readonly type: "unknown"; readonly id: number }
  /** A handler threw. The process handles nothing further. */
  | { readonly type: "failed"; readonly reason: string; readonly message: string; readonly event: number }
  /** The run cannot continue, for example because the disk is full. */
  | { readonly type: "fatal"; readonly message: string };

type Fields = { readonly [field: string]: unknown };
const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null;

/** Validates a decoded frame. `endpoints` is the number of nodes and clients. */
export function isCommand(value: unknown, endpoints: number): value is Command {
  if (!isObject(value)) return false;
  const { type, incarnation, epoch, firstOperation, id, envelope, peer, lost } = value;
  if (type === "boot") {
    return areIntegers(incarnation, firstOperation) && /^\d+$/.test(typeof epoch === "string" ? epoch : "");
  }
  if (type === "deliver") return areIntegers(id) && isEnvelope(envelope, endpoints);
  const isMessage = (item: unknown): boolean =>
    isObject(item) && isObject(item["message"]) && typeof item["name"] === "string";
  return type === "disconnect" && typeof peer === "string" && Array.isArray(lost) && lost.every(isMessage);
}

const areIntegers = (...values: unknown[]): boolean => values.every(Number.isSafeInteger);

function isEnvelope(value: unknown, endpoints: number): boolean {
  if (!isObject(value)) return false;
  const { from, name, body, operation, attempt } = value;
  if (!areIntegers(from, operation, attempt) || typeof name !== "string" || !isObject(body)) return false;
  if ((from as number) < 0 || (from as number) >= endpoints) return false;
  const { type } = body;
  return (type === "message" || type === "request" || type === "reply") && isObject(body[type]);
}

/** Nanoseconds since `epoch` on the monotonic clock, which all processes of a machine share. */
export const since = (epoch: bigint): number => Number(process.hrtime.bigint() - epoch);
