/**
 * Chooses the operations of a final reader, the client that runs after the workload to see what survived. It reads
 * each key once, and drains each queue.
 *
 * Each node has one such reader, and a `Look` is one of its operations. `begin` queues the first few, and `goOn` queues
 * at most one more for each that completes, which bounds the concurrency. The client removes them with `take`.
 *
 * In `FinalConfig`, `f` is the operation to use. With `drains`, it dequeues a message, and is repeated until it finds
 * none. `acknowledgedBy` is the operation that must follow each message.
 */
import { ms } from "../../kernel/time.ts";
import type { FinalConfig, ScriptedOperation } from "../config.ts";
import type { PendingOperation } from "../../runtime/requests/pending.ts";
import type { Value } from "../../protocol.ts";

/** The number of concurrent operations. One at a time would be slow, and all at once would flood the node. */
const CONCURRENCY = 20;

/** Reads that overflow a listen queue time out together, so their retries are spaced out. */
const RETRY_GAP_NS = ms(5);
const MAX_RETRIES_PER_KEY = 2;

export type Look = Pick<ScriptedOperation, "f" | "key" | "steps">;

export class LastLook {
  readonly #config: FinalConfig;
  /** The node that this session reads from. */
  readonly node: number;
  /** The index of the next key to read. */
  #next = 0;
  #due: readonly Look[] = [];
  readonly #concurrency: number;
  /** The highest offset that this session has polled from each log. */
  #offsets = new Map<string, number>();
  /**
   * The keys in reading order. For a worker they are rotated by its node, so that workers start with different ones.
   */
  readonly #keys: readonly string[];
  #retriesByKey = new Map<string, number>();
  #lastRetryNs = 0;

  /** A worker (`isWorker`) processes the jobs that it dequeues, one at a time. */
  constructor(config: FinalConfig, node: number, isWorker: boolean) {
    this.#config = config;
    this.#concurrency = isWorker && config.drains ? 1 : CONCURRENCY;
    const first = this.#concurrency === 1 ? node % Math.max(1, config.keys.length) : 0;
    this.#keys = [...config.keys.slice(first), ...config.keys.slice(0, first)];
    this.node = node;
  }

  /** Queues the first operations, and returns their number. */
  begin(): number {
    const { f, drains } = this.#config;
    const keys = this.#keys;
    while (this.#due.length < this.#concurrency) if (!this.#addNext()) break;
    if (!drains || keys.length === 0) return this.#due.length;

    // If there are few queues, several operations drain each concurrently.
    for (let at = 0; this.#due.length < this.#concurrency; at += 1) {
      this.#add({ f, key: keys[at % keys.length] as string });
    }
    return this.#due.length;
  }

  take(): Look {
    const [look, ...others] = this.#due;
    this.#due = others;
    return look as Look;
  }

  /** Queues the operation that follows a completed one, and returns false if there is none. `info`: no response. */
  goOn({ f, key }: PendingOperation, kind: "ok" | "fail" | "info", value: Value): boolean {
    const { drains, acknowledgedBy } = this.#config;
    if (drains) {
      const isAcknowledgement = f === acknowledgedBy;
      const gotMessage = kind === "ok" && !isAcknowledgement && value !== null;
      if (gotMessage && acknowledgedBy !== undefined) return this.#add({ f: acknowledgedBy, key });
      // A dequeue without a response may have taken a message, and more may be behind it.
      if (gotMessage || kind === "info" || isAcknowledgement) return this.#add({ f: this.#config.f, key });
    }

    if (f === "poll" && kind === "ok" && this.#advance(key, value)) return this.#add({ f, key });
    return this.#addNext();
  }

  /** Queues a read again, and returns the time until it is due. Undefined if it is not retried. */
  retry({ f, key: operationKey, value }: PendingOperation, nowNs: number): number | undefined {
    // A final transaction has the one step `["r", key]`.
    const key = f === "txn" ? String((value as readonly (readonly Value[])[])[0]?.[1]) : operationKey;
    const retries = this.#retriesByKey.get(key) ?? 0;
    if (this.#config.drains || retries >= MAX_RETRIES_PER_KEY) return undefined;

    this.#retriesByKey.set(key, retries + 1);
    this.#addRead(key);
    this.#lastRetryNs = Math.max(nowNs, this.#lastRetryNs) + RETRY_GAP_NS;
    return this.#lastRetryNs - nowNs;
  }

  /** Whether a poll got further than the previous one. It may return a limited batch, so there may be more. */
  #advance(key: string, batch: Value): boolean {
    const last: unknown = Array.isArray(batch) ? batch.at(-1) : undefined;
    // A batch is a list of records, each of which starts with its offset.
    const offset: unknown = Array.isArray(last) ? last[0] : undefined;
    if (typeof offset !== "number" || !(offset > (this.#offsets.get(key) ?? -Infinity))) return false;
    this.#offsets.set(key, offset);
    return true;
  }

  /** Queues the read of the next key. Returns false if none is left. */
  #addNext(): boolean {
    const key = this.#keys[this.#next++];
    return key !== undefined && this.#addRead(key);
  }

  #addRead(key: string): true {
    return this.#add(
      this.#config.f === "txn" ? { f: "txn", key: "", steps: [["r", key]] } : { f: this.#config.f, key },
    );
  }

  #add(operation: Look): true {
    this.#due = [...this.#due, operation];
    return true;
  }

  copy(): LastLook {
    const copy = new LastLook(this.#config, this.node, this.#concurrency === 1);
    copy.#next = this.#next;
    copy.#due = this.#due;
    copy.#offsets = new Map(this.#offsets);
    copy.#retriesByKey = new Map(this.#retriesByKey);
    copy.#lastRetryNs = this.#lastRetryNs;
    return copy;
  }
}
