// @module-tag programs
// @module-tag extended
/** The reference for a saved boot is the same run with real restarts. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect } from "vitest";
import { Tally } from "../../../sim/campaign/hunt/tally.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { planHunt } from "../../../sim/app/hunt/plan.ts";
import { snapshotCounts } from "../../../sim/run/snapshots.ts";
import { splitbrain } from "../../cli/cli.ts";
import { projects, simulator } from "../../services/servers/support.ts";
import { programTest, PYTHON, stubEnv } from "./support.ts";

const project = projects();
const pythonTest = (name: string, body: () => Promise<void> | void): void => programTest(name, body, ["python3"]);

/** It counts its requests, and rejects an id that it has seen. */
const STORE = `import http from "node:http";
  const seen = [];
  const answer = (id) => (id !== "/" && seen.includes(id) ? "wrong" : String(seen.push(id)));
  http.createServer(({ url }, response) => response.end(answer(url))).listen(80);`;

function copy(): string {
  const folder = project({ "store.js": STORE });
  cpSync(join(import.meta.dirname, "saved-boots"), folder, { recursive: true });
  snapshotCounts.hasDiverged = false;
  return folder;
}

const kills = (...times: string[]) => times.map((at) => ({ at, for: "100ms", kill: "api" }));

const scenarioWith = (env: object, others = {}) => ({
  services: { api: { command: [PYTHON, "-S", "api.py"], env: { CALLS: "2500", ...env } }, ...others },
  test: "./test.js",
  duration: "4s",
  bootFiles: "synced",
  workload: { clients: 1, rate: "5/s" },
  faults: kills("1s", "2s"),
});

function runner(env: object, folder = copy(), others = {}) {
  const simulate = simulator(folder);
  return (way: "real" | "uncached" | "cached", changes = {}) => {
    let savedBoots = 0;
    const onSavedBoot = way === "real" ? undefined : () => (savedBoots += 1);
    const programs = { onSavedBoot, snapshots: way === "cached" ? { keepsBranches: false } : undefined };
    const before = { ...snapshotCounts };
    const scenario = { ...scenarioWith(env, others), bootSeed: 1, restartSeed: 1, ...changes };
    const { digest, lines, verdict } = simulate(scenario, { programs });
    expect(snapshotCounts.hasDiverged).toBe(false);
    const [saves, resumes] = [snapshotCounts.saves - before.saves, snapshotCounts.resumes - before.resumes];
    const states = lines.filter((line) => line.startsWith("ready ")).map((line) => line.slice("ready ".length));
    return { seen: { digest, lines, verdict }, states, savedBoots, saves, resumes };
  };
}

pythonTest("boots that were saved at other times give the run that real restarts give, each with its own id", () => {
  const run = runner({ BOOT: "state = os.urandom(8).hex()" });
  run("cached", { seed: 2, faults: kills("500ms", "2700ms") });
  const cached = run("cached");
  expect(cached).toMatchObject({ savedBoots: 2, saves: 0, resumes: 3, seen: run("real").seen });
  expect(new Set(cached.states).size).toBe(3);
  expect(new Set([...cached.states, ...run("cached", { restartSeed: 2 }).states]).size).toBe(5);
});

pythonTest("a program that reads its clocks at boot sees the same with and without snapshots", () => {
  const run = runner({ BOOT: "state = time.time() % 3600", SERVE: "print(time.time(), time.monotonic())" });
  const long = { duration: "50s", workload: { clients: 1, rate: "0.3/s" }, faults: kills("1s", "2s", "45s") };
  run("cached", { ...long, seed: 2, faults: kills("3s", "7s", "41s") });
  const cached = run("cached", long);
  expect(cached).toMatchObject({ savedBoots: 3, saves: 0, seen: run("uncached", long).seen });
  const milliseconds = cached.states.slice(1).map((time) => Math.floor(1000 * Number(time)));
  expect(new Set(milliseconds).size).toBe(3);
  expect(milliseconds.map((time) => Math.floor(time / 1000))).toEqual([0, 0, 40]);
});

pythonTest("a fault interrupts a saved boot as it does a real one", () => {
  const run = runner({});
  run("cached");
  for (const kind of ["kill", "crash", "stop", "pause"]) {
    const faults = [...kills("1s"), { at: "1115ms", for: "100ms", [kind]: "api" }];
    const cached = run("cached", { faults });
    expect(cached).toMatchObject({ savedBoots: kind === "pause" ? 1 : 2, seen: run("real", { faults }).seen });
    expect(cached.states).toHaveLength(2);
  }
});

