// @module-tag programs
/** Compares the presets with their real systems on a real kernel. The README here defines the figures. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import { load } from "../../../sim/scenario/load.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { slow } from "../../cases.ts";

interface Cell {
  readonly name: string;
  readonly seeds: number;
  readonly scenario: object;
  readonly real: Record<"served" | "prompt" | "lost", number[]> & { readonly writes: number };
}

const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / values.length;
const cellsIn = (file: string): Cell[] =>
  readFileSync(new URL(`${file}.jsonl`, import.meta.url), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));

function figuresOf(data: object, seed: number) {
  const startsNs = new Map<number, number>();
  const timesMs: number[] = [];
  function event({ kind, name, operation, time }: TraceEvent): void {
    if (name !== "write" && name !== "send") return;
    if (kind === "invoke") startsNs.set(operation, time);
    else if (kind === "ok") timesMs.push((time - startsNs.get(operation)!) / 1e6);
  }
  const scenario = load({ text: JSON.stringify(data), file: "-", protocols }, { seed });
  const { metrics, violations } = run(scenario, { sinks: [{ event }] }).result;
  expect(violations).toEqual([]);
  const within = (most: number): number => (100 * timesMs.filter((one) => one <= most).length) / startsNs.size;
  return { served: within(5000), prompt: within(150), lost: metrics["writes.lost"] ?? 0 };
}

function score({ name, seeds, scenario, real }: Cell) {
  const runs = Array.from({ length: seeds }, (_, at) => figuresOf(scenario, at + 1));
  const gap = (figure: keyof (typeof runs)[0]): number => mean(runs.map((one) => one[figure])) - mean(real[figure]);
  const lost = real.lost.length === 0 ? 0 : (100 * Math.abs(gap("lost"))) / real.writes;
  const error = mean([gap("served"), gap("prompt")].map(Math.abs)) + lost;
  return { name, error, isFalseAlarm: mean(real.served) === 100 && gap("served") < 0 };
}

test.each(["tcp cut-client-7", "etcd cut-follower-4", "sentinel deaf-primary-12"])(
  "%s is within 6 points",
  slow,
  (name) => {
    const cell = cellsIn("development").find((one) => one.name === name)!;
    expect(score({ ...cell, seeds: 1 }).error).toBeLessThanOrEqual(6);
  },
);

test.for([
  ["development", 4.5],
  ["held-out", 6],
  ["kafka-cassandra", 6.5],
  // No target: this only keeps the measured error from growing.
  ["delayed", 15],
] as const)("the mean error in %s is at most %d points", { ...slow, timeout: 600_000 }, ([file, most]) => {
  const rows = cellsIn(file).map(score);
  const error = mean(rows.map((row) => row.error));
  const lines = rows.map((row) => `${row.name}: ${row.error.toFixed(1)}${row.isFalseAlarm ? ", a false alarm" : ""}`);
  process.stdout.write(`${lines.join("\n")}\n${file}: ${error.toFixed(1)} points in ${rows.length} cells\n`);
  expect(error).toBeLessThanOrEqual(most);
  expect(rows.filter((row) => row.isFalseAlarm)).toEqual([]);
});
