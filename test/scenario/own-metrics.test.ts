import { describe, expect, test } from "vitest";
import { defineProtocol, ms, run, type EventMetric, type Value } from "../../sim/index.ts";

/** Every 10 ms one node emits the next of these depths. */
function queueOf(depths: readonly Value[], metric: Partial<EventMetric> = {}) {
  return defineProtocol<{ at: number }, never, "tick">({
    name: "queue",
    boot: () => ({ at: 0 }),
    onStart: (_state, ctx) => ctx.setTimer("tick", ms(10)),
    onMessage: {},
    onTimer: {
      tick(state, ctx) {
        ctx.emit("looked", { depth: depths[state.at] as Value });
        state.at += 1;
        if (state.at < depths.length) ctx.setTimer("tick", ms(10));
      },
    },
    onRequest: {},
    metrics: {
      "queue.depth": { event: "looked", field: "depth", unit: "count", summary: "Jobs that wait", ...metric },
      "queue.looks": { event: "looked", summary: "How often somebody looked" },
    },
  });
}

const scenario = { nodes: 1, duration: "600ms", workload: { clients: 0 } } as const;

describe("a metric that a protocol declares", () => {
  test("gives count, median, 99th percentile, greatest and last of its event's field", () => {
    const { metrics } = run({ ...scenario, protocol: queueOf([1, 9, 2, 4, 3]) });
    expect(metrics).toMatchObject({
      "queue.depth.count": 5,
      "queue.depth.p50": 3,
      "queue.depth.p99": 9,
      "queue.depth.max": 9,
      "queue.depth.last": 3,
      "queue.looks.count": 5,
    });
    expect(metrics).not.toHaveProperty("queue.looks.max");
  });

  test("may be expected like any other, and a failure points to the event of its greatest", () => {
    const { expectations } = run({
      ...scenario,
      protocol: queueOf([1, 9, 2]),
      expect: { "queue.depth.max": "< 5", "queue.depth.last": "== 2" },
    });
    expect(expectations.map(({ verdict, atNs }) => [verdict, atNs])).toEqual([
      ["pass", undefined],
      ["fail", ms(20)],
      ["pass", undefined],
    ]); // The invariants come first.
  });

  test("is a misspelt key where the protocol does not declare it", () => {
    expect(() => run({ ...scenario, protocol: queueOf([1]), expect: { "queue.dept.max": "< 5" } })).toThrow(
      /did you mean `queue.depth.max`/,
    );
  });

  test("tells how it went: the greatest of each sixtieth of the run, and how many events where it has no field", () => {
    const { courses } = run({ ...scenario, protocol: queueOf([5, 2, 7]) });
    expect(courses).toEqual({
      "queue.depth": { everyNs: ms(10), unit: "count", values: [null, 5, 2, 7] },
      "queue.looks": { everyNs: ms(10), unit: "count", values: [null, 1, 1, 1] },
    });
  });

  test("keeps fractions", () => {
    const { metrics } = run({ ...scenario, protocol: queueOf([0.25, 0.5, 0.125], { unit: "ratio" }) });
    expect(metrics).toMatchObject({ "queue.depth.p50": 0.25, "queue.depth.max": 0.5 });
  });

  test.each([
    ["a text", "many"],
    ["below 0", -1],
    ["nothing", null],
  ])("is null, with a warning, where the field is %s", (_what, depth) => {
    const { metrics, warnings } = run({ ...scenario, protocol: queueOf([1, depth]) });
    expect(metrics["queue.depth.max"]).toBeNull();
    expect(warnings?.join()).toContain("queue.depth was not measured");
  });

  test("counts by node, and says at how many of them it never happened: of two things at five nodes, one at all and one at two", () => {
    const told = defineProtocol<object, never, "tick">({
      name: "told",
      boot: () => ({}),
      onStart(_state, ctx) {
        ctx.emit("heard", { what: "one" });
        if (ctx.self === "n1" || ctx.self === "n2") for (const _again of [1, 2]) ctx.emit("heard", { what: "other" });
      },
      onMessage: {},
      onTimer: { tick: () => undefined },
      onRequest: {},
      metrics: { news: { event: "heard", perNode: true, everywhere: "what", summary: "Who has heard" } },
    });
    const { metrics } = run({ version: 1, nodes: 5, duration: "10ms", workload: { clients: 0 }, protocol: told });
    expect(metrics).toMatchObject({ "news.count": 9, "news.perNode": 9 / 5, "news.residue": 3 / 5 / 2 });
  });

  test("says how long a node had been down that is taken for dead, and how often nothing ailed it", () => {
    const detector = defineProtocol<object, never, "accuse">({
      name: "detector",
      boot: () => ({}),
      onStart: (_state, ctx) => ctx.self === "n1" && ctx.setTimer("accuse", ms(500)),
      onMessage: {},
      onTimer: { accuse: (_state, ctx) => ["n2", "n3", "n4"].forEach((node) => ctx.emit("dead", { node })) },
      onRequest: {},
      metrics: { detection: { event: "dead", detects: "node", summary: "How long it was down" } },
    });
    const faults = [
      { at: "200ms", crash: "n2" },
      { at: "400ms", slow: { nodes: "n3", by: "1ms" } },
    ];
    const { metrics } = run({
      version: 1,
      nodes: 4,
      duration: "1s",
      workload: { clients: 0 },
      protocol: detector,
      faults,
    });
    expect(metrics).toMatchObject({
      "detection.count": 3,
      "detection.falseAlarms": 1,
      "detection.maxNs": ms(300),
      "detection.p50Ns": ms(300),
    });
  });

  test("may not have the name of one of the world's", () => {
    const protocol = { ...queueOf([1]), metrics: { latency: { event: "looked", field: "depth", summary: "…" } } };
    expect(() => run({ ...scenario, protocol })).toThrow(/metrics/);
  });
});
