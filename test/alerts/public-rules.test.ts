import { expect, test } from "vitest";
import { run } from "../../sim/run/run.ts";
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
