import { Fifo } from "../../data/fifo.ts";
import { Log, type Value } from "../../protocol.ts";
import type { Capture } from "./capture.ts";

/** One write: a whole capture, or one operation on a file. */
export type Write = { readonly version: number } & (
  | { readonly type: "save"; readonly capture: Capture }
  | {
      readonly type: "append" | "truncate";
      readonly file: string;
      /** The position of the appended entry, or the length after truncation. */
      readonly at: number;
      readonly entry: Value;
      /** The file's contents after this write, provided that no earlier write is lost. */
      readonly contents: Log<Value>;
    }
);

/** The versions from a refused capture up to the capture that replaced it, which is at Infinity until there is one. */
interface Gap {
  readonly from: number;
  readonly until: number;
}

const EMPTY = Log.of<Value>();

/**
 * A node's view of its disk, like a page cache: the state that `persist()` saved, the protocol's files, and the writes
 * that are not durable yet. Each write gets the next version number. One sync runs at a time and covers the writes that
 * preceded it; later writes share the next sync.
 *
 * A *capture* is a snapshot of the durable fields, which `persist()` takes. It is *refused* if the disk is full. A host
 * syncs by calling `beginSync`, then `takeWrite` while `hasWork`, and finally `markSynced` or `markFailed`.
 */
export class WriteBuffer {
  /** The version of the last write. */
  written = 0;
  /** The highest version for which a sync was requested. */
  wanted = 0;
  /** The highest version that the disk reported as synced. */
  durable = 0;
  /** The version of the last capture that later sends wait for. */
  captured = 0;
  /** The version of the last capture that was saved in the background. */
  protected background = 0;
  /** The version that the running sync covers; -1 if none is running. */
  syncing = -1;
  /** The version that the last failed sync covered; 0 once a new sync has been requested. */
  failed = 0;
  /** The writes that are not durable, oldest first. */
  protected pending = new Fifo<Write>();

  #latest: Capture | undefined;
  #files = new Map<string, Log<Value>>();
  #refused: Capture | undefined;
  /** The gaps that no sync has closed, oldest first. */
  #gaps: readonly Gap[] = [];

  /** The last capture, even if the disk was full. After a crash, the capture to restore. */
  get latest(): Capture | undefined {
    return this.#refused ?? this.#latest;
  }

  /** The last capture that the disk accepted. */
  get kept(): Capture | undefined {
    return this.#latest;
  }

  /** The capture that did not fit on the disk, unless a later one was saved. */
  get refused(): Capture | undefined {
    return this.#refused;
  }

  /** Queues a capture and requests its sync. Later sends wait for it, unless it is saved in the background. */
  capture(capture: Capture, isBackground = false): void {
    this.written += 1;
    if (this.#refused !== undefined) {
      this.#gaps = this.#gaps.map(({ from, until }) => ({ from, until: Math.min(until, this.written) }));
    }
    this.#latest = capture;
    this.#refused = undefined;
    if (isBackground) this.background = this.written;
    else this.captured = this.written;
    this.wanted = this.written;
    this.pending.push({ type: "save", version: this.written, capture });
  }

  /** Later sends also wait for the captures that were saved in the background. */
  awaitBackground(): void {
    if (this.background > this.captured) this.captured = this.background;
  }

  /** The disk is full: later sends wait until a newer capture is durable. */
  refuse(capture: Capture): void {
    this.written += 1;
    if (this.#refused === undefined) this.#gaps = [...this.#gaps, { from: this.written, until: Infinity }];
    this.#refused = capture;
    this.captured = this.written;
  }

  get files(): ReadonlyMap<string, Log<Value>> {
    return this.#files;
  }

  read(file: string): Log<Value> {
    return this.#files.get(file) ?? EMPTY;
  }

  /** `contents` is the resulting file, if the caller knows it and no earlier write was refused. */
  write(file: string, how: "append" | "truncate", data: Value, contents?: Log<Value>): void {
    const before = this.read(file);
    const at = how === "append" ? before.length : (data as number);
    const after = contents ?? (how === "append" ? before.append(data) : before.truncate(at));
    this.#files.set(file, after);
    this.written += 1;
    this.pending.push({ type: how, version: this.written, file, at, entry: data, contents: after });
  }

  /** Requests a sync of everything written so far. */
  want(): void {
    this.wanted = this.written;
    this.failed = 0;
  }

  /**
   * The highest version up to which every write is durable. A sync passes over a refused capture without writing it, so
   * that version counts only once a later capture is durable.
   */
  get confirmed(): number {
    const gap = this.#gaps[0];
    return gap === undefined ? this.durable : Math.min(this.durable, gap.from - 1);
  }

  /** Whether sends must wait, because the last capture is not durable. */
  get holdsBack(): boolean {
    return this.confirmed < this.captured;
  }

  /** True if the sync of the last capture failed and no retry has been requested. */
  get isStuck(): boolean {
    return this.holdsBack && this.captured <= this.failed;
  }

  get needsSync(): boolean {
    return this.syncing < 0 && this.wanted > this.durable && this.wanted > this.failed;
  }

  /** Returns the number of writes that the sync covers. */
  beginSync(): number {
    this.syncing = this.written;
    return this.pending.length;
  }

  /** Whether the running sync covers a write that has not been taken. */
  get hasWork(): boolean {
    const { first } = this.pending;
    return first !== undefined && first.version <= this.syncing;
  }

  /** Removes and returns the oldest pending write. Call it only while {@link hasWork} is true. */
  takeWrite(): Write {
    return this.pending.shift() as Write;
  }

  /** The running sync succeeded. */
  markSynced(): void {
    this.durable = this.syncing;
    this.syncing = -1;
    if (this.#gaps.length > 0) this.#gaps = this.#gaps.filter(({ until }) => until > this.durable);
  }

  markFailed(): void {
    this.failed = this.syncing;
    this.syncing = -1;
  }

  /** The node crashed: pending writes are gone, and the running sync never ends. */
  discard(): void {
    this.pending = new Fifo();
    this.#refused = undefined;
    this.#gaps = [];
    this.syncing = -1;
    this.failed = 0;
    this.durable = this.written;
    this.wanted = this.written;
  }

  /** Replaces the view with what was read from the disk. */
  load(saved: Capture | undefined, files: ReadonlyMap<string, Log<Value>>): void {
    this.#latest = saved;
    this.#files = new Map(files);
  }

  protected copyInto(copy: WriteBuffer): void {
    copy.written = this.written;
    copy.wanted = this.wanted;
    copy.captured = this.captured;
    copy.background = this.background;
    copy.durable = this.durable;
    copy.syncing = this.syncing;
    copy.failed = this.failed;
    copy.pending = new Fifo(this.pending);
    copy.load(this.#latest, this.#files);
    copy.#refused = this.#refused;
    copy.#gaps = this.#gaps;
  }
}
