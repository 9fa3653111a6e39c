/** The pictures on the first page are drawn from what comes of the bundled scenarios, which viz/start/glimpses.json keeps. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { review } from "../../../sim/run/run.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { Indexer } from "../../../viz/model/indexing/indexer.ts";
import { COLUMNS, glimpseOf, type Glimpse } from "../../../viz/start/glimpse.ts";
import { glimpses } from "../../../viz/start/glimpses.ts";
import { parse } from "../../determinism/scenarios.ts";
import { ROOT } from "../../house/source.ts";
import { startRun } from "../../runs.ts";

const KEPT = "viz/start/glimpses.json";
/** A longer run has no picture. */
const MOST_EVENTS = 300_000;
const STEPS = 20_000;

function glimpseOfRun(text: string): Glimpse | undefined {
  const chunks: Uint8Array[] = [];
  const run = startRun(parse(text), { write: (bytes) => void chunks.push(bytes) });
  while (run.advance(STEPS)) if (run.events > MOST_EVENTS) return undefined;
  review(run);
  const trace = readTrace(Buffer.concat(chunks));
  const index = new Indexer(trace);
  trace.blocks.forEach((_, block) => index.read(block));
  return glimpseOf(index.finish(trace.footer));
}

/** `1`: all; else those whose names begin so, such as `outages/` or `raft/,kafka/`. */
const drawn = process.env["SPLITBRAIN_WRITE_PICTURES"] ?? "";

function drawAnew(): void {
  const isMeant = (name: string): boolean => drawn === "1" || drawn.split(",").some((start) => name.startsWith(start));
  const lines = Object.entries(bundledScenarios).flatMap(([name, text]) => {
    const glimpse = isMeant(name) ? glimpseOfRun(text) : glimpses[name];
    return glimpse === undefined ? [] : [`${JSON.stringify(name)}: ${JSON.stringify(glimpse)}`];
  });
  writeFileSync(join(ROOT, KEPT), `{\n${lines.join(",\n")}\n}\n`);
}

test("a picture shows who led, who was cut off, and how clients were served", () => {
  const { lanes, faults, answered, unanswered } = glimpseOfRun(bundledScenarios["raft/leader-isolated"]!)!;
  // Cut off from 5 s to 10 s of 20 s.
  expect(faults).toEqual([[COLUMNS / 4, COLUMNS / 2]]);
  expect(lanes).toHaveLength(5);
  expect(lanes.filter((lane) => /[a-h]\d\d/.test(lane))).toHaveLength(2);
  expect([answered, unanswered].map(({ length }) => length)).toEqual([30, 30]);
});

test("the pictures that are kept are those of today's runs", () => {
  if (drawn !== "") return drawAnew();
  const cure =
    "draw them: SPLITBRAIN_WRITE_PICTURES=1 npx vitest run --config test/vitest.config.ts test/viz/site/start.test.ts";
  const missing = Object.keys(bundledScenarios).filter(
    (name) => !name.startsWith("experiments/") && glimpses[name] === undefined,
  );
  expect(missing, cure).toEqual(["gossip/tree-of-a-thousand"]);
  const quick = ["raft/stale-reads", "crdt/cart-lost", "lww-register/partition-heals", "work-queue/worker-wakes-up"];
  expect(
    quick.filter((name) => JSON.stringify(glimpseOfRun(bundledScenarios[name]!)) !== JSON.stringify(glimpses[name])),
    cure,
  ).toEqual([]);
}, 600_000);
