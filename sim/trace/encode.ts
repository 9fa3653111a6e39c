/** Turns a run into its digest and, where somebody takes the bytes, into a trace file. */
import { AnnotationWriter } from "./annotations.ts";
import { Digest } from "../data/digest.ts";
import {
  type Annotation, TRACE_VERSION, type TraceBlock, type TraceEvent, type TraceFooter, type TraceHeader, type TraceOutline, type TraceSink,
} from "./event.ts";
import { EventWriter } from "./events.ts";
import { BLOCK_EVENTS, makeBeginning, makeBlockSection, makeJsonSection, makeSection, makeTail } from "./layout.ts";
import { OUTLINE_VERSION, OutlineWriter } from "./outline.ts";
import { traceKinds } from "./schema.ts";

/** Bytes are taken into the digest in portions of this size, while they are still near. */
const DIGEST_PORTION = 8192;
/** The first blocks have no outline: a short run is quickly read in full. */
const UNOUTLINED_BLOCKS = 32;
const BLOCKS_AN_OUTLINE = 56;
/** An outline that is larger than this share of its blocks saves too little, and is left out. */
const LARGEST_OUTLINE = 0.4;

/**
 * The digest of a run, and its trace. `write` is given the file piece by piece, each piece a buffer of its own; without
 * it only the digest is kept, which is the same either way. An event's id must be the number of the events before it.
 */
export class TraceEncoder implements TraceSink {
  /** How many events there have been. */
  events = 0;
  #writer = new EventWriter();
  #digest = new Digest();
  /** How many of the writer's bytes are in the digest. */
  #digested = 0;
  #inBlock = 0;
  #isFinished = false;
  readonly measures = true;
  readonly takesAnnotations: boolean;
  readonly #header: TraceHeader;
  readonly #file: BlockFile | undefined;

  constructor(header: TraceHeader, write?: (bytes: Uint8Array) => void) {
    this.#header = header;
    this.#file = write === undefined ? undefined : new BlockFile(header, write);
    this.takesAnnotations = write !== undefined;
  }

  /**
   * Takes an event, and measures its data where nobody has. Throws a TypeError where its data is not plain, and a RangeError where its numbers are impossible;
   * the event is left out then, and the run may go on.
   */
  event(e: TraceEvent): void {
    if (this.#isFinished) throw new Error("cannot add an event after the end of the trace");
    if (e.id !== this.events) throw new RangeError(`event ${e.id} follows event ${this.events - 1}`);
    if (this.#inBlock === BLOCK_EVENTS) this.#closeBlock();
    this.#writer.write(e);
    this.#file?.event(e);
    this.events += 1;
    this.#inBlock += 1;
    if (this.#writer.out.length - this.#digested >= DIGEST_PORTION) this.#takeIntoDigest();
  }

  annotation(a: Annotation): void {
    this.#file?.annotation(a, this.#inBlock, this.events - 1);
  }

  /** The digest of all events so far, as 16 hexadecimal digits. */
  digest(): string {
    this.#takeIntoDigest();
    return this.#digest.hex();
  }

  /** Ends the trace. `result` is what the run's report says, as JSON; not `complete` is a run that was interrupted. */
  finish(result: unknown, complete: boolean, story?: unknown, digest = this.digest()): void {
    if (this.#isFinished) throw new Error("the trace is already finished");
    this.#isFinished = true;
    if (this.#inBlock > 0 || this.#file?.hasAnnotations) this.#closeBlock();
    this.#file?.finish({ digest, events: this.events, complete, result: result ?? null, story });
  }

  /** An encoder that goes on from here for the digest alone, as a fork of the run needs it. */
  copy(): TraceEncoder {
    this.#takeIntoDigest();
    const copy = new TraceEncoder(this.#header);
    copy.events = this.events;
    copy.#writer = this.#writer.fork();
    copy.#digest = this.#digest.copy();
    copy.#inBlock = this.#inBlock;
    return copy;
  }

  #takeIntoDigest(): void {
    const { out } = this.#writer;
    this.#digest.update(out.bytes, this.#digested, out.length);
    if (this.#file === undefined) out.clear();
    this.#digested = out.length;
  }

  #closeBlock(): void {
    const digest = this.digest();
    this.#file?.closeBlock(this.#writer.out.view(), this.events - this.#inBlock, this.#inBlock, digest);
    this.#writer.clear();
    this.#digested = 0;
    this.#inBlock = 0;
  }
}

/** The file side of an encoder: blocks with their annotations, and the table of them. */
class BlockFile {
  readonly #write: (bytes: Uint8Array) => void;
  readonly #annotations = new AnnotationWriter();
  readonly #blocks: TraceBlock[] = [];
  readonly #outlines: TraceOutline[] = [];
  #outline: OutlineWriter | undefined;
  /** The first block of the outline under way. */
  #outlineFrom = UNOUTLINED_BLOCKS;
  #offset = 0;
  /** When the block under way began. Undefined while it is empty. */
  #openedNs: number | undefined;
  #lastEventNs = 0;

  constructor(header: TraceHeader, write: (bytes: Uint8Array) => void) {
    this.#write = write;
    this.#put(makeBeginning(TRACE_VERSION));
    this.#put(makeJsonSection("header", { ...header, version: TRACE_VERSION, kinds: traceKinds }));
  }

  get hasAnnotations(): boolean {
    return this.#annotations.out.length > 0;
  }

  event(e: TraceEvent): void {
    this.#openedNs ??= e.time;
    this.#lastEventNs = e.time;
  }

  annotation(a: Annotation, position: number, lastEvent: number): void {
    this.#openedNs ??= this.#lastEventNs;
    this.#annotations.write(a, position, lastEvent);
  }

  closeBlock(events: Uint8Array, firstEvent: number, count: number, digest: string): void {
    const offset = this.#offset;
    const annotations = this.#annotations.out.view();
    const timeNs = this.#openedNs!;
    const parts = { firstEvent, count, timeNs, events, annotations };
    const section = makeBlockSection(parts);
    this.#put(section);
    const bytes = section.length;
    this.#blocks.push({ offset, bytes, event: firstEvent, timeNs, events: count, digest });
    this.#annotations.clear();
    this.#openedNs = undefined;
    this.#outline?.add(parts);
    if (this.#blocks.length === UNOUTLINED_BLOCKS) this.#outline = new OutlineWriter();
    if (this.#blocks.length === this.#outlineFrom + BLOCKS_AN_OUTLINE) this.#putOutline();
  }

  #putOutline(): void {
    const block = this.#outlineFrom;
    const first = this.#blocks[block];
    if (this.#outline === undefined || first === undefined) return;
    const { out } = this.#outline;
    if (out.length <= LARGEST_OUTLINE * (this.#offset - first.offset)) {
      const section = makeSection("outline", out.view());
      this.#outlines.push({ version: OUTLINE_VERSION, offset: this.#offset, bytes: section.length, block, blocks: this.#blocks.length - block });
      this.#put(section);
    }
    out.clear();
    this.#outlineFrom = this.#blocks.length;
  }

  finish(end: Omit<TraceFooter, "blocks">): void {
    this.#putOutline();
    const outlines = this.#outlines;
    const footer = makeJsonSection("footer", { ...end, blocks: this.#blocks, ...(outlines.length > 0 && { outlines }) } satisfies TraceFooter);
    this.#put(footer);
    this.#put(makeTail(footer.length));
  }

  #put(bytes: Uint8Array): void {
    this.#offset += bytes.length;
    this.#write(bytes);
  }
}
