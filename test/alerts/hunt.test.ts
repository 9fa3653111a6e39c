import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../protocols/index.ts";
import { failuresOf } from "../../sim/campaign/hunt/failures.ts";
import { putUnderRandomFaults } from "../../sim/campaign/hunt/storm.ts";
import type { CampaignPlan } from "../../sim/campaign/jobs/job.ts";
import { attempter, shrink } from "../../sim/campaign/shrink/shrink.ts";
import { run } from "../runs.ts";
import { ScenarioDocument } from "../../sim/scenario/reading/document.ts";
import { parseDuration } from "../../sim/scenario/values/quantities.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { scenarioOf } from "./scenario.ts";
import { slow } from "../cases.ts";

const WATCHED = `protocol: raft
duration: 30s
workload: { clients: 2, rate: 10/s, timeout: 300ms, from: 0s }
alerts: { name: Down, expr: up == 0, for: 1s }
`;

test("a hunt keeps limits on the alerts, and drops what the scenario expects of its own faults", () => {
  const scenario = scenarioOf(
    `${WATCHED}expect: { alerts.missed: "== 0", alerts.fired: "== 1", availability: "> 99%" }`,
  );
  const document = new ScenarioDocument(scenario.source, "test.yaml");
  expect(putUnderRandomFaults(document, scenario).map(({ name }) => name)).toEqual(["alerts.fired", "availability"]);
  expect(parse(document.text).expect).toEqual({ "alerts.missed": "== 0" });
});

test("a missed outage shrinks to one fault, with the same traffic and enough time for the alert", slow, async () => {
  const scenario = scenarioOf(`${WATCHED}expect: { alerts.missed: "== 0" }
faults:
  - { at: 1s, for: 3s, crash: n1 }
  - { at: 8s, for: 900ms, isolate: all }
  - { at: 8.5s, for: 900ms, isolate: all }
  - { at: 9s, for: 900ms, isolate: all }
  - { at: 20s, for: 3s, crash: all }`);
  const [target] = failuresOf(run(scenario).result, scenario.protocol);
  expect(target!.message).toMatch(/At 8\.\d+s, an outage of .*no alert fired/);
  const attempt = attempter({ mostEvents: 1e6 } as CampaignPlan, { protocols });
  const { text } = await shrink(scenario.source, { attempt, protocols, target: target!, mostAttempts: 100 });
  const shrunk = parse(text);
  expect(shrunk.faults).toHaveLength(1);
  expect(shrunk.workload).toEqual(parse(WATCHED).workload);
  const { alerts, virtualTimeNs } = run(scenarioOf(text.replace(/^version: \d\n/m, ""))).result;
  expect(alerts!.outages.map(({ detection }) => detection)).toEqual([null]);
  expect(virtualTimeNs - alerts!.outages[0]!.untilNs).toBeGreaterThan(3e9);
  expect(virtualTimeNs).toBeLessThan(20e9);
});

test("a hunt for missed outages generates faults from minOutage up to the longest `for`", () => {
  const scenario = scenarioOf(`protocol: raft
duration: 30m
monitoring: { minOutage: 1m, scrapeInterval: 15s }
alerts: { name: Down, expr: up == 0, for: 10m }
expect: { alerts.missed: "== 0" }`);
  const document = new ScenarioDocument(scenario.source, "test.yaml");
  putUnderRandomFaults(document, scenario);
  const minutes = Array.from({ length: 20 }, (_, seed) => {
    const { random } = scenarioOf(document.text.replace(/^version: \d\n/m, `seed: ${seed}\n`));
    const single = (random!.schedule as { at?: string; for: string }[]).filter(({ at }) => at !== undefined);
    return single.map((fault) => parseDuration(fault.for) / 60e9);
  }).flat();
  expect([Math.min(...minutes) > 1, minutes.some((length) => length < 2), Math.max(...minutes) > 10.5]).toEqual([
    true,
    true,
    true,
  ]);
});

test("a hunt counts the outages that it graded, and is unknown without any", slow, async () => {
  const hunt = async (minOutage: string) => {
    const cwd = emptyFolder();
    const rule = 'alerts: { name: Errors, expr: "sum(increase(request_errors_total[2s])) > 0" }';
    const text = `version: 1\nprotocol: lww-register\nnodes: 1\nworkload: { clients: 1, rate: 10/s, timeout: 200ms }
duration: 15s\n${rule}\nmonitoring: { minOutage: ${minOutage} }\nexpect: { alerts.missed: "== 0" }\n`;
    writeFileSync(join(cwd, "s.yaml"), text);
    return JSON.parse(
      (await splitbrain(["hunt", "s.yaml", "--runs", "6", "--workers", "1", "--json"], { cwd })).stdout,
    );
  };
  const [some, none] = [await hunt("2s"), await hunt("1m")];
  expect([some.verdict, some.outages.caught > 0]).toEqual(["pass", true]);
  expect([none.verdict, none.outages]).toEqual(["unknown", { caught: 0, missed: 0, unknown: 0 }]);
});