pythonTest("a program that crashes in some boots crashes in the same saved ones", () => {
  const run = runner({ BOOT: "if os.urandom(1)[0] % 2: print('unlucky'); os.abort()" });
  const changes = { duration: "15s", workload: { clients: 1, rate: "1/s" }, faults: kills("2s", "5s", "8s", "11s") };
  const { seen } = run("real", changes);
  expect(seen.lines.slice(seen.lines.indexOf("ready hello"))).toContain("unlucky");
  for (let count = 0; count < 2; count += 1) expect(run("cached", changes).seen).toEqual(seen);
});

pythonTest("every saved boot makes its own connections, so a migration runs each time", () => {
  const run = runner({ BOOT: "state = ask_store()" }, copy(), { store: { run: "./store.js" } });
  run("cached", { seed: 2 });
  expect(run("cached")).toMatchObject({ savedBoots: 2, saves: 0, states: ["1", "2", "3"] });
});

const LOCKS = {
  file: "open('/tmp/lock', 'x')",
  folder: "os.mkdir('/app/lock')",
  link: "os.symlink('7', '/run/api.lock')",
  socket: "_socket.socket(_socket.AF_UNIX).bind('/tmp/lock')",
  "removed file": "os.remove('store.js')",
};

for (const [kind, BOOT] of Object.entries(LOCKS))
  pythonTest(`a stale lock (a ${kind}) makes the restart a real one, which fails`, () => {
    const { savedBoots, states, seen } = runner({ BOOT })("cached", { duration: "2s", faults: kills("1s") });
    expect({ savedBoots, states }).toEqual({ savedBoots: 0, states: ["hello"] });
    expect(seen.lines.join("\n")).toMatch(/File exists|already in use|No such file/);
  });

pythonTest("a lock that a crash brings back counts as stored, and a temporary file does not", () => {
  const savedBootsWith = (path: string): number => {
    const BOOT = `path = ${path}; open(path, 'x')`;
    const SERVE = "if path and time.time() % 3600 > 0.5: path = os.remove(path)";
    const faults = [{ at: "2s", for: "100ms", crash: "api" }];
    return runner({ BOOT, SERVE })("uncached", { faults }).savedBoots;
  };
  expect(["'/tmp/lockfile'", "'/tmp/tmp' + os.urandom(4).hex()"].map(savedBootsWith)).toEqual([0, 1]);
});

pythonTest("`restartSeed` changes nothing for a program that boots quickly, or stores something", () => {
  for (const env of [{ CALLS: "0" }, { SERVE: "open('/data/log', 'a').write('x')" }]) {
    const run = runner({ BOOT: "state = os.urandom(8).hex()", ...env });
    expect(run("uncached")).toMatchObject({ savedBoots: 0, seen: run("real", { restartSeed: undefined }).seen });
  }
});

pythonTest("replacing the project's stale bytecode does not count as storing", () => {
  const folder = copy();
  mkdirSync(join(folder, "__pycache__"), { recursive: true });
  for (let minor = 8; minor < 20; minor += 1)
    writeFileSync(join(folder, `__pycache__/greeting.cpython-3${minor}.pyc`), "stale");
  const run = runner({}, folder);
  expect(run("cached")).toMatchObject({ savedBoots: 2, seen: run("real").seen });
});

pythonTest("a crash after a saved boot loses a recent write, and keeps one that was written back", () => {
  const BOOT = "state = os.path.exists('/data/f') and os.path.getsize('/data/f')";
  const SERVE = "if time.time() % 3600 > 19 and state is False: state = open('/data/f', 'w').write('data')";
  const run = runner({ BOOT, SERVE });
  const sizeAfter = (at: string) => {
    const faults = [...kills("19s"), { at, for: "1s", crash: "api" }];
    const workload = { clients: 1, rate: "5/s", from: "19s", until: "21s" };
    const { savedBoots, states } = run("cached", { duration: "70s", workload, faults });
    return [savedBoots, states.at(-1)];
  };
  expect(["45s", "60s"].map(sizeAfter)).toEqual([
    [1, "0"],
    [1, "4"],
  ]);
});

