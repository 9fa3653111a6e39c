// @module-tag programs
// @module-tag extended
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { run } from "../runs.ts";
import type { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { programTest } from "../programs.ts";
import { testRules } from "./promtool.ts";
import { RAFT_OUTAGE, recorded, scenarioOf } from "./scenario.ts";

const rules = [
  { record: "job:errors:ratio", expr: "sum(rate(request_errors_total[3s])) / sum(rate(requests_total[3s]))" },
  { alert: "Down", expr: "up == 0", labels: { severity: "page", host: "{{ $labels.node }}" } },
  { alert: "DownForLong", expr: "up == 0", for: "3s" },
  { alert: "DownLately", expr: "up == 0", for: "1500ms", keep_firing_for: "3s" },
  { alert: "Errors", expr: "job:errors:ratio > 0.2", for: "2s" },
  { alert: "Slow", expr: "histogram_quantile(0.99, sum by (le) (rate(request_duration_seconds_bucket[4s]))) > 0.05" },
  { alert: "NoLeader", expr: "sum(is_leader) < 1 or absent(is_leader)" },
  { alert: "Gone", expr: 'absent(commit_index{node="n1"})', for: "1s" },
  { alert: "Restarted", expr: "resets(messages_sent_total[10s]) > 0 unless on (node) up == 0" },
  { alert: "Quiet", expr: "increase(messages_received_total[3s]) < 60 and avg_over_time(commit_index[5s]) > 0" },
  { alert: "Several", expr: 'count(ALERTS{alertname="Down",alertstate="firing"}) > 1' },
  // The value is steady only at times, and each change starts `for` again.
  { alert: "Stuck", expr: "max(commit_index)", for: "1s", labels: { index: "{{ $value }}" } },
  { alert: "Sent", expr: "sum(messages_sent_total) * 10", labels: { sent: "{{ $value | humanize }}" } },
];
const ruleFile = { groups: [{ name: "all", rules }] };

programTest(["promtool"], "a run's series fire the same alerts at the same times in promtool", () => {
  const { result, series } = recorded(
    scenarioOf(`${RAFT_OUTAGE}alerts: rules.yml\nmonitoring: { before: empty }`, { "rules.yml": stringify(ruleFile) }),
  );
  const { fired, rules: names } = result.alerts!;
  expect(new Set(fired.map(({ name }) => name))).toEqual(new Set(names));
  const seconds = Array.from({ length: 21 }, (_, second) => second);
  const input = [...series].map(([key, values]) => ({
    series: key,
    values: seconds.map((at) => values[at] ?? (values[at - 1] === undefined ? "_" : "stale")).join(" "),
  }));
  const expected = (shiftNs: number) =>
    names.flatMap((alertname) =>
      seconds.map((second) => ({
        alertname,
        eval_time: `${second}s`,
        exp_alerts: fired
          .filter(({ name, firedNs }) => name === alertname && firedNs + shiftNs <= second * 1e9)
          .filter(({ resolvedNs }) => second * 1e9 < (resolvedNs ?? Infinity))
          .map(({ labels }) => ({ exp_labels: labels })),
      })),
    );
  const same = testRules({ input_series: input, alert_rule_test: expected(0) }, ruleFile);
  expect(same).toEqual({ status: 0, output: expect.stringContaining("SUCCESS") });
  expect(testRules({ input_series: input, alert_rule_test: expected(1e9) }, ruleFile).status).toBe(1);
});

describe("grading", () => {
  const graded = (more: string) => run(scenarioOf(`${RAFT_OUTAGE}${more}`)).result;

  test("alerts do not change the digest, and a run without them has no grades", () => {
    const plain = graded("");
    expect(graded("alerts: { name: Down, expr: up == 0 }").digest).toBe(plain.digest);
    expect([plain.alerts, plain.metrics["alerts.missed"]]).toEqual([undefined, null]);
  });

  test("an alert whose label may change in an unsupported way is not graded", () => {
    const rule = { alert: "Down", expr: "up == 0", for: "1s", labels: { at: '{{ printf "%.1f" $value }}' } };
    const files = { "rules.yml": stringify({ groups: [{ name: "all", rules: [rule] }] }) };
    const { result } = run(scenarioOf(`${RAFT_OUTAGE}alerts: rules.yml\nexpect: { alerts.missed: "== 0" }`, files));

    expect(result.verdict).toBe("unknown");
    expect(JSON.stringify(result)).toContain("its label `at` has the unsupported template");
  });

  test("each fault is detected at the first scrape after it, plus `for`", () => {
    const { alerts, metrics } = graded("alerts: { name: Down, expr: up == 0, for: 1s }");
    expect(alerts!.fired.map(({ labels, firedNs, resolvedNs }) => [labels["node"], firedNs, resolvedNs])).toEqual([
      ["n1", 5e9, 10e9],
      ["n2", 7e9, 9e9],
    ]);
    expect(alerts!.faults.map(({ detection }) => detection?.afterNs)).toEqual([1.5e9, 1.5e9]);
    expect(metrics).toMatchObject({ "alerts.outages": 1, "alerts.missed": 0, "alerts.falseAlarms": 0 });
  });

  test("an outage is missed if its alert stays pending, or if the only alert always fires", () => {
    const alerts = "alerts: [{ name: Down, expr: up == 0, for: 8s }, { name: Watchdog, expr: vector(1) }]";
    const result = graded(`${alerts}\nexpect: { alerts.missed: "== 0" }\nguarantees: off`);
    const [outage] = result.alerts!.outages;
    expect(outage).toMatchObject({ detection: null, pending: "Down" });
    expect(Math.abs(outage!.fromNs - 5.5e9)).toBeLessThan(0.3e9);
    expect(result.expectations.at(-1)).toMatchObject({ verdict: "fail", atNs: outage!.fromNs });
    expect(result.metrics).toMatchObject({ "alerts.undetectedFaults": 2, "alerts.falseAlarms": 1 });
  });

  test("a threshold that normal traffic exceeds catches nothing", () => {
    const { metrics } = graded('alerts: { name: Busy, expr: "sum(rate(requests_total[9s])) > 0" }');
    expect(metrics).toMatchObject({ "alerts.fired": 1, "alerts.falseAlarms": 1, "alerts.missed": 1 });
  });

  test("a group's query_offset delays its alerts, and its limit clears them", () => {
    const group = (key: string) =>
      graded(`alerts: { groups: [{ name: g, ${key}, rules: [{ alert: A, expr: up == 0 }] }] }`);
    const seconds = ({ alerts }: ReturnType<typeof graded>) =>
      alerts!.fired.map(({ firedNs, resolvedNs }) => [firedNs / 1e9, resolvedNs! / 1e9]);
    // n1 is down at the scrapes from 4 to 9 s, and n2 from 6 to 8 s.
    expect(seconds(group("query_offset: 2s"))).toEqual([
      [6, 12],
      [8, 11],
    ]);
    const limited = group("limit: 1");
    expect(seconds(limited)).toEqual([
      [4, 6],
      [9, 10],
    ]);
    expect(limited.warnings).toEqual([expect.stringContaining("its 2 series exceed the group's limit of 1")]);
  });

  test("a slow scrape misses a short crash, and an alert for a harmless one is a false alarm", () => {
    const text =
      "protocol: raft\nfaults: [{ at: 2.5s, for: 2s, crash: follower }]\nalerts: { name: Down, expr: up == 0 }\n";
    expect(run(scenarioOf(text)).result.metrics).toMatchObject({ "alerts.outages": 0, "alerts.falseAlarms": 1 });
    expect(run(scenarioOf(`${text}monitoring: { scrapeInterval: 5s }`)).result.metrics["alerts.fired"]).toBe(0);
  });

  test("the budget spent is the bad operations over those that the window allows at the run's rate", () => {
    const { metrics, slo } = graded("slo: { objective: 99%, window: 1h }");
    const bad = metrics["operations.fail"]! + metrics["operations.info"]!;
    const allowed = (metrics["operations.invoked"]! / (slo!.measuredNs / 1e9)) * 3600 * 0.01;
    expect(bad).toBeGreaterThan(0);
    expect(metrics["slo.budgetSpent"]).toBeCloseTo(bad / allowed, 12);
  });

  test("rules that cannot work give warnings", () => {
    const { warnings } = graded(`alerts:
      - { name: Typo, expr: request_error_total > 0 }
      - { name: Late, expr: up == 0, for: 1h30m }
      - { name: Narrow, expr: "rate(requests_total[500ms]) > 0" }
      - { name: Ambiguous, expr: up + on () up }
      - { name: Blind, expr: 'up{job="etcd"} == 0' }`);
    expect(warnings).toEqual([
      expect.stringContaining("request_error_total, did you mean `request_errors_total`?"),
      expect.stringContaining("`for` of Late is longer than the run"),
      expect.stringContaining("a range in Narrow is shorter than the scrape interval"),
      expect.stringContaining("the rule Ambiguous failed"),
      expect.stringContaining("no series of up has the labels that the rule Blind selects"),
    ]);
  });
});

describe("rule files", () => {
  const FILE =
    "groups:\n  - name: g\n    interval: 2s\n    rules:\n      - alert: A\n        expr: |\n          up == 0 # down\n            or day(up)\n";
  const VALID = FILE.replace("day(up)", "absent(up)");

  function errorsIn(text: string, file = FILE): string[] {
    try {
      scenarioOf(`protocol: raft\n${text}`, { "r.yml": file });
      return [];
    } catch (error) {
      return (error as InputError).diagnostics.map((one) => `${one.file}:${one.line}:${one.column} ${one.message}`);
    }
  }

  test.each([
    ["alerts: r.yml", "r.yml:8:16 unknown function `day`"],
    ["alerts: [x.yml]", "test.yaml:3:10 the rule file `x.yml` was not found next to the scenario"],
    ['alerts: { name: A, expr: "up{a=\\"b\\"} > day()" }', "test.yaml:3:41 unknown function `day`"],
    ["alerts: { name: A }", "test.yaml:3:9 the key `expr` is missing"],
    ["alerts: { record: a-b, expr: up }", "test.yaml:3:19 `a-b` is not a valid metric name"],
    ["alerts: { record: a, expr: up, for: 1s }", "test.yaml:3:32 a recording rule cannot have `for`"],
    ["slo: { objective: 100% }", "test.yaml:3:19 an objective of 100% leaves no error budget"],
    [
      "monitoring: { scrapeInterval: 1500us }",
      "test.yaml:3:31 the scrape interval must be a whole number of milliseconds",
    ],
  ])("%s is an input error", (text, error) => expect(errorsIn(text)).toEqual([error]));

  test("CRLF does not move an error, and another kind of file is named as such", () => {
    expect(errorsIn("alerts: r.yml", FILE.replaceAll("\n", "\r\n"))).toEqual(errorsIn("alerts: r.yml"));
    expect(errorsIn("alerts: r.yml", "global: {}")).toEqual([
      "r.yml:1:1 this is not a Prometheus rule file: it has no `groups`",
    ]);
  });

  const MANIFESTS = `# Source: chart/rules.yaml
---
kind: Service
---
kind: PrometheusRule
spec:
  groups:
    - name: first
      rules:
        - &base { alert: A, expr: up == 0, for: 2s, labels: { severity: page } }
        - { <<: *base, alert: B }
    - name: unused
      rules:
---
groups: [{ name: second, rules: [{ alert: C, expr: up == 0, labels: { <<: [{ a: b }, { a: c }] } }] }]
---
`;

  test.each(["alerts: r.yml", "alerts: [r.yml]"])("%s reads several documents, merge keys and empty groups", (text) => {
    const { source, monitoring } = scenarioOf(`protocol: raft\n${text}`, { "r.yml": MANIFESTS });
    expect(monitoring!.rules).toMatchObject([
      { name: "A", forMs: 2000, labels: { severity: "page" } },
      { name: "B", forMs: 2000, labels: { severity: "page" } },
      { name: "C", forMs: 0, labels: { a: "b" } },
    ]);
    expect(JSON.stringify(scenarioOf(source.replace(/^version: \d\n/m, "")).monitoring)).toBe(
      JSON.stringify(monitoring),
    );
    expect(errorsIn(text, MANIFESTS.replace("alert: C, expr: up == 0", "alert: C, expr: day()"))).toEqual([
      "r.yml:15:52 unknown function `day`",
    ]);
  });

  test.each([
    ["a rule file", VALID],
    ["a PrometheusRule", `kind: PrometheusRule\nspec:\n${VALID.replace(/^(?=.)/gm, "  ")}`],
  ])("%s becomes part of the scenario's text, and its group interval applies", (_, file) => {
    const { source } = scenarioOf(`${RAFT_OUTAGE}alerts: [r.yml]`, { "r.yml": file });
    const { fired } = run(scenarioOf(source.replace(/^version: \d\n/m, ""))).result.alerts!;
    expect(fired.map(({ firedNs, resolvedNs }) => [firedNs, resolvedNs])).toEqual([
      [4e9, 10e9],
      [6e9, 10e9],
    ]);
  });
});
