/** Published packages, unchanged, with only the glue in packages/. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { slow } from "../../cases.ts";
import { load, simulate } from "./support.ts";

function open(name: string) {
  const path = fileURLToPath(new URL(`packages/${name}`, import.meta.url));
  const { protocol: _, ...scenario } = parse(readFileSync(`${path}.yaml`, "utf8"));
  const node = load(`${path}.mjs`);
  return (changes: object = {}) => simulate(node, { ...scenario, ...changes });
}

test("liferaft commits conflicting entries under partitions, and not without them", () => {
  const run = open("liferaft");
  const seeds = Array.from({ length: 30 }, (_, seed) => seed + 1);
  const seed = seeds.find((one) => run({ seed: one }).verdict === "fail");
  expect(run({ seed }).violations[0]).toMatchObject({ invariant: "state machine safety" });
  const { verdict, history } = run({ seed, faults: [] });
  expect(verdict).toBe("pass");
  expect(history.filter(({ type }) => type === "ok").length).toBeGreaterThan(20);
});

test("yjs converges once a partition heals, and not before", () => {
  const run = open("yjs");
  expect(run().verdict).toBe("pass");
  expect(run({ faults: [{ at: "300ms", isolate: "n1" }] }).verdict).not.toBe("pass");
});

test("happn-swim removes a crashed node, and adds it again when it returns", slow, () => {
  const run = open("swim");
  const { verdict, lines, digest } = run();
  expect(verdict).toBe("pass");
  const counts = lines.filter((line) => line.startsWith("n1 sees")).map((line) => line.split(" ")[2]);
  expect(counts.slice(-3)).toEqual(["3", "2", "3"]);
  expect(run().digest).toBe(digest);
});
