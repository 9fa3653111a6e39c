import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { readTrace, Trace } from "../../sim/trace/decode.ts";
import { Desk } from "../../viz/model/indexing/desk.ts";
import { Causes } from "../../viz/model/indexing/effects.ts";
import { Indexer } from "../../viz/model/indexing/indexer.ts";
import { Rush } from "../../viz/model/navigation/rush.ts";
import { piecesOf, readPiece } from "../../viz/model/indexing/survey.ts";
import { readInto } from "../../viz/worker/stream.ts";
import { longRun } from "./long-run.ts";
import { isNightly, slow } from "../cases.ts";

function survey(trace: Trace, by: "pieces" | "blocks"): Indexer {
  const index = new Indexer(trace);
  if (by === "pieces") for (const piece of piecesOf(trace)) readPiece(trace, piece, index);
  else trace.blocks.forEach((_, block) => index.read(block));
  return index;
}

test("outlines give the replay exactly what the blocks give", slow, () => {
  const trace = readTrace(longRun());
  const [outlined, whole] = [survey(trace, "pieces"), survey(trace, "blocks")];
  const [data, expected] = [outlined.finish(trace.footer), whole.finish(trace.footer)];
  expect(trace.blockOf(expected.story.divergence ?? 0)).toBeGreaterThan(trace.outlines[0]!.block);
  expect(data.story).toEqual(expected.story);
  expect(
    (["time", "flights", "operations", "activity"] as const).filter(
      (part) => !isDeepStrictEqual(data[part], expected[part]),
    ),
  ).toEqual([]);
  const [desk, expectedDesk] = [new Desk(trace, outlined, {}), new Desk(trace, whole, {})];
  for (let event = 100_000; event < outlined.count; event += isNightly ? 9_973 : 49_999) {
    const want = {
      event,
      field: event % 2 === 0 ? "log" : "matchIndex",
      top: "parting",
      rows: 5,
      node: event % 5,
    } as const;
    expect([desk.shown(want), desk.details(event)]).toEqual([expectedDesk.shown(want), expectedDesk.details(event)]);
  }
});

test("no block that has an outline is read to open a trace", () => {
  const bytes = longRun();
  const offsets = new Set<number>();
  const read = (offset: number, length: number): Uint8Array => {
    offsets.add(offset);
    return bytes.subarray(offset, offset + length);
  };
  const trace = new Trace({ name: "long", size: bytes.length, read });
  survey(trace, "pieces");
  expect(trace.outlines.length).toBeGreaterThan(1);
  expect(trace.blocks.filter(({ offset }) => offsets.has(offset))).toEqual(trace.blocks.slice(0, 32));
});

test("the blocks stand in for a damaged outline", () => {
  const [intact, bytes] = [readTrace(longRun()), Uint8Array.from(longRun())];
  bytes[intact.outlines[0]!.offset + 1000]! ^= 1;
  const trace = readTrace(bytes);
  expect(trace.outline(trace.outlines[0]!)).toBeUndefined();
  expect(
    isDeepStrictEqual(survey(trace, "pieces").finish(trace.footer), survey(intact, "pieces").finish(intact.footer)),
  ).toBe(true);
});

test("a trace that was cut short is whole beyond its outlines", () => {
  const { blocks, outlines } = readTrace(longRun());
  const whole = outlines[1]!.block + 2;
  const cut = readTrace(longRun().subarray(0, blocks[whole]!.offset + 100), "cut", { mayBeCut: true });
  expect(cut.blocks).toEqual(blocks.slice(0, whole));
  expect(cut.cutShort).toContain(
    `after ${whole} complete blocks with ${(whole * 4096).toLocaleString("en-US")} events`,
  );
});

test("effects are found however long after their cause they come", () => {
  const ago = new Int32Array(200_000);
  const effects = [11, 65_545, 65_546, 199_999];
  for (const effect of effects) ago[effect] = effect - 10;
  const causes = new Causes(ago.length);
  causes.add({ ago, count: ago.length, first: 0 });
  expect(causes.effectsOf(10, 9)).toEqual({ first: effects, count: 4 });
  expect(causes.effectsOf(10 + 3 * 65_536, 9).count).toBe(0);
});

test("a rush takes two leaps in a row, and ends when the moment rests", () => {
  const rush = new Rush();
  const frames = [
    [5_000, 0],
    [5_001, 16],
    [9_000, 500],
    [14_000, 516],
    [14_000, 532],
    [14_010, 700],
  ] as const;
  expect(frames.map(([event, ms]) => rush.at(event, ms))).toEqual([false, false, false, true, true, false]);
});

test("a stream is read whole, whether or not it is a byte stream", async () => {
  const blob = new Blob([Uint8Array.of(1, 2), Uint8Array.of(3)]);
  const streams = [blob.stream(), blob.stream().pipeThrough(new TransformStream())];
  expect(await Promise.all(streams.map((stream) => readInto(new ArrayBuffer(4), stream)))).toEqual([
    Uint8Array.of(1, 2, 3),
    Uint8Array.of(1, 2, 3),
  ]);
});
