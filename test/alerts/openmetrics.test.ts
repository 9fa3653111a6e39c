// @module-tag programs
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { openMetrics, type OpenMetricsOptions } from "../../sim/export/openmetrics.ts";
import { programTest } from "../programs.ts";
import { RAFT_OUTAGE, recorded, scenarioOf } from "./scenario.ts";

const ODD_NAME = 'a "quoted" \\ name} 1\n# EOF';
const scenario = scenarioOf(
  `${RAFT_OUTAGE.replace("crash: n1", () => `crash: n1, name: ${JSON.stringify(ODD_NAME)}`)}alerts: { name: Down, expr: up == 0 }`,
);
const { trace, result } = recorded(scenario);
const START_S = 1_700_000_000;

function exported(options: Partial<OpenMetricsOptions> = {}) {
  const chunks = openMetrics(trace, { startMs: START_S * 1000, scenario, ...options });
  let text = "";
  for (let next = chunks.next(); ; next = chunks.next()) {
    if (next.done) return { text, ...next.value };
    text += next.value;
  }
}

test("each family appears once, and a small memory limit gives the same text", () => {
  const { text, samples } = exported();
  const families = text.match(/^# TYPE \w+/gm)!;
  expect(new Set(families).size).toBe(families.length);
  expect(text.split("\n").filter((line) => /^\w/.test(line))).toHaveLength(samples);
  expect(text.endsWith("\n# EOF\n")).toBe(true);
  expect(exported({ mostSamples: 500 }).text).toBe(text);
});

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

programTest(
  ["promtool", "prometheus"],
  "Prometheus backfills every sample, and answers queries about the run",
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "splitbrain-prometheus-"));
    const { text, samples, series } = exported({ intervalNs: 250e6 });
    writeFileSync(join(folder, "run.om"), text);
    writeFileSync(join(folder, "p.yml"), "global: {}\n");
    const blocks = execFileSync("promtool", ["tsdb", "create-blocks-from", "openmetrics", "run.om", "data"], {
      cwd: folder,
      encoding: "utf8",
    });
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [
      "--config.file=p.yml",
      "--storage.tsdb.path=data",
      "--storage.tsdb.retention.time=100y",
      `--web.listen-address=${address}`,
    ];
    const server = spawn("prometheus", flags, { cwd: folder, stdio: "ignore" });
    const exited = once(server, "exit");
    const ask = async (
      query: string,
      second: number,
    ): Promise<{ metric: Record<string, string>; value: [number, string] }[]> => {
      const response = await fetch(
        `http://${address}/api/v1/query?${new URLSearchParams({ query, time: String(START_S + second) })}`,
      );
      return ((await response.json()) as any).data.result;
    };
    const value = async (query: string, second: number): Promise<number> =>
      Number((await ask(query, second))[0]?.value[1]);
    try {
      // The last columns are samples, chunks, series and size.
      const [stored, , storedSeries] = blocks.trim().split("\n")[1]!.split(/\s+/).slice(-4).map(Number);
      expect([stored, storedSeries]).toEqual([samples, series]);
      await vi.waitFor(() => ask("up", 0), { timeout: 120_000, interval: 200 });
      expect(await value("sum(count_over_time(up[1m]))", 20)).toBe(3 * 81);
      expect(await value("sum(requests_total)", 20)).toBe(result.metrics["operations.invoked"]);
      expect([await value("sum(up)", 3), await value("sum(up)", 7)]).toEqual([3, 1]);
      expect([await value("splitbrain_alert_firing", 3), await value("splitbrain_alert_firing", 4)]).toEqual([0, 1]);
      expect((await ask("splitbrain_fault_active == 1", 4)).map(({ metric }) => metric["fault"])).toEqual([ODD_NAME]);
    } finally {
      server.kill();
      await exited;
      rmSync(folder, { recursive: true, force: true });
    }
  },
);

test("a start time is on the samples' clock", () => {
  const startTimes = exported().text.matchAll(/^process_start_time_seconds\{.*node="n1".*\} (\S+) /gm);
  expect(new Set([...startTimes].map(([, value]) => Number(value)))).toEqual(new Set([START_S, START_S + 9.5]));
});