/** Two of a hunt's runs, with two kills in place of its faults. */
async function hunted(env: object, more = {}, faults = kills("1s", "2s")) {
  const file = join(copy(), "scenario.yaml");
  writeFileSync(file, JSON.stringify({ version: 1, name: "test", ...scenarioWith(env), ...more }));
  const target = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 1e6 };
  const { plan, registry } = await planHunt(file, target);
  const overrides = [{ path: "faults", value: JSON.stringify(faults) }];
  const tally = new Tally();
  for (const [index, seed] of [2, 3].entries()) {
    const job = { index, seed, overrides, lean: true };
    tally.add(runJob(plan, job, { protocols: registry }), job);
  }
  return tally.report();
}

const CLOCKS = "offset = time.time() - time.monotonic()";
const HAS_STEPPED = "time.time() - time.monotonic() - offset > 0.5";

pythonTest("a hunt reports no failure and no crash that only the clocks of a saved boot cause", async () => {
  const failing = { BOOT: CLOCKS, SERVE: `if ${HAS_STEPPED}: state = 'wrong'` };
  expect(runner(failing)("uncached").seen.verdict).toBe("fail");
  expect((await hunted(failing)).outcomes.pass).toBe(2);
  const crashing = (condition: string) => ({ BOOT: CLOCKS, SERVE: `if ${condition}: os.abort()` });
  const isBetweenKills = "1.2 < time.time() % 3600 < 2";
  const [real, unreal] = [isBetweenKills, `${isBetweenKills} and ${HAS_STEPPED}`].map(crashing) as [object, object];
  const reports = [await hunted(real), await hunted(unreal)];
  expect(reports.map(({ savedBootRuns }) => savedBootRuns)).toEqual([2, 2]);
  expect(reports.map((report) => JSON.stringify(report).includes("SIGABRT"))).toEqual([true, false]);
});

pythonTest("`savedBoots: false` keeps every restart of a hunt real", async () => {
  const { outcomes, savedBootRuns } = await hunted({}, { savedBoots: false });
  expect([outcomes.pass, savedBootRuns]).toEqual([2, undefined]);
});

const CLOCK_IDS = scenarioWith(
  { BOOT: "state = ask_store(int(time.time()))" },
  { store: { run: "./store.js", reliable: true } },
);

programTest(
  "ids from the second of a boot fail a hunt only if two real restarts share a second",
  async () => {
    const failures = async (...times: string[]) => (await hunted({}, CLOCK_IDS, kills(...times))).outcomes.fail;
    expect([await failures("1s", "2s"), await failures("1s", "1400ms")]).toEqual([0, 2]);
  },
  ["python3"],
  ["slow"],
);

function hunter(scenario: object) {
  const cwd = copy();
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ version: 1, ...scenario }));
  const hunt = async (flags: string) =>
    JSON.parse((await splitbrain(["hunt", "s.yaml", "--json", ...flags.split(" ")], { cwd })).stdout);
  return { cwd, hunt };
}

programTest(
  "a hunt's report is the same after a resume, with more workers, and without snapshots",
  async () => {
    const SERVE = `if 1.2 < time.time() % 3600 < 2 and os.urandom(1)[0] < 64: os.abort()`;
    const { hunt } = hunter(scenarioWith({ BOOT: "state = time.time()", SERVE }));
    const report = async (flags: string) => {
      const { runs, events, operations, warnings, savedBootRuns } = await hunt(flags);
      return { runs, events, operations, warnings, savedBootRuns };
    };
    await hunt("--runs 4 --workers 1");
    const resumed = await report("--runs 8 --workers 1 --resume");
    expect(resumed.savedBootRuns).toBeGreaterThan(4);
    expect(String(resumed.warnings)).toContain("SIGABRT");
    stubEnv({ SPLITBRAIN_SNAPSHOTS: "0" });
    expect(await report("--runs 8 --workers 2")).toEqual(resumed);
  },
  ["python3"],
  ["slow"],
);

programTest(
  "a failure that was found with saved boots replays from its file",
  async () => {
    const { cwd, hunt } = hunter({ ...CLOCK_IDS, faults: kills("1s", "1400ms") });
    const [{ scenario }] = (await hunt("--seed 2 --runs 2 --workers 1")).failures;
    expect(readFileSync(resolve(cwd, scenario), "utf8")).toContain("restartSeed");
    expect((await splitbrain(["run", scenario, "--no-trace"], { cwd })).code).toBe(1);
  },
  ["python3"],
  ["slow"],
);
