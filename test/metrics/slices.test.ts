import { describe, expect, test } from "vitest";
import { sliceLines } from "../../sim/cli/run/slices.ts";
import type { ReportStyle } from "../../sim/cli/run/report.ts";
import { runScenario } from "../scenario/running.ts";
import { mistakes } from "../scenario/support.ts";

const [MS, S] = [1e6, 1e9];
const workload = { clients: 2, at: { eu: 1, us: 1 }, rate: "20/s", arrivals: "regular", until: "4s" };
/** One node in Europe. Each client reads every 100 ms, with a round trip of 2 ms or 80 ms. None reads at time 0. */
const runOf = (scenario: object, more: object = {}) =>
  runScenario(
    JSON.stringify({
      version: 1,
      protocol: "lww-register",
      nodes: { eu: 1 },
      duration: "6s",
      network: { latency: "1ms", zones: { "eu-us": "40ms" } },
      workload: { ...workload, operations: { read: 1 }, retry: false, ...more },
      ...scenario,
    }),
  );

describe("slices", () => {
  const split = {
    faults: [{ at: "2s", partition: ["zone(us)", "rest"] }],
    slices: { before: { clients: "c2", between: ["0s", "1s"] }, split: { between: ["2s", "4s"] } },
  };

  test("exist for each region without being declared", () => {
    expect(runOf({}).metrics).toMatchObject({
      "latency.p50@euNs": 2 * MS,
      "latency.read.max@usNs": 80 * MS,
      "operations.invoked@eu": 40,
    });
  });

  test("separate the sides of a partition, and the time before it", () => {
    const { metrics, atLeast, lowerBounds, verdict } = runOf({ ...split, expect: { "latency.max@before": "== 80ms" } });
    expect(verdict).toBe("pass");
    expect({ ...metrics, ...atLeast }).toMatchObject({
      "availability@split": 0.5,
      "availability@split.eu": 1,
      "operations.perSecond@split.eu": 10,
      "operations.perSecond@split.us": 0,
      "latency.p50@split.usNs": S,
    });
    expect(lowerBounds?.["latency.p50@split.us"]).toBe("20 of 20 operations never completed");
  });

  test("appear in the report, also on a narrow terminal", () => {
    const result = runOf(split);
    const lines = (columns: number) =>
      sliceLines(result, { columns, paint: { dim: String } } as unknown as ReportStyle);
    expect(lines(100).at(-1)).toMatch(/^ {4}us +20 +0% +0 +≥1s +≥1s$/);
    expect(
      lines(40)
        .join("\n")
        .split("\n")
        .filter(({ length }) => length > 40),
    ).toEqual([]);
  });

  test("leave every limit unknown if they have no operations", () => {
    const limits = { "latency.p50@late": "< 1s", "operations.perSecond@late": "< 1", "availability@late": "> 1%" };
    const { expectations } = runOf({ slices: { late: { between: ["5s", "6s"] } }, expect: limits });
    expect(expectations.filter(({ name }) => name in limits).map(({ verdict }) => verdict)).toEqual([
      "unknown",
      "unknown",
      "unknown",
    ]);
  });

  test.each([
    ['slices: { split: {} }\nexpect: { availability@splt: "> 1%" }', /no slice .splt., did you mean .split./],
    ['slices: { a: {} }\nexpect: { messages.sent@a: "> 1" }', /messages.sent cannot be measured for a slice/],
    ["experiment: { repeat: 1, measure: [latency.p50@eu] }", /no slice .eu./],
    ["slices: { a: { clients: n1 } }", /.n1. is a node/],
    ["slices: { a: { clients: c9 } }", /no client .c9./],
    ["slices: { a.b: {} }", /not a valid slice name/],
    ["slices: { a: 3 }", /expected/],
    ["workload: { warmup: 10s }", /leaves nothing to measure/],
  ])("reject %j", (text, message) => expect(mistakes(text)).toEqual([expect.stringMatching(message)]));
});

describe("the measurement window", () => {
  const cost = { perNodeHour: 3_600, perMillionRequests: 1e6 };
  const local = { clients: 1, at: { eu: 1 } };

  test("leaves out a warm-up and the idle end", () => {
    const faults = [{ at: "100ms", for: "500ms", crash: "all" }];
    const { metrics, window } = runOf({ cost, faults, network: { latency: "1ms" } }, { ...local, warmup: "1s" });
    expect(window).toEqual({ fromNs: S, untilNs: 4 * S });
    expect(metrics).toMatchObject({ availability: 1, "latency.maxNs": 2 * MS, "operations.perSecond": 20 });
    expect(metrics).toMatchObject({ "operations.invoked": 79, "cost.requests": 60, "cost.nodes": expect.closeTo(3) });
  });

  test("gives the offered rate if the server keeps up, although distant clients get their responses late", () => {
    expect(runOf({}, { rate: "100/s" }).metrics["operations.perSecond"]).toBe(399 / 4);
  });
});

test("the default retry gets a warning only if distance alone triggers it", () => {
  const far = { network: { zones: { "eu-us": "150ms" } } };
  expect(runOf(far, { retry: true }).warnings).toEqual([expect.stringMatching(/retried 39 of 78 operations/)]);
  expect(runOf(far, { retry: { after: "200ms" } }).warnings).toBeUndefined();
  expect(runOf({ faults: [{ at: "1s", for: "1s", pause: "all" }] }, { retry: true }).warnings).toBeUndefined();
});
