// @module-tag core
import { beforeAll, expect, test } from "vitest";
import { type RunOutcome } from "../../sim/run/run.ts";
import { run, startRun } from "../runs.ts";
import { compareRuns } from "../../sim/trace/compare.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { TraceEncoder } from "../../sim/trace/encode.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import { EventLookup } from "../../sim/trace/lookup.ts";
import { traceKinds } from "../../sim/trace/schema.ts";
import { concatBytes } from "../../sim/trace/value.ts";
import { World } from "../../sim/world/world.ts";
import { differing, numberFor, sampleTexts } from "./sample.ts";
import { parse } from "./scenarios.ts";
import { dated, sampled } from "../cases.ts";

const COUNT = sampled(10, 2000);
const texts = sampleTexts(COUNT);
let outcomes: RunOutcome[] = [];
let digests: string[] = [];

/** The plainest way, in which the others are compared: one after the other, at a stretch, with nothing recorded. */
beforeAll(() => {
  outcomes = texts.map((text) => run(parse(text)));
  digests = outcomes.map(({ result }) => result.digest);
});

test(`the generator gives ${COUNT} scenarios, in all of which something happens`, () => {
  expect(new Set(texts).size).toBe(COUNT);
  expect(new Set(digests).size).toBe(COUNT);
  expect(Math.min(...outcomes.map(({ result }) => result.events))).toBeGreaterThan(1);
});

test("run again, in the opposite order and after all the others, each has the same digest, result and history", () => {
  const again = [...texts].reverse().map((text) => run(parse(text))).reverse();
  expect(differing(texts, digests, again.map(({ result }) => result.digest))).toEqual([]);
  expect(again).toEqual(outcomes);
});

/** Runs a part of it, ends it there, and gives its trace. */
function interrupted(text: string): Uint8Array {
  const pieces: Uint8Array[] = [];
  const stopped = startRun(parse(text), { write: (chunk) => void pieces.push(chunk) });
  stopped.advance(1 + numberFor(text, 1500));
  stopped.interrupt();
  stopped.finish();
  return concatBytes(pieces);
}

test("interrupted anywhere, then run again, recorded, watched and in slices of any size, each has the same digest, and was the same as far as it went", () => {
  const found = texts.map((text, index) => {
    const stopped = new EventLookup(readTrace(interrupted(text)));
    const pieces: Uint8Array[] = [];
    const watched = { event: () => {}, annotation: () => {} };
    const sliced = startRun(parse(text), { write: (chunk) => void pieces.push(chunk), sinks: [watched, watched] });
    while (sliced.advance(1 + numberFor(text, 997)));
    const { digest } = sliced.finish().result;
    const comparison = compareRuns(stopped, new EventLookup(readTrace(concatBytes(pieces))));
    // Where they part the first one lets go of what its clients wait for, and ends.
    const parted = comparison.type === "event" ? comparison.a : undefined;
    const isPrefix = comparison.type === "equal" || parted?.kind === "end" || parted?.reason === "end of run";
    expect(isPrefix, `scenario ${index}: ${text}`).toBe(true);
    return digest;
  });
  expect(differing(texts, digests, found)).toEqual([]);
});

const header: TraceHeader = { version: 1, program: "", protocol: "", seed: 0, scenario: "", source: "", nodes: [], clients: [], durationNs: 0, kinds: traceKinds };

/** The digest of a world that runs on to its end. */
function digestAtEnd(world: World, encoder: TraceEncoder): string {
  world.runUntil(world.config.duration);
  world.finish("duration");
  return encoder.digest();
}

test("copied anywhere, the world and its copy, or the copy's copy, go on to the same digest, whichever goes first", () => {
  const found = texts.map((text, index) => {
    const scenario = parse(text);
    const encoder = new TraceEncoder(header);
    const world = new World(scenario.world, scenario.protocol, { sinks: [encoder] });
    world.runUntil(scenario.world.duration, numberFor(text, 1500));
    let copied = encoder.copy();
    let copy = world.copy({ sinks: [copied] });
    const first = numberFor(text, 2) === 0 ? digestAtEnd(world, encoder) : undefined;
    if (index % 2 === 0) {
      copy.runUntil(scenario.world.duration, 50);
      copied = copied.copy();
      copy = copy.copy({ sinks: [copied] });
    }
    const second = digestAtEnd(copy, copied);
    const original = first ?? digestAtEnd(world, encoder);
    return second === original ? second : `${original}, and of the copy ${second}`;
  });
  expect(differing(texts, digests, found)).toEqual([]);
});

/** The same with another name, other words and expectations, and without invariants. */
function renamed(text: string): string {
  const scenario = JSON.parse(text) as { readonly expect?: object };
  return JSON.stringify({ ...scenario, name: "another", description: "of the same", expect: { invariants: "off", availability: ">= 0%" } });
}

test("with other names and expectations, without invariants, and taking turns with three others, each has the same digest", () => {
  const found: string[] = [];
  for (let from = 0; from < texts.length; from += 4) {
    const together = texts.slice(from, from + 4).map((text) => startRun(parse(renamed(text))));
    while (together.map((one, index) => one.advance(20 + 30 * index)).includes(true));
    found.push(...together.map((one) => one.finish().result.digest));
  }
  expect(differing(texts, digests, found)).toEqual([]);
});

test("another seed gives another digest", () => {
  const reseeded = texts.map((text, index) => run(parse(text, dated(20261) + index)).result.digest);
  expect(texts.filter((_, index) => reseeded[index] === digests[index])).toEqual([]);
});
