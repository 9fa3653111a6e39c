import { expect, test } from "vitest";
import { run } from "../runs.ts";
import { read } from "../house/source.ts";
import { NO_RULE_FILES, ruleFiles } from "./public-rules.ts";
import { scenarioOf } from "./scenario.ts";

const SYSTEMS = [
  [/\betcd_/, "raft\noptions: { checkQuorum: true }\nmonitoring: { exporter: etcd }"],
  [/\bkafka_/, "kafka\nmonitoring: { exporter: kafka }"],
  [/\bpg_/, "primary-backup\nmonitoring: { exporter: postgres }"],
  [/\bredis_/, "primary-backup\nmonitoring: { exporter: redis }"],
  [/^/, "raft"],
] as const;

test("each public rule file loads, and each of its alerts can fire or is named with the reason", ({ skip }) => {
  if (Object.keys(ruleFiles).length === 0) skip(NO_RULE_FILES);
  const rows = Object.entries(ruleFiles).map(([file, text]) => {
    const [, system] = SYSTEMS.find(([names]) => names.test(text))!;
    const scenario = scenarioOf(
      `protocol: ${system}\nduration: 12s\nworkload: { rate: 5/s }\nalerts: ${file}`,
      ruleFiles,
    );
    const { alerts, warnings = [] } = run(scenario).result;
    const { canFire = 0, blind = [], fired } = alerts!;
    const written = text.match(/^[\s-]*"?alert"?:/gm)?.length ?? 0;
    expect(canFire + blind.length, file).toBe(written);
    expect(blind.filter(({ lacks, unsupported }) => lacks.length === 0 && unsupported === undefined)).toEqual([]);
    expect(warnings.filter((warning) => /^the rule .* failed/.test(warning))).toEqual([]);
    const healthy = [...new Set(fired.map(({ name }) => name))].join(", ") || "none";
    return `${file}: ${canFire} of ${written} can fire; firing without a fault: ${healthy}`;
  });
  console.log(rows.join("\n"));
});

test("with the guide's recording rules, Sloth's page fires once errors pass 1.44% of an hour", ({ skip }) => {
  const file = Object.keys(ruleFiles).find((name) => ruleFiles[name]!.includes("sloth_service: myservice"));
  if (file === undefined) return skip(NO_RULE_FILES);
  const [alerts] = /^alerts:\n(?: {2}- .*\n)+? {2}- slo-rules\.yml\n/m.exec(
    read("scenarios/manual/experiments/alerts.md"),
  )!;
  const missed = (length: string) => {
    const text = `protocol: lww-register\nnodes: 1\nduration: 4m\nworkload: { clients: 1, rate: 2/s, timeout: 200ms }
monitoring: { scrapeInterval: 15s }\nfaults: [{ at: 1m, for: ${length}, crash: all }]\n${alerts}`;
    const { alerts: grades, metrics } = run(scenarioOf(text, { "slo-rules.yml": ruleFiles[file]! })).result;
    expect([grades!.canFire, grades!.outages.length]).toEqual([2, 1]);
    return metrics["alerts.missed"];
  };
  // 1.44% of an hour is 52 s.
  expect([missed("30s"), missed("90s")]).toEqual([1, 0]);
});
