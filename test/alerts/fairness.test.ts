import { expect, test } from "vitest";
import { run } from "../runs.ts";
import { scenarioOf } from "./scenario.ts";

const ISOLATION = "{ at: 8s, for: 5s, isolate: all }";

function graded(alerts: string, faults = ISOLATION, monitoring = "") {
  const { result } = run(
    scenarioOf(`protocol: raft
duration: 25s
workload: { clients: 2, rate: 8/s, timeout: 500ms, from: 0s }
monitoring: { minOutage: 3s, ${monitoring} }
expect: { alerts.missed: "== 0" }
faults: [${faults}]
alerts: ${alerts}`),
  );
  return { ...result.alerts!, warnings: result.warnings, verdict: result.verdict };
}

test("an alert that fires without the fault gets no credit, even if it starts during the outage", () => {
  const { outages, fired, verdict } = graded('{ name: Cron, expr: "vector(time()) > 9 < 12" }');
  expect([verdict, outages, fired]).toMatchObject([
    "fail",
    [{ detection: null, unrelated: "Cron" }],
    [{ isFalseAlarm: true, firesWithoutFaults: true }],
  ]);
});

test("an alert for an earlier, harmless fault gets no credit", () => {
  const { outages } = graded("{ name: Down, expr: up == 0 }", `{ at: 2s, for: 20s, crash: follower }, ${ISOLATION}`);
  expect(outages).toMatchObject([{ detection: null, unrelated: "Down" }]);
});

test("an alert that reads old data is credited when that data arrives", () => {
  const { outages } = graded(
    "[{ record: late, expr: up offset 4s }, { name: Down, expr: late offset 6s == 0 }]",
    "{ at: 8s, for: 4s, crash: all }",
  );
  expect(outages[0]!.detection!.afterNs / 1e9).toBeCloseTo(10, 0);
});

test("a rule that cannot fire is named with what it lacks, through recording rules and operators", () => {
  const { blind, canFire, outages, verdict, fired } = graded(`
  - { record: derived, expr: "sum(rate(gone_total[5s])) or vector(0)" }
  - { name: Derived, expr: derived < 1 }
  - { name: Absent, expr: absent(missing) }
  - { name: Both, expr: up == 0 and missing }
  - { name: Either, expr: up == 0 or missing }
  - { name: Unless, expr: up == 0 unless missing }`);
  expect(blind).toEqual([
    { name: "Derived", lacks: ["gone_total"] },
    { name: "Absent", lacks: ["missing"] },
    { name: "Both", lacks: ["missing"] },
  ]);
  expect([canFire, fired, verdict]).toEqual([2, [], "unknown"]);
  expect(outages).toMatchObject([{ unknown: { reason: "cannot fire", rules: ["Derived", "Absent", "Both"] } }]);
});

test.each([
  ["its `for` is longer than the outage", "{ name: A, expr: missing > 0, for: 1m }", ""],
  [
    "it watches storage, and no disk had a fault",
    "{ name: A, expr: etcd_mvcc_db_total_size_in_bytes > 1 }",
    "exporter: etcd",
  ],
  ["it is ignored", "{ name: A, expr: missing > 0 }", "ignore: A"],
])("an outage is missed despite a rule that cannot fire if %s", (_, alerts, monitoring) => {
  expect(graded(alerts, ISOLATION, monitoring).verdict).toBe("fail");
});

test("the verdict is unknown without an outage, or while an alert is still pending", () => {
  const alerts = "{ name: Down, expr: up == 0, for: 20s }";
  expect(graded(alerts, "{ at: 8s, for: 1s, crash: follower }")).toMatchObject({ verdict: "unknown", outages: [] });
  expect(graded(alerts, "{ at: 15s, crash: all }").outages).toMatchObject([{ unknown: { reason: "still pending" } }]);
});

test("an unsupported rule in a file is skipped by name, and so are the alerts that read it", () => {
  const rules =
    "[{ record: pinned, expr: up @ 100 }, { alert: Reads, expr: pinned == 0 }, { alert: Sine, expr: sin(up) }, { alert: Down, expr: up == 0 }]";
  const { blind, warnings, verdict } = graded(
    `{ groups: [{ name: g, rules: ${rules} }] }`,
    "{ at: 8s, for: 5s, crash: all }",
  );
  expect([verdict, blind!.map(({ name }) => name)]).toEqual(["pass", ["Reads", "Sine"]]);
  expect(warnings).toContain("skipped the rule pinned: the @ modifier is not supported");
});

test("a function that only Prometheus 2 has is skipped, and does not refuse its file", () => {
  const rules = '[{ alert: Trend, expr: "holt_winters(up[1m], 0.5, 0.5) < 1" }, { alert: Down, expr: up == 0 }]';
  const { warnings = [], monitoring } = scenarioOf(
    `protocol: raft\nalerts: { groups: [{ name: g, rules: ${rules} }] }`,
  );
  expect(monitoring!.rules!.map(({ name }) => name)).toEqual(["Down"]);
  expect(warnings).toContain("skipped the rule Trend: the function `holt_winters` is not supported");
});

test("`node` follows `instance` in without and in matching, and a bucket's bound has two spellings", () => {
  const { fired } = graded(
    `
  - { name: Without, expr: "count without (instance) (up) == 3" }
  - { name: Matched, expr: "count(sum by (instance, job) (up) * up) == 3" }
  - { name: By, expr: 'sum by (node) (up{node="n2"})', labels: { host: "{{ $labels.node }}" } }
  - { name: Bounds, expr: 'sum(request_duration_seconds_bucket{le="1.0"}) == sum(request_duration_seconds_bucket{le="1"})' }`,
    "",
  );
  expect(fired.map(({ name, labels }) => [name, labels])).toEqual([
    ["Without", { job: "node" }],
    ["Matched", {}],
    ["By", { node: "n2", host: "n2" }],
    ["Bounds", {}],
  ]);
});

test.each([
  ["changes(process_start_time_seconds[10s]) > 0", "crash: all"],
  ["resets(messages_sent_total[10s]) > 0", "crash: all"],
  ["up == 1 and up offset 2s == 0", "pause: all"],
  ["increase(leader_changes_total[3s]) > 0", "isolate: all"],
])("`%s` fires only when `%s` ends, and gets no credit", (expr, fault) => {
  const { outages, verdict } = graded(`{ name: Back, expr: "${expr}" }`, `{ at: 8s, for: 8s, ${fault} }`);
  expect([verdict, outages]).toMatchObject(["fail", [{ detection: null, onRecovery: "Back" }]]);
});
