/** What is wrong with a file that has no valid end: whether it is a trace at all, where it stops, or what is damaged. */
import { TRACE_VERSION } from "./event.ts";
import { TraceError } from "./error.ts";
import { isIntact, MAGIC, readBlockSection, readSectionHead, SECTION_HEAD_BYTES, type SectionKind, TAIL_BYTES, VERSION_END } from "./layout.ts";
import type { ByteSource } from "./source.ts";
import { ByteReader } from "./value.ts";

/** The version of a trace; throws a {@link TraceError} where it is not one, or one that this program cannot know. */
export function readVersion(source: ByteSource): number {
  const start = source.read(0, Math.min(source.size, VERSION_END));
  for (let at = 0; at < Math.min(start.length, MAGIC.length); at += 1) {
    if (start[at] !== MAGIC.charCodeAt(at)) throw new TraceError("foreign", `${source.name} is not a Splitbrain trace.`);
  }
  if (start.length === 0) throw cutShort(source, "it is empty");
  if (start.length < VERSION_END) throw cutShort(source, `it ends within its first ${VERSION_END} bytes`);
  const version = new ByteReader(start, MAGIC.length).uint32();
  if (version <= TRACE_VERSION) return version;
  const newer = `${source.name} was written by a newer Splitbrain (trace version ${version}); this one reads trace versions up to ${TRACE_VERSION}.`;
  throw new TraceError("newer", newer);
}

/** Walks over the sections from the start, and says what the first thing is that is missing or wrong. */
export function explainBrokenEnd(source: ByteSource): TraceError {
  const header = readSection(source, VERSION_END);
  if (header === "cut") return cutShort(source, "it ends inside its header");
  if (header === "damaged") return damaged(source, "its header");
  let offset = VERSION_END + header.bytes;
  let blocks = 0;
  let events = 0;
  for (;;) {
    const complete = `after ${count(blocks, "complete block")} with ${count(events, "event")}`;
    const section = readSection(source, offset);
    if (section === "cut") return cutShort(source, `its footer is missing ${complete}`);
    if (section === "damaged") return damaged(source, `block ${blocks} or the section after it`);
    offset += section.bytes;
    if (section.kind === "footer") {
      const isCut = source.size - offset < TAIL_BYTES;
      return isCut ? cutShort(source, `its last few bytes are missing, ${complete}`) : damaged(source, "its trailer");
    }
    if (section.kind === "outline") continue;
    blocks += 1;
    events += readBlockSection(section).count;
  }
}

function cutShort(source: ByteSource, where: string): TraceError {
  return new TraceError("cut short", `${source.name} is truncated: ${where}.`);
}

export function damaged(source: ByteSource, what: string): TraceError {
  return new TraceError("damaged", `${source.name} is corrupt: ${what} does not match its checksum.`);
}

function count(number: number, noun: string): string {
  return `${String(number).replace(/\B(?=(\d{3})+$)/g, ",")} ${noun}${number === 1 ? "" : "s"}`;
}

/** A section that begins at an offset, its checksum verified unless it has just been. */
export function readSection(source: ByteSource, offset: number, isVerified = false): Section | "cut" | "damaged" {
  if (offset + SECTION_HEAD_BYTES > source.size) return "cut";
  const head = readSectionHead(source.read(offset, SECTION_HEAD_BYTES));
  if (head === undefined) return "damaged";
  const bytes = SECTION_HEAD_BYTES + head.size;
  if (offset + bytes > source.size) return "cut";
  const whole = source.read(offset, bytes);
  return isVerified || isIntact(whole) ? { kind: head.kind, bytes, content: whole.subarray(SECTION_HEAD_BYTES) } : "damaged";
}

export interface Section {
  readonly kind: SectionKind;
  /** Its length in the file, in bytes. */
  readonly bytes: number;
  readonly content: Uint8Array;
}
