/** What is whole of a trace that was cut short: its blocks up to the first that is missing or wrong, and a footer for them. */
import { Digest } from "../data/digest.ts";
import type { TraceBlock, TraceFooter } from "./event.ts";
import { explainBrokenEnd, readSection } from "./integrity.ts";
import { isBlock, readBlockSection, VERSION_END } from "./layout.ts";
import type { ByteSource } from "./source.ts";

export interface Salvaged {
  readonly footer: TraceFooter;
  /** Why there is no more, in one sentence. */
  readonly reason: string;
}

/** Throws a TraceError where not even one block of events is whole. */
export function salvage(source: ByteSource): Salvaged {
  const broken = explainBrokenEnd(source);
  const header = readSection(source, VERSION_END);
  if (typeof header === "string") throw broken;
  const digest = new Digest();
  const blocks: TraceBlock[] = [];
  let offset = VERSION_END + header.bytes;
  let events = 0;
  for (
    let section = readSection(source, offset);
    typeof section !== "string" && (isBlock(section.kind) || section.kind === "outline");
    section = readSection(source, offset)
  ) {
    if (section.kind === "outline") {
      offset += section.bytes;
      continue;
    }
    const { firstEvent, count, timeNs, events: encoded } = readBlockSection(section);
    digest.update(encoded);
    blocks.push({
      offset,
      bytes: section.bytes,
      event: firstEvent,
      timeNs,
      events: count,
      digest: digest.hex(),
    });
    offset += section.bytes;
    events += count;
  }
  if (blocks.length === 0) throw broken;
  return { footer: { digest: digest.hex(), events, complete: false, blocks, result: null }, reason: broken.message };
}
