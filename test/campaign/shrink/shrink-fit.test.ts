import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { scenarioFrom } from "../../../sim/campaign/shrink/candidate.ts";
import { withPins, writeData } from "../../../sim/campaign/shrink/data.ts";
import { fitsInFile } from "../../../sim/campaign/shrink/search.ts";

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
  expect([fitsInFile(pinned(3_400)), read(3_400)]).toEqual([true, 3_400]);
  expect([fitsInFile(pinned(16_000)), fitsInFile(pinned(20_000))]).toEqual([true, false]);
  const lines = `  - ${JSON.stringify(pin(0), null, 1).replaceAll("\n", "")}\n`.repeat(20_000);
  expect(() => scenarioFrom(`version: 1\nprotocol: raft\ntiming:\n${lines}`, protocols)).toThrow("exceeds the limit");
});
