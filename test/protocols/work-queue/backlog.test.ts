/** Final readers drain the queue, so they must not be added where they would only hide a backlog. */
import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";

const script = ["1s", "2s", "3s", "4s"].map((at) => ({ at, client: "c1", enqueue: "k1" }));
const queue = { protocol: "work-queue", nodes: 2, duration: "20s", workload: { clients: 2, script } };

test("a job that waits for dead workers breaks a limit on overdue jobs", () => {
  // Each job takes 500 ms, so only the last is unfinished at the crash.
  const { verdict, metrics } = run({
    ...queue,
    options: { workers: 1, work: "500ms" },
    faults: [{ at: "4100ms", crash: ["c1", "c2"] }],
    expect: { "work.jobs.overdue": "== 0" },
  });

  expect([verdict, metrics["work.jobs.completed"], metrics["work.jobs.overdue"]]).toEqual(["fail", 3, 1]);
});

test("a queue without workers guarantees delivery, which is checked beside a limit", () => {
  const { expectations } = run({ ...queue, expect: { "latency.max": "< 1s" } });

  expect(expectations.find(({ name }) => name === "delivered")?.verdict).toBe("pass");
});
