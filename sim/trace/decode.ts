/** Reads a trace, whole or in pieces: to decode a block takes that block's bytes and the header, and nothing else. */
import { AnnotationReader, AnnotationWriter } from "./annotations.ts";
import { Digest } from "../data/digest.ts";
import { TraceError } from "./error.ts";
import { type Annotation, type TraceBlock, TraceEvent, type TraceFooter, type TraceHeader, type TraceOutline, type TraceSink } from "./event.ts";
import { EventReader, type ReadingPlan, readingPlans } from "./events.ts";
import type { Gist } from "./gist.ts";
import { damaged, explainBrokenEnd, readSection, readVersion } from "./integrity.ts";
import { type BlockParts, END_MAGIC, isBlock, parseJson, readBlockSection, TAIL_BYTES, VERSION_END } from "./layout.ts";
import { Outline, OUTLINE_VERSION } from "./outline.ts";
import { salvage } from "./salvage.ts";
import { type ChangeVisitor, skimChanges } from "./skim-changes.ts";
import { EventColumns, skimEvents, type SkimmingPlan, skimmingPlans } from "./skim.ts";
import { type ByteSource, memorySource } from "./source.ts";
import { type Upgrade, type UpgradeTable, upgradesFrom } from "./upgrade.ts";
import { ByteReader, MalformedError } from "./value.ts";
import { bisect } from "../data/bisect.ts";

export { TraceError } from "./error.ts";

/**
 * A trace from its bytes. Throws a {@link TraceError} where it is foreign, newer, cut short or damaged; damage within a
 * block shows when the block is read.
 */
export function readTrace(bytes: Uint8Array, name?: string, options?: TraceOptions): Trace {
  return new Trace(memorySource(bytes, name), undefined, options);
}

export type VisitAnnotation = (annotation: Annotation, position: number) => void;

export interface TraceOptions {
  /** Reads what is whole of a trace that was cut short, where otherwise it is refused. */
  readonly mayBeCut?: boolean;
}

export class Trace {
  readonly header: TraceHeader;
  readonly footer: TraceFooter;
  readonly blocks: readonly TraceBlock[];
  /** Of a trace that was cut short: where, in one sentence. Its footer then speaks of what is whole, and has no result. */
  readonly cutShort: string | undefined;
  readonly #source: ByteSource;
  readonly #plans: readonly ReadingPlan[];
  /** Undefined if its events must be read in full. */
  readonly #skimming: readonly SkimmingPlan[] | undefined;
  readonly #steps: readonly Upgrade[];
  /** The block that was read last: several passes over it verify its checksum once. */
  #verified = -1;
  /** That block, if it was compressed. */
  #inflated: BlockParts | undefined;
  readonly #columns = new EventColumns();

  /** `upgrades` is for tests of the mechanism. Throws as {@link readTrace} does. */
  constructor(source: ByteSource, upgrades?: UpgradeTable, { mayBeCut = false }: TraceOptions = {}) {
    const version = readVersion(source);
    const steps = upgradesFrom(version, upgrades);
    if (steps === undefined) throw new TraceError("damaged", `${source.name} is corrupt: trace version ${version} does not exist.`);
    const end = readFooter(source);
    if (end === undefined && !mayBeCut) throw explainBrokenEnd(source);
    const { footer, reason }: { readonly footer: TraceFooter; readonly reason?: string } = end === undefined ? salvage(source) : { footer: end };
    const section = readSection(source, VERSION_END);
    if (typeof section === "string" || section.kind !== "header") throw damaged(source, "its header");
    const header = parseJson(section.content) as TraceHeader;
    // No checksum covers the version at the start of the file. A custom table's versions were never written.
    if (upgrades === undefined && header.version !== version) throw damaged(source, "its header");
    this.#source = source;
    this.#steps = steps;
    this.#plans = readingPlans(header.kinds);
    this.#skimming = steps.length === 0 ? skimmingPlans(this.#plans) : undefined;
    this.header = steps.reduce((old, step) => step.header?.(old) ?? old, header);
    this.footer = footer;
    this.blocks = footer.blocks;
    this.cutShort = reason;
  }

  /** Gives a sink the events and annotations of these blocks, in order. The event is reused: a sink copies what it keeps. */
  forEach(sink: TraceSink, fromBlock = 0, toBlock = this.blocks.length): void {
    const target = this.#upgrading(sink);
    for (let index = fromBlock; index < toBlock; index += 1) {
      const parts = this.#block(index);
      this.#guard(index, () => readBlock(parts, this.#plans, target));
    }
  }

  /** Fills columns with the numbers and names of a block's events, their data left out. */
  skim(index: number, into: EventColumns): void {
    const parts = this.#block(index);
    const plans = this.#skimming;
    if (plans !== undefined) return this.#guard(index, () => skimEvents(parts, plans, into));
    into.begin(parts.firstEvent, parts.count);
    this.forEach({ event: (event) => into.put(event) }, index, index + 1);
  }

