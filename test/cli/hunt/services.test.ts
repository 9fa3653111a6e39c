// @module-tag programs
/** How a hunt of services spends its time: lean runs, the first boot, and a failure that is written at once. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { RunProgress } from "../../../sim/campaign/jobs/executor.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { HuntProgress } from "../../../sim/app/hunt/progress.ts";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import type { Terminal } from "../../../sim/cli/output/terminal.ts";
import { SERVICES } from "../../../sim/scenario/services/config.ts";
import { folders } from "../../guests/async/support.ts";
import { programTest } from "../../guests/programs/support.ts";
import { project } from "../../services/host/support.ts";
import { outcomeOf, printed, splitbrain, start } from "../cli.ts";

const folderWith = folders();

const store = folderWith({
  "store.py": `import http.server as h
data = {}
class Handler(h.BaseHTTPRequestHandler):
    def do_GET(self):
        _, key, value = self.path.split("/")
        if value: data[key] = value
        self.send_response(200); self.end_headers(); self.wfile.write(data.get(key, "null").encode())
h.HTTPServer(("0.0.0.0", 80), Handler).serve_forever()`,
  "test.mjs": `const get = async (path, signal) => (await fetch("http://kv/" + path, { signal })).json();
    export const operations = {
      read: ({ key, signal }) => get(key + "/", signal),
      write: ({ key, value, signal }) => get(key + "/" + value, signal),
    };`,
});

programTest("a lean run has the verdict, the digest and the coverage of a full one", () => {
  const protocols = { [SERVICES]: project(store).protocol };
  const [stages, services] = [new Set<boolean>(), { kv: { command: ["/usr/bin/python3", "store.py"] } }];
  const verdicts = [{ pause: "kv" }, { kill: "kv" }].map((fault) => {
    const workload = { rate: "20/s", keys: { count: 4 }, until: "2s" };
    const faults = [{ at: "1s", for: "100ms", ...fault }];
    const scenario = { version: 1, services, test: "./test.mjs", duration: "3s", workload, faults };
    const text = JSON.stringify({ ...scenario, expect: { linearizable: true } });
    const means = { protocols, onProgress: ({ hasStarted }: RunProgress) => void stages.add(hasStarted) };
    const [lean, full] = [true, false].map((isLean) =>
      runJob({ text, file: "s.yaml", overrides: [], mostEvents: 1e6 }, { index: 0, seed: 2, lean: isLean }, means),
    );
    expect(lean).toEqual(full);
    return lean?.kind;
  });
  // The store keeps its data in memory.
  expect(verdicts).toEqual(["pass", "fail"]);
  expect(stages).toContain(true);
});

test("until the first run ends, the progress line says how far it is", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const workers: { progress?: RunProgress } = {};
  let line = "";
  const terminal = { progress: (text: string) => void (line = text.trim()) } as Terminal;
  const progress = new HuntProgress({ runs: 10, timeMs: 60_000, elapsedMs: 0 }, [], terminal, workers);
  vi.advanceTimersByTime(1_000);
  expect(line).toBe("first run: starting the services, 0.0s of virtual time after 1s, 59s left");
  workers.progress = { virtualNs: 4.2e9, hasStarted: true };
  vi.advanceTimersByTime(9_000);
  expect(line).toBe("first run: running the test, 4.2s of virtual time after 10s, 50s left");
  progress.clear();
});

function scenarioIn(command: string, check: string): string {
  const scenario = { version: 1, services: { api: { command } }, test: "./test.mjs", duration: "8s" };
  return folderWith({ "s.yaml": JSON.stringify(scenario), "test.mjs": `export const check = () => ${check};` });
}

programTest("a hunt stops after two runs in which a service never started, and names the cause", async () => {
  const cwd = scenarioIn("echo DATABASE_URL is not set; exit 3", "true");
  const { code, stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "50", "--keep-going"], { cwd });
  const report = stdout.replace(/\s+/g, " ");
  expect(report).toContain("UNKNOWN: the services did not start in any of the first 2 runs");
  expect(report).toMatch(/api never stayed up for a second: .*DATABASE_URL is not set/);
  expect([code === 0, report]).toEqual([false, expect.stringContaining("ended=startup")]);
});

programTest("a failure is written before it is shrunk, and Ctrl-C leaves a file that reproduces it", async () => {
  const cwd = scenarioIn("sleep 99", "false");
  const hunt = start(["hunt", "s.yaml", "--workers", "1", "--json"], { cwd });
  const ended = outcomeOf(hunt);
  await printed(hunt, "stderr", /^found: check\nsaved it in \.splitbrain;.*\n/m);
  const path = ".splitbrain/s-seed1.failure.yaml";
  hunt.kill("SIGINT");
  expect(readFileSync(join(cwd, path), "utf8")).toContain("sleep 99");
  const { code, stdout } = await ended;
  const [failure] = (JSON.parse(stdout) as HuntResult).failures;
  expect([code, failure]).toMatchObject([130, { scenario: path, shrinkingStopped: "interrupted", unconfirmed: true }]);
  expect([failure?.trace, existsSync(join(cwd, path.replace(/yaml$/, "trace")))]).toEqual(["", false]);
  expect((await splitbrain(["run", path, "--no-trace"], { cwd })).code).toBe(1);
});
