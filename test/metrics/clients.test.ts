// @module-tag core
import { expect, test } from "vitest";
import { Metrics } from "../../sim/metrics/index.ts";
import { TraceEvent, type EventKind } from "../../sim/trace/event.ts";

const MS = 1_000_000;

/** Operations of two clients, which are the endpoints 1 and 2 behind one node. */
function fold(...events: readonly [ms: number, kind: EventKind, client: number, operation: number][]): Metrics {
  const metrics = new Metrics({ nodes: 1, fromNs: 0, untilNs: 1 });
  events.forEach(([ms, kind, node, operation], id) =>
    metrics.event(Object.assign(new TraceEvent(), { id, kind, time: ms * MS, node, operation, name: "read" })),
  );
  return metrics;
}

test("a client whose operations time out one after another waits once, though another is served all the time", () => {
  const metrics = fold(
    [0, "invoke", 1, 0],
    [10, "invoke", 2, 1],
    [12, "ok", 2, 1],
    [100, "info", 1, 0],
    [150, "invoke", 1, 2],
    [160, "invoke", 2, 3],
    [170, "ok", 2, 3],
    [250, "info", 1, 2],
    [260, "invoke", 1, 4],
    [300, "ok", 1, 4],
  );
  const values = metrics.values();
  expect(values["unavailable.worstClient"]).toBe(300 * MS);
  expect(values["unavailable.longest"]).toBe((170 - 12) * MS);
  expect(metrics.momentOf("unavailable.worstClient")).toEqual({ event: 0, timeNs: 0 });
});

test("what is pending at the end counts, and where nobody asked nothing is known", () => {
  const metrics = fold([0, "invoke", 1, 0], [5, "ok", 1, 0], [20, "invoke", 1, 1], [90, "end", -1, -1]);
  expect(metrics.values()["unavailable.worstClient"]).toBe(70 * MS);
  expect(fold().values()["unavailable.worstClient"]).toBeNull();
});
