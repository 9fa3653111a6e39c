/** Nodes that join, leave and are upgraded in drawn schedules, and in scenarios that are drawn for protocols that cope with it. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { scenarios } from "../../../sim/index.ts";
import type { DrawnFault } from "../../../sim/scenario/random/schedule.ts";
import { slow } from "../../cases.ts";
import { run } from "../../runs.ts";
import { parse } from "../drawn.ts";
import { mistakes } from "../support.ts";

const drawn = (head: string, random: string, seed: number): readonly DrawnFault[] =>
  (parse(`version: 1\n${head}\nduration: 20s\nfaults: [{ random: ${random} }, { at: 19s, join: n8 }]`, seed).random
    ?.schedule ?? []) as readonly DrawnFault[];
const seeds = Array.from({ length: 12 }, (_, seed) => seed);

test("new nodes have names of their own, and a majority stays", () => {
  const schedules = seeds.map((seed) =>
    drawn("protocol: counter\nnodes: 5", "{ kinds: [join, leave], intensity: 80% }", seed).slice(0, -1),
  );
  const joined = schedules.map((schedule) => schedule.flatMap(({ join }) => (join === undefined ? [] : [join])));
  const free = Array.from({ length: 60 }, (_, index) => `n${index + 6}`).filter((name) => name !== "n8");
  for (const names of joined) expect(names).toEqual(free.slice(0, names.length));
  const left = schedules.map(
    (schedule) => new Set(schedule.flatMap(({ leave }) => (leave === undefined ? [] : [leave]))).size,
  );
  expect([Math.max(...joined.map(({ length }) => length)) > 2, Math.max(...left)]).toEqual([true, 2]);
});

test("they are drawn only if they are named, and their runs are ordinary ones", () => {
  const kinds = (random: string): Set<string> =>
    new Set(
      seeds.flatMap((seed) =>
        drawn("protocol: counter\nnodes: 4", random, seed)
          .slice(0, -1)
          .flatMap((fault) => Object.keys(fault).filter((key) => ["join", "leave", "upgrade"].includes(key))),
      ),
    );
  expect([kinds("{}"), kinds("{ kinds: [upgrade, join, crash] }")]).toEqual([new Set(), new Set(["join", "upgrade"])]);
  const { verdict } = run(
    parse(
      "version: 1\nprotocol: counter\nnodes: 4\nduration: 8s\nfaults: [{ random: { kinds: [join, upgrade], intensity: 60% } }]\nexpect: { linearizable: true }",
      3,
    ),
  ).result;
  expect(verdict).toBe("pass");
  expect(mistakes("nodes: 5\nfaults: [{ random: { kinds: [crash, leave], heal: quorum } }]")).toEqual([
    "4:29 `leave` cannot be combined with `heal: quorum`, because together they could leave no healthy majority",
  ]);
});

test("scenarios that are drawn for a protocol have what it says that it copes with", slow, () => {
  const kinds = (protocol: string): string[] => {
    const sample = fc.sample(scenarios(protocol), { numRuns: 60, seed: 5 });
    const found = new Set(sample.flatMap(({ faults = [] }) => faults.flatMap((fault) => Object.keys(fault))));
    return ["join", "leave", "upgrade"].filter((kind) => found.has(kind));
  };
  expect([kinds("counter"), kinds("chain"), kinds("abd")]).toEqual([["join", "upgrade"], ["join", "leave"], []]);
});
