/** Work that a protocol accepts and does later, such as jobs or workflows. */
import type { Value } from "../protocol.ts";

/** By event: how it ends an item, as in "3 jobs were dead-lettered". */
export type WorkEndings = { readonly [event: string]: string };

/**
 * One kind of work. Its name is the plural: `work: { jobs: { noun: "job", key: "id", accepted: "job.accepted",
 * completed: "job.done" } }`. Each accepted item is completed, failed, canceled, lost or still open.
 */
export interface Work<Options = any> {
  /** One item, in the singular. */
  readonly noun: string;
  /** The field that identifies the item in each of the events. */
  readonly key: string;
  /** The event that opens an item. For a failed item, it is a retry or a redrive. */
  readonly accepted: string;
  readonly completed: string;
  /** How reports say that items completed, such as "were delivered". Default: "completed". */
  readonly verb?: string;
  /** The event of an item that takes effect again. The replay marks such items. */
  readonly duplicated?: string;
  /** The protocol gave up, and says so. */
  readonly failed?: WorkEndings;
  /** A user or a policy ended the item, which is no harm. */
  readonly canceled?: WorkEndings;
  /** The protocol dropped the item silently. */
  readonly lost?: WorkEndings;
  /** An item is not accepted if its node crashes before the `persist()` after its event has reached the disk. */
  readonly durable?: true;
  /** The protocol's own count of its open items. If that is lower than the simulator's, the difference was lost. */
  readonly held?: { readonly event: string; readonly field: string };
  /** An open item is overdue after this many nanoseconds. By default, the completed items show what is normal. */
  within?(options: Options): number | undefined;
  /** Derives the events, if the protocol does not emit them in this form. */
  readonly derivedBy?: WorkObserver<any, Options>;
}

export interface WorkObservation {
  /** Virtual time in nanoseconds. */
  readonly timeNs: number;
  /** Identifies the node or client. */
  readonly source: number;
  /** Its name, such as `c1`. */
  readonly sourceName?: string | undefined;
  /** Derives an event of the work. An accepted one may stand for `count` items, which have waited since `sinceNs`. */
  emit(event: string, key: string | number, batch?: { readonly count?: number; readonly sinceNs?: number }): void;
  /** Derives the event `duplicated`. It does nothing for a variant that reuses the observer without declaring one. */
  duplicate?(key: string | number): void;
}

export interface SucceededOperation {
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  readonly result: Value;
}

/** Sees the events of all nodes and clients, and cannot affect the run. */
export interface WorkObserver<Memory = any, Options = any> {
  /** Returns undefined if the run has no work of this kind. */
  begin(options: Options, clients: readonly string[]): Memory | undefined;
  readonly onEvent: { readonly [event: string]: (memory: Memory, fields: any, at: WorkObservation) => void };
  onOperation?(memory: Memory, operation: SucceededOperation, at: WorkObservation): void;
  onCrash?(memory: Memory, at: WorkObservation): void;
  onEnd?(memory: Memory, at: WorkObservation): void;
  /** The events of `lost` for an item that `onOperation` accepted, if the replicas' copies show that its write is gone. */
  readonly lostWrite?: { readonly rolledBack: string; readonly erased: string };
}
