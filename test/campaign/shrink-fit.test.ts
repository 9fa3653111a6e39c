import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { scenarioFrom } from "../../sim/campaign/shrink/candidate.ts";
import { withPins, writeData } from "../../sim/campaign/shrink/data.ts";
import { fitsInFile } from "../../sim/campaign/shrink/search.ts";

const pin = (ms: number) => ({
  at: `${ms}ms`,
  for: "1ms",
  node: "n1",
  message: "AppendEntries",
  to: "n2",
  takes: "2ms",
});
const pinned = (count: number) =>
  withPins(
    { version: 1, protocol: "raft" },
    Array.from({ length: count }, (_, ms) => pin(ms)),
  );
const read = (count: number) => scenarioFrom(writeData(pinned(count)), protocols).world.timing?.length;

// A shrunk scenario that is judged too large is dropped, with all the progress that led to it.
it("the shrinker keeps nearly as many pins as the reader accepts", () => {
  expect([fitsInFile(pinned(2_400)), read(2_400)]).toEqual([true, 2_400]);
  expect(fitsInFile(pinned(2_900))).toBe(false);
  expect(() => read(2_900)).toThrow("exceeds the limit");
});
