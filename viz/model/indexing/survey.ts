/**
 * Divides a trace into the pieces that are read to open it. A trace stores its events in blocks. An "outline" is a
 * summary of consecutive blocks, which the indexer reads instead of them. A piece is one outline, or consecutive
 * blocks that have none.
 */
import type { Trace } from "../../../sim/trace/decode.ts";
import type { TraceBlock, TraceOutline } from "../../../sim/trace/event.ts";
import type { Indexer } from "./indexer.ts";

/** Blocks are fetched together up to about this many bytes. */
const PORTION = 1_750_000;

export interface Piece extends Omit<TraceOutline, "version"> {
  /** Undefined if the piece is the blocks themselves. */
  readonly outline: TraceOutline | undefined;
}

/** In order; together they cover every block once. */
export function piecesOf({ blocks, outlines }: Trace): Piece[] {
  const outlineAt = new Map(outlines.map((outline) => [outline.block, outline]));
  const pieces: Piece[] = [];
  for (let block = 0; block < blocks.length;) {
    const outline = outlineAt.get(block);
    const { bytes, offset } = blocks[block] as TraceBlock;
    const last = pieces.at(-1);
    // A block without an outline extends the last piece, unless that is an outline or is large enough.
    if (outline !== undefined) pieces.push({ ...outline, outline });
    else if (last === undefined || last.outline !== undefined || last.bytes >= PORTION) {
      pieces.push({ offset, bytes, block, blocks: 1, outline });
    } else pieces[pieces.length - 1] = { ...last, bytes: offset + bytes - last.offset, blocks: last.blocks + 1 };
    block += Math.max(1, outline?.blocks ?? 1);
  }
  return pieces;
}

export function readPiece(trace: Trace, { block, blocks, outline }: Piece, index: Indexer): void {
  const from = (outline && trace.outline(outline)) ?? trace;
  for (let next = block; next < block + blocks; next += 1) index.read(next, from);
}
