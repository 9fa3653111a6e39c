import { describe, expect, test } from "vitest";
import { paintFor } from "../../../sim/cli/output/terminal.ts";
import { incidentLines } from "../../../sim/cli/run/incident.ts";
import { verdictSentence } from "../../../sim/cli/run/verdict.ts";
import { bundled, load } from "../../protocols/running.ts";
import { type InputError, run } from "../../../sim/index.ts";
import { isNightly, slow } from "../../cases.ts";

const scenario = {
  version: 1,
  protocol: "dns-plans",
  nodes: 4,
  duration: "20s",
  options: { compareWhenWriting: false },
  workload: { clients: 1, rate: "10/s", operations: { read: 1 }, until: "17s" },
  faults: [{ at: "1s", for: "15s", slow: { nodes: "n4", by: "800ms..1600ms" } }],
  expect: { invariants: false },
} as const;
const incident = {
  date: "2025-10-20",
  source: "https://example.org/report",
  cure: { "options.compareWhenWriting": true },
};

const complete = (value: ReturnType<typeof run>) => ({ ...value, wallTimeMs: 0, files: {} });

describe("a scenario that stands for a public outage", () => {
  test("is run as it was and with the cure, and has the published figures in the units of their metrics", () => {
    const reported = { "unavailable.longest": "6m", availability: "75%", note: "people looked for the cause" };
    const result = run({ ...scenario, incident: { ...incident, reported, cured: { invariants: true } } });
    const { verdict, expectations, cured, warnings } = result;
    expect([verdict, cured?.verdict]).toEqual(["pass", "pass"]);
    expect(expectations[0]?.detail).toMatch(/^As expected, “plans never go back” was violated/);
    expect([cured?.violations, warnings]).toEqual([[], undefined]);
    expect(result.incident).toEqual({
      date: "2025-10-20",
      source: "https://example.org/report",
      note: reported.note,
      reported: { "unavailable.longest": 360e9, availability: 0.75 },
    });
  });

  test("fails where the cure does not help", () => {
    const result = run({
      ...scenario,
      // The last slow message arrives by 17.6 s, and the deadline of `progress` counts from then.
      duration: "25s",
      workload: { ...scenario.workload, until: "22s" },
      incident: { ...incident, cure: { "options.compareWhenWriting": false }, cured: { invariants: true } },
    });
    const { verdict, expectations, cured } = result;
    expect(verdictSentence(complete(result))).toBe(
      "FAIL: with the fix, 2 of 2 expectations did not hold (invariants, progress)",
    );
    expect([verdict, expectations[0]?.verdict, cured?.verdict]).toEqual(["fail", "pass", "fail"]);
  });

  test("runs with a warning where its date is none", () => {
    const warningsOf = (date: string) => run({ ...scenario, incident: { ...incident, date } }).warnings;
    expect(["yesterday", "2025-20-10"].map(warningsOf)).toEqual([
      ["`incident.date` is `yesterday`, which is not a date in the form 2020-11-02"],
      ["`incident.date` is `2025-20-10`, which is not a date in the form 2020-11-02"],
    ]);
  });

  test.each([
    [
      "a setting that does not exist",
      { "options.compareWhenWritng": true },
      /with the fix: .*did you mean `compareWhenWriting`/,
    ],
    ["nothing", {}, /expected a map from setting paths to values/],
  ])("is refused where the cure is %s", (_what, cure, message) => {
    expect(() => run({ ...scenario, incident: { ...incident, cure } })).toThrow(message);
  });
});

test("a mistake in a cure is told at its own key, or value", () => {
  const text = (cure: string): string =>
    `protocol: lww-register\nversion: 1\nincident:\n  date: 2020-11-02\n  source: a report\n  cure:\n    nodes: 5\n    ${cure}`;
  const places = (cure: string): unknown => {
    try {
      return run(text(cure));
    } catch (error) {
      return (error as InputError).diagnostics.map(({ line, column, excerpt }) => [line, column, excerpt]);
    }
  };
  expect(places("network.los: 1%")).toEqual([[8, 5, "    network.los: 1%"]]);
  expect(places("network.loss: 1")).toEqual([[8, 19, "    network.loss: 1"]]);
  expect(places("duration.x: 1s")).toEqual([[8, 5, "    duration.x: 1s"]]);
  expect(places("network: {los: 1%}")).toEqual([[8, 15, "    network: {los: 1%}"]]);
  expect(places("network:\n      fifo: true # TCP\n      loss: 1")).toEqual([[10, 13, "      loss: 1"]]);
});

/** kafka/questions.test.ts runs this with seed 1, with and without the fix. */
const runElsewhere = ["outages/kafka-2013"];

describe.each(bundled("outages"))("%s", (name) => {
  const seeds = isNightly ? [1, 2, 3, 4, 5] : runElsewhere.includes(name) ? [] : [1];
  test.each(seeds)("reproduces the outage with seed %i, and its fix works", slow, (seed) => {
    const { verdict, expectations, cured } = run(name, { seed });
    const unmet = [...expectations, ...(cured?.expectations ?? [])].filter((one) => one.verdict !== "pass");
    expect([verdict, cured?.verdict, unmet]).toEqual(["pass", "pass", []]);
  });

  test("says how it differs from the real event", () => {
    expect(load(`scenarios/${name}.yaml`).incident?.differences).toBeTypeOf("string");
  });
});

test.each([
  ["github-2018", "writes.lost"],
  ["redis-sentinel-2013", "writes.lost"],
  ["etcd-locks-2020", "effects.lost.last"],
])("%s labels %s as fitted", (name, metric) => {
  expect(load(`scenarios/outages/${name}.yaml`).incident?.fitted).toHaveProperty([metric]);
});

test("the report marks a fitted figure, and fits 40 and 80 columns", () => {
  const notes = { fitted: { "operations.invoked": "the rate" }, differences: "It is shorter" };
  const result = run({ ...scenario, incident: { ...incident, reported: { "operations.invoked": 170 }, ...notes } });
  expect(result.incident).toMatchObject(notes);
  const parsed = { ...load("scenarios/outages/aws-dynamodb-2025.yaml").incident!, ...result.incident };
  for (const columns of [40, 80]) {
    const style = { paint: paintFor(false, {}, true), columns, program: "splitbrain" };
    const text = incidentLines(complete(result), parsed, style).join("\n");
    expect(text).toContain(`${result.metrics["operations.invoked"]} (fitted)`);
    expect(text.replace(/\s+/g, " ")).toContain(
      "Fitted, not predicted: we chose the rate to match operations.invoked. Differences: It is shorter.",
    );
    expect(text.split("\n").filter((line) => line.length > columns)).toEqual([]);
  }
});