  gist(index: number, into: Gist): void {
    this.skim(index, this.#columns);
    into.take(this.#columns, (event) => this.forEach({ event }, index, index + 1));
  }

  /** Gives a visitor the changes and violations of a block. */
  skimChanges(index: number, visitor: ChangeVisitor): void {
    const { annotations, firstEvent } = this.#block(index);
    this.#guard(index, () => skimChanges(this.#steps.length === 0 ? annotations : this.#upgradedAnnotations(index, firstEvent), firstEvent, visitor));
  }

  /** The outlines that this program can read, in order. */
  get outlines(): readonly TraceOutline[] {
    return this.#skimming === undefined ? [] : (this.footer.outlines ?? []).filter(({ version }) => version === OUTLINE_VERSION);
  }

  /** Undefined if it is corrupt: its blocks say the same. */
  outline({ block, blocks, offset }: TraceOutline): Outline | undefined {
    const section = readSection(this.#source, offset);
    if (typeof section === "string" || section.kind !== "outline") return undefined;
    return this.#guard(block, () => new Outline(section.content, block, this.blocks.slice(block, block + blocks)));
  }

  #upgradedAnnotations(index: number, firstEvent: number): Uint8Array {
    const writer = new AnnotationWriter();
    this.annotations(index, (annotation, position) => writer.write(annotation, position, firstEvent + position - 1));
    return writer.out.slice();
  }

  /** All annotations of a block, each with the number of the block's events that came before it. */
  annotations(index: number, visit: VisitAnnotation): void {
    const { annotations, firstEvent } = this.#block(index);
    const isOld = this.#steps.length > 0;
    this.#guard(index, () => {
      const reader = new AnnotationReader(new ByteReader(annotations));
      while (reader.next !== Infinity) {
        const position = reader.next;
        const annotation = reader.read(firstEvent + position - 1);
        visit(isOld ? this.#steps.reduce((old: Annotation, step) => step.annotation?.(old) ?? old, annotation) : annotation, position);
      }
    });
  }

  /** The number of the block that holds an event; the last one for ids beyond the end. */
  blockOf(event: number): number {
    return bisect(1, this.blocks.length, (block) => this.blocks[block]!.event <= event) - 1;
  }

  /**
   * Recomputes the digest over all blocks, which also checks every checksum. Throws a {@link TraceError} at the first
   * block that does not lead to the digest that the footer gives for it.
   */
  verifyDigest(): void {
    const digest = new Digest();
    let events = 0;
    for (let index = 0; index < this.blocks.length; index += 1) {
      const parts = this.#block(index);
      digest.update(parts.events);
      events += parts.count;
      if (digest.hex() === this.blocks[index]?.digest) continue;
      throw this.#wrong(`block ${index} does not match the digest in the footer`);
    }
    const isSameDigest = this.header.isMasked === true || digest.hex() === this.footer.digest;
    if (isSameDigest && events === this.footer.events) return;
    throw this.#wrong("its events do not match its digest");
  }

  #block(index: number): BlockParts {
    const line = this.blocks[index];
    if (line === undefined) throw new RangeError(`the trace has no block ${index}`);
    if (index === this.#verified && this.#inflated !== undefined) return this.#inflated;
    const section = readSection(this.#source, line.offset, index === this.#verified);
    if (typeof section === "string" || !isBlock(section.kind)) throw damaged(this.#source, `block ${index}`);
    const parts = this.#guard(index, () => readBlockSection(section));
    if (parts.firstEvent !== line.event || parts.count !== line.events) throw this.#wrong(`block ${index} does not match its entry in the footer`);
    this.#verified = index;
    this.#inflated = section.kind === "deflated" ? parts : undefined;
    return parts;
  }

  /** A block's checksum was right, so bytes that make no sense were written so. */
  #guard<Result>(index: number, read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw this.#wrong(`block ${index} cannot be decoded (${error.message})`);
    }
  }

  #wrong(what: string): TraceError {
    return new TraceError("damaged", `${this.#source.name} is corrupt: ${what}.`);
  }

  #upgrading(sink: TraceSink): TraceSink {
    const steps = this.#steps;
    if (steps.length === 0) return sink;
    return {
      event(event) {
        for (const step of steps) step.event?.(event);
        sink.event(event);
      },
      annotation(annotation) {
        sink.annotation?.(steps.reduce((old: Annotation, step) => step.annotation?.(old) ?? old, annotation));
      },
    };
  }
}

/** Gives a sink the events and annotations of one block. */
function readBlock(parts: BlockParts, plans: readonly ReadingPlan[], sink: TraceSink): void {
  const events = new EventReader(plans, new ByteReader(parts.events), parts.firstEvent);
  const annotations = new AnnotationReader(new ByteReader(parts.annotations));
  const event = new TraceEvent();
  for (let position = 0; ; position += 1) {
    while (annotations.next === position) {
      const annotation = annotations.read(parts.firstEvent + position - 1);
      sink.annotation?.(annotation);
    }
    if (position === parts.count) return;
    events.read(event);
    sink.event(event);
  }
}

/** Undefined where the file has no valid end. */
function readFooter(source: ByteSource): TraceFooter | undefined {
  if (source.size < VERSION_END + TAIL_BYTES) return undefined;
  const tail = source.read(source.size - TAIL_BYTES, TAIL_BYTES);
  for (let at = 0; at < END_MAGIC.length; at += 1) if (tail[4 + at] !== END_MAGIC.charCodeAt(at)) return undefined;
  const size = new ByteReader(tail).uint32();
  const offset = source.size - TAIL_BYTES - size;
  if (offset < VERSION_END) return undefined;
  const section = readSection(source, offset);
  if (typeof section === "string" || section.kind !== "footer" || section.bytes !== size) return undefined;
  return parseJson(section.content) as TraceFooter;
}
