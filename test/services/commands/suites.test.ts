// @module-tag programs
// @module-tag extended
/** What an existing suite needs: its ports, its date, its own pace, and no false alarm. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { parse } from "yaml";
import { splitbrain } from "../../cli/cli.ts";
import { programTest } from "../../guests/programs/support.ts";
import { simulator } from "../servers/support.ts";
import { bash, script, simulate, store, storeProject } from "./support.ts";

const published = { store: { ...store.store, ports: "5005:7000" } };

programTest("a published port answers on the test's localhost, and no other does", () => {
  const check = bash(`exec 3<>/dev/tcp/localhost/5005; echo put a 1 >&3; read -r a <&3; echo $a
    (: </dev/tcp/localhost/7000) 2>/dev/null || echo refused`);
  expect(simulate({ check }, { services: published }).lines).toEqual(["ok", "refused"]);
});

programTest("`date` sets the clock of commands, services and a test in JavaScript", () => {
  const folder = storeProject({
    "api.cjs": `require("http").createServer((_, r) => r.end(new Date().toISOString().slice(0, 16))).listen(80);`,
    "test.mjs": `export async function check() {
      console.log(await (await fetch("http://localhost:8080")).text(), new Date().getFullYear());
    }`,
  });
  const scenario = { services: { api: { run: "./api.cjs", ports: "8080:80" } }, date: "2040-02-29", duration: "1s" };
  expect(simulator(folder)({ ...scenario, test: "./test.mjs" }).lines).toEqual(["2040-02-29T00:00 2040"]);
  expect(simulate({ check: "date +%FT%R" }, scenario, folder).lines).toEqual(["2040-02-29T00:00"]);
  expect(() => simulate({ check: "date" }, { date: "2026-02-29" })).toThrow("is not a day");
  const client = bash("ask get a; [ $(date +%Y) -gt 2025 ]");
  expect(String(simulate({ client }).warnings)).toContain("the simulated date is 2025-01-01");
});

programTest("a suite waits for a declared port, and one that started too early is no failure", () => {
  const api = { command: bash("ask get a; sleep 3; exec node store.mjs") };
  const outcome = (keys: object) =>
    simulate(
      { client: bash(": </dev/tcp/api/7000") },
      { services: { ...store, api: { ...api, ...keys } }, duration: "9s" },
    );
  expect(outcome({}).results["startup"]).toMatch(/^unknown: .*before api listened.*`ports: 7000`/);
  expect(outcome({ ports: [9229, 7000] }).verdict).toBe("pass");
});

programTest("a slow suite is no outage, and a worker that has exited qualifies the pass", () => {
  const services = { ...store, worker: { command: "sleep 7", restart: "no" } };
  const result = simulate({ client: bash("ask get a; sleep 10") }, { services, duration: "40s" });
  expect([result.verdict, result.metrics["unavailable.totalNs"]]).toEqual(["pass", 0]);
  expect(JSON.stringify(result)).toContain("worker exited by itself at 7.0");
  const early = { ...services, worker: { command: "sleep 1.5", restart: "no" } };
  const { warnings } = simulate({ client: bash("ask get a") }, { services: early, duration: "6s" });
  expect(String(warnings)).toMatch(/worker exited by itself at 1.5.*ran without it/);
});

programTest("a template's last commands run once", () => {
  for (const prefix of ["finally", "eventually"]) {
    const folder = storeProject({
      "template/parallel_driver_a": script("ask get a"),
      [`template/${prefix}_a`]: script("ask add n; echo $answer; [ $answer != null ]"),
    });
    expect(simulate({ template: "template" }, {}, folder)).toMatchObject({ verdict: "fail", lines: ["null"] });
  }
});

programTest("a test that its runner has repeated counts by its last entry", () => {
  const [failed, passed] = ['<testcase name="a"><failure/></testcase>', '<testcase name="a"/>'];
  const verdictOf = (cases: string) => simulate({ check: `echo '<testsuite>${cases}</testsuite>' > r.xml` }).verdict;
  expect([verdictOf(failed + passed), verdictOf(passed + failed)]).toEqual(["pass", "fail"]);
});

programTest("a fault that waits for an encrypted statement says so", () => {
  const client = bash(String.raw`printf '\x16\x03\x01\x00\x01\x01' > /dev/tcp/store/7000`);
  const { warnings } = simulate({ client }, { faults: [{ when: "sending(HTTP GET)", kill: "store" }] });
  expect(String(warnings)).toContain("store:7000 use TLS");
});

programTest(
  "a suite that cannot start is not shrunk, and its failure file has the date and the times",
  async () => {
    const test = { service: "store", client: "sleep 2.95; echo ImportError: no shop; exit 1" };
    const cwd = storeProject({ "s.yaml": JSON.stringify({ version: 1, services: store, date: "today", test }) });
    const startedMs = Date.now();
    const { stdout, stderr } = await splitbrain(["hunt", "s.yaml", "--workers", "1"], { cwd });
    expect(stdout).toContain("ImportError: no shop");
    expect(stderr).toContain("nothing to shrink");
    const file = parse(readFileSync(`${cwd}/.splitbrain/s-seed1.failure.yaml`, "utf8"));
    expect(file).toMatchObject({ duration: expect.stringMatching(/^20\.?[78]/), workload: { think: "100ms" } });
    expect(Date.parse(file.date)).toBeGreaterThan(startedMs);
  },
  [],
  ["slow"],
);

programTest(
  "std::random_device and the cycle counter's jitter follow the seed",
  () => {
    const source = `#include <cstdio>
      #include <random>
      int main() {
        unsigned long last = 0, stuck = 0;
        for (int round = 0; round < 1000; round++) {
          unsigned long start = __builtin_ia32_rdtsc(), took = __builtin_ia32_rdtsc() - start;
          stuck += took == last;
          last = took;
        }
        std::printf("%lu %lu %u\\n", stuck, last, std::random_device()());
      }`;
    const cwd = storeProject({ "a.cc": source });
    execFileSync("g++", ["a.cc"], { cwd });
    const [first = "", again, other] = [1, 1, 2].map((seed) => simulate({ check: "./a.out" }, { seed }, cwd).lines[0]);
    expect([again === first, other === first]).toEqual([true, false]);
    expect(parseInt(first)).toBeLessThan(100);
  },
  ["g++"],
);

programTest("a suite that is missing, or that never exits, is an input error with its reason", async () => {
  const errorOf = async (client: unknown): Promise<string> => {
    const scenario = { version: 1, services: store, test: { service: "store", client } };
    const cwd = storeProject({ "s.yaml": JSON.stringify(scenario) });
    const { code, stderr } = await splitbrain(["run", "s.yaml"], { cwd });
    expect(code, stderr).toBe(2);
    return stderr.replace(/\s+/g, " ");
  };
  expect(await errorOf(["./suite.test"])).toContain("suite.test");
  expect(await errorOf("echo Jest did not exit; sleep 9999")).toMatch(/did not end within.*“Jest did not exit”/);
});

programTest("a service that exits because another was not listening is reported with that other", () => {
  const api = { command: bash("(: </dev/tcp/store/7000) && exec node store.mjs; exit 0"), restart: "no" };
  const test = { client: bash(": </dev/tcp/api/7000") };
  const late = { store: { command: "sleep 1; exec node store.mjs", ports: 7000 }, api };
  expect(String(simulate(test, { services: late }).warnings)).toContain("`after: { store: healthy }`");
  const { results } = simulate(test, {
    services: { ...store, api: { ...api, after: "store" } },
    faults: [
      { at: "1s", for: "1s", kill: "store" },
      { at: "1s", for: "500ms", kill: "api" },
    ],
    expect: { recovers: { within: "2s" } },
    workload: { until: "3s" },
    duration: "6s",
  });
  expect(results["recovers"]).toContain("store had just refused or reset its connection, and api has `restart: no`");
});

programTest("a service that ignores SIGTERM for longer than the run does not prevent the verdict", () => {
  const services = { ...store, worker: { command: bash("trap '' TERM; ask get a; sleep 99"), after: "store" } };
  const faults = [{ at: "100ms", for: "100ms", stop: "worker" }];
  const { results } = simulate({ client: bash("ask get a") }, { services, faults, expect: { recovers: true } });
  expect(results["check"], JSON.stringify(results)).toMatch(/^pass: .* at 1[01]\.\d+s/);
});
