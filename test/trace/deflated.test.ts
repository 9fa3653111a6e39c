/** Blocks with bulk data, such as a state transfer between replicas. */
import { inflateRawSync } from "node:zlib";
import { expect, test } from "vitest";
import { readTrace } from "../../sim/trace/decode.ts";
import { BLOCK_EVENTS, readBlockSection, SECTION_HEAD_BYTES } from "../../sim/trace/layout.ts";
import { MalformedError } from "../../sim/trace/value.ts";
import { emptyEvent } from "./arbitrary.ts";
import { Recording, writeTrace } from "./recording.ts";

const [PAGES, EVENTS] = [30, BLOCK_EVENTS + 10];
const pageOf = (id: number): string => `page ${id}`.padEnd(65_536, "A");

const { bytes } = writeTrace((sink) => {
  for (let id = 0; id < EVENTS; id += 1) {
    const data = id < PAGES ? { text: pageOf(id) } : null;
    sink.event(Object.assign(emptyEvent(id, id), { kind: "emit", node: 0, name: "page", data }));
  }
});

test("two megabytes of nearly empty pages take a small part of that, and are read back whole", () => {
  expect(bytes.length).toBeLessThan((PAGES * 65_536) / 20);
  const [trace, back] = [readTrace(bytes), new Recording()];
  trace.verifyDigest();
  trace.forEach(back);
  trace.forEach(back, 0, 1);
  const pages = Array.from({ length: PAGES }, (_, id) => ({ text: pageOf(id) }));
  expect(back.events.flatMap(({ data }) => data ?? [])).toEqual([...pages, ...pages]);
});

test("zlib reads a compressed block", () => {
  const { offset, bytes: length } = readTrace(bytes).blocks[0]!;
  expect(inflateRawSync(bytes.subarray(offset + SECTION_HEAD_BYTES, offset + length)).includes(pageOf(7))).toBe(true);
});

test("a truncated trace keeps its compressed block", () => {
  const { offset } = readTrace(bytes).blocks[1]!;
  expect(readTrace(bytes.subarray(0, offset + 5), "cut", { mayBeCut: true }).footer.events).toBe(BLOCK_EVENTS);
});

test("invalid compressed data is malformed", () => {
  expect(() => readBlockSection({ kind: "deflated", content: Uint8Array.of(0xff, 0xff) })).toThrow(MalformedError);
});
