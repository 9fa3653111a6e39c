import { protocols } from "../../protocols/index.ts";
import { run } from "../runs.ts";
import { seriesSourceOf } from "../../sim/observe/monitoring/monitor.ts";
import { seriesKey } from "../../sim/metrics/series/labels.ts";
import { Scraper } from "../../sim/metrics/series/scraper.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { readTrace } from "../../sim/trace/decode.ts";

export function scenarioOf(text: string, files: Record<string, string> = {}): Scenario {
  return parseScenario(`version: 2\n${text}`, {
    file: "test.yaml",
    protocols: (name) => protocols[name],
    protocolNames: Object.keys(protocols),
    files: (name) => files[name],
  });
}

/** A scraper that keeps each series as an array with one place for each second. */
export function recorder(scenario: Scenario) {
  const series = new Map<string, (number | undefined)[]>();
  const sink = new Scraper(seriesSourceOf(scenario), 1e9, (timeNs, instruments) => {
    for (const instrument of instruments)
      instrument.series.map(seriesKey).forEach((key, at) => {
        if (!series.has(key)) series.set(key, []);
        series.get(key)![timeNs / 1e9] = instrument.values[at];
      });
  });
  return { series, sink };
}

export function recorded(scenario: Scenario) {
  const chunks: Uint8Array[] = [];
  const { series, sink } = recorder(scenario);
  const { result, history } = run(scenario, { sinks: [sink], write: (bytes) => chunks.push(bytes.slice()) });
  return { result, history, series, trace: readTrace(Buffer.concat(chunks)) };
}

/** n1 is down from 3.5 s to 9.5 s. Without n2 as well, from 5.5 s to 8.5 s, there is no majority. */
export const RAFT_OUTAGE = `protocol: raft
duration: 20s
workload: { clients: 2, rate: 20/s, timeout: 500ms, until: 18s }
faults:
  - { at: 3.5s, for: 6s, crash: n1 }
  - { at: 5.5s, for: 3s, pause: n2 }
`;
