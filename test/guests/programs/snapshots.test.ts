// @module-tag programs
// @module-tag extended
/** A run that branches from a snapshot must equal the same run from nothing, whatever earlier branches have done. */
import { execSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { branchOrRepeat } from "../../../sim/campaign/jobs/branches.ts";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { buildFolder } from "../../../sim/guests/programs/build.ts";
import { findIn } from "../../../sim/guests/programs/search-path.ts";
import { storedBytes } from "../../../sim/guests/programs/snapshots/store.ts";
import { endSupervisors, Supervisor } from "../../../sim/guests/programs/supervisor.ts";
import { snapshotCounts } from "../../../sim/run/snapshots.ts";
import type { ProgramSettings } from "../../../sim/runtime/program-settings.ts";
import { splitbrain } from "../../cli/cli.ts";
import { ROOT } from "../../house/source.ts";
import { dockerArchive, folder as folderEntry, tarOf } from "../../services/images/assemble.ts";
import { projects, serverTest, simulator } from "../../services/servers/support.ts";
import { expectEqualBranches, type Branch } from "./snapshots/branches.ts";
import { compileC, programTest, PYTHON, stubEnv } from "./support.ts";

const project = projects();

const TEST = `
  import assert from "node:assert";
  const call = async () => {
    const letter = "abcdefghij"[Math.floor(Math.random() * 10)];
    const body = await (await fetch("http://api/" + letter)).text();
    console.log("reply", body);
    assert.notEqual(body, "");
  };
  export const setup = call;
  export const client = call;`;

function folderWith(fixtures: string, test = TEST): string {
  const folder = project({ "test.js": test });
  cpSync(join(ROOT, "test/guests/programs", fixtures), folder, { recursive: true });
  return folder;
}

const serving = (command: unknown) => ({ services: { api: { command } }, duration: "3s", workload: { rate: "5/s" } });
const crash = (node: string, at = "1s") => [{ at, for: "100ms", crash: node }];
const afterBoot = (node = "api"): Branch[] => [
  { seed: 1, faults: crash(node) },
  { seed: 2 },
  { seed: 3, faults: crash(node) },
];
const replies = ({ lines }: { lines: string[] }): string[] => lines.filter((line) => line.startsWith("reply"));

programTest("a C program keeps its files, mappings, locks, pipes, sockets, threads and child in every branch", () => {
  const folder = withState();
  const { fresh, resumes, declined } = expectEqualBranches(folder, serving("exec ./state"), afterBoot());
  expect([resumes, declined]).toEqual([2, {}]);
  // Process 7 is the first of an instance. It holds both locks, and is the peer of both connections.
  expect(replies(fresh[0]!).at(-1)).toMatch(/ 7 7 \/tmp\/socket .* locks -1 7 10; /);

  const midway = ["400ms", "900ms", "1500ms"].flatMap((from) =>
    [1, 2].map((seed) => ({ seed: 4, luck: { from, seed }, faults: crash("api", "1100ms") })),
  );
  expect(expectEqualBranches(folder, serving("exec ./state"), midway).resumes).toBe(midway.length - 1);
});

programTest(
  "Python keeps an open SQLite database in every branch",
  () => {
    const { fresh, resumes } = expectEqualBranches(
      folderWith("snapshots"),
      serving([PYTHON, "ledger.py"]),
      afterBoot(),
    );
    expect(resumes).toBe(2);
    expect(replies(fresh[0]!).at(-1)?.match(/\//g)).toHaveLength(replies(fresh[0]!).length);
  },
  ["python3"],
);

const runtimes = [
  { name: "Node.js", needs: "node", command: [process.execPath, "server.mjs"] },
  { name: "Ruby", needs: "ruby", command: "ruby server.rb" },
  { name: "a JVM", needs: "javac", build: "javac Server.java", command: "java Server" },
  { name: "Go", needs: "go", build: "CGO_ENABLED=0 go build server.go", command: "./server" },
];

for (const { name, needs, build, command } of runtimes) {
  const body = (): void => {
    const folder = folderWith("runtimes");
    if (build !== undefined) execSync(build, { cwd: folder });
    expect(expectEqualBranches(folder, serving(command), afterBoot()).resumes).toBeGreaterThan(0);
  };
  programTest(`${name} branches as if it had booted again`, body, [needs], ["slow"]);
}

function withState(test = TEST, ...flags: string[]): string {
  const folder = folderWith("snapshots", test);
  compileC("state.c", folder, "state", "-Wno-unused-result", ...flags);
  return folder;
}

programTest("an image branches as if it had booted again", async () => {
  const folder = withState(TEST, "-static");
  const program = { name: "state", content: readFileSync(join(folder, "state")), mode: 0o755 };
  const layers = [await tarOf([program, folderEntry("data"), folderEntry("tmp")])];
  writeFileSync(join(folder, "state.tar"), await dockerArchive({ layers, config: { Entrypoint: ["/state"] } }));
  stubEnv({ XDG_CACHE_HOME: project(), SPLITBRAIN_NATIVE_BUILD: buildFolder() });
  const scenario = { ...serving(""), services: { api: { image: "./state.tar" } } };
  expect(expectEqualBranches(folder, scenario, afterBoot()).resumes).toBe(2);
});

const SERVERS = `
  import assert from "node:assert";
  import pg from "pg";
  import Redis from "ioredis";
  const pool = new pg.Pool({ host: "db", user: "postgres" }).on("error", () => {});
  const redis = new Redis({ host: "cache" }).on("error", () => {});
  export async function setup() {
    await pool.query("CREATE TABLE entries (value float)");
    await client();
  }
  export async function client() {
    await pool.query("INSERT INTO entries VALUES (random())");
    const { rows } = await pool.query("SELECT value FROM entries");
    console.log("reply", JSON.stringify(rows), await redis.rpush("entries", rows.length));
    assert.ok(rows.length > 0);
  }`;

serverTest(
  "PostgreSQL and Redis branch with open connections, and recover from a crash in a branch",
  () => {
    const scenario = { ...serving(""), duration: "6s", services: { db: { postgres: {} }, cache: { redis: {} } } };
    const faults = [...crash("db"), ...crash("cache")];
    const branches = [{ seed: 1, faults }, { seed: 2 }, { seed: 3, faults }];
    expect(expectEqualBranches(project({ "test.js": SERVERS }), scenario, branches).resumes).toBe(4);
  },
  { tags: ["slow"] },
);

const ERLANG = `{ok, L} = gen_tcp:listen(80, [{active, false}]),
  Serve = fun Serve(N) ->
    {ok, S} = gen_tcp:accept(L), gen_tcp:recv(S, 0),
    gen_tcp:send(S, io_lib:format("HTTP/1.0 200 OK~n~n~p ~p ~s", [N, rand:uniform(), os:cmd("date")])),
    gen_tcp:close(S), Serve(N + 1) end,
  Serve(0).`.replace("OK~n~n", "OK\\r~n\\r~n");

programTest(
  "Erlang branches as if it had booted again",
  () => {
    const env = { ERL_ROOTDIR: process.env["ERL_ROOTDIR"] ?? "/usr/lib/erlang" };
    const services = { api: { command: [findIn(["erl"]), "-noshell", "-eval", ERLANG], env } };
    expect(expectEqualBranches(project({ "test.js": TEST }), { ...serving(""), services }, afterBoot()).resumes).toBe(
      2,
    );
  },
  ["erl"],
  ["slow"],
);

function processesWith(word: string): string[] {
  const hasWord = (id: string): boolean => {
    try {
      return readFileSync(`/proc/${id}/cmdline`, "latin1").includes(word);
    } catch {
      return false;
    }
  };
  return readdirSync("/proc").filter((id) => /^\d+$/.test(id) && hasWord(id));
}

programTest("snapshots keep within their limit, and their processes end with the simulator", async () => {
  const [folder, word] = [withState(), `frozen-${process.pid}`];
  const branch = () => expectEqualBranches(folder, serving(["./state", word]), [{ seed: 1 }, { seed: 2 }]);
  stubEnv({ SPLITBRAIN_SNAPSHOTS: "0" });
  expect(branch().resumes).toBe(0);
  expect(processesWith(word)).toEqual([]);
  stubEnv({ SPLITBRAIN_SNAPSHOTS: "2" });
  for (let count = 0; count < 3; count += 1) expect(branch().resumes).toBe(1);
  expect(storedBytes()).toBeLessThanOrEqual(2e6);
  expect([2, 4]).toContain(processesWith(word).length);
  await endSupervisors();
  expect(processesWith(word)).toEqual([]);
  stubEnv({ SPLITBRAIN_SNAPSHOTS: "on" });
  expect(branch).toThrow("SPLITBRAIN_SNAPSHOTS must be a number of megabytes");
});

programTest("a failure that occurs only in a branch is reported as such, and does not fail the run", () => {
  onTestFinished(() => void (snapshotCounts.hasDiverged = false));
  const folder = project({ "test.js": "export const check = () => true;", state: "stale" });
  const simulate = simulator(folder);
  const command = "read state < state; for n in $(seq 30); do date; done; sleep 6; echo $state; sleep 99";
  const attempt = (seed: number) => (programs?: ProgramSettings) => {
    const [services, faults] = [{ api: { command } }, [{ at: "3s", for: "1s", pause: "api" }]];
    const { lines } = simulate({ services, test: "./test.js", bootSeed: 1, seed, faults }, { programs });
    return withoutResult({ index: 0, seed }, { kind: seed > 1 && lines.includes("stale") ? "fail" : "pass" });
  };
  expect(branchOrRepeat(attempt(1), attempt(1), true).kind).toBe("pass");
  writeFileSync(join(folder, "state"), "fresh");
  const { kind, remarks } = branchOrRepeat(attempt(2), attempt(2), true);
  expect([kind, remarks?.map(({ subject }) => subject)]).toEqual(["pass", ["unconfirmed branch"]]);
});

/** A run that ends with a failure of this shape, or passes without one. It notes how it was started. */
const fakeRun = (log: string[], name: string, shape?: string) => (programs?: ProgramSettings) => {
  const resumes = programs?.snapshots !== undefined;
  log.push(`${name} ${resumes ? "resumed" : "fresh"}`);
  snapshotCounts.recalled += Number(resumes);
  const failures = shape === undefined ? [] : [{ name: "check", message: shape, shape, event: -1 }];
  return { ...withoutResult({ index: 0, seed: 1 }, { kind: shape === undefined ? "pass" : "fail" }), failures };
};

test("only the first failure of each shape in a hunt is repeated from nothing", () => {
  snapshotCounts.hasDiverged = false;
  const hunt = {};
  const runsFor = (shape: string, isFinal: boolean, fullShape = shape): string => {
    const log: string[] = [];
    branchOrRepeat(fakeRun(log, "search", shape), fakeRun(log, "full", fullShape), isFinal, hunt);
    return log.join(", ");
  };
  expect(runsFor("lost", true)).toBe("search resumed, full fresh");
  expect(runsFor("lost", true)).toBe("search resumed");
  expect(runsFor("lost", false)).toBe("search resumed, full resumed");
  expect(runsFor("lost", false, "twice")).toBe("search resumed, full resumed, full fresh");
});

programTest("the full repeat of a known failure does not run the search's restart again", () => {
  snapshotCounts.hasDiverged = false;
  const simulate = simulator(withState(`${TEST} export const check = async () => assert.fail("always");`));
  const command = "for n in $(seq 3000); do echo; done > /dev/null; exec ./state";
  const scenario = { ...serving(command), duration: "8s", workload: { rate: "5/s", until: "2s" }, test: "./test.js" };
  const attempt = (seed: number, isSearching: boolean) => (programs?: ProgramSettings) => {
    const seeded = { ...scenario, bootSeed: 1, seed, faults: crash("api") };
    const { digest, lines } = simulate(seeded, { isSearching, programs });
    const failures = [{ name: "check", message: lines.join(), shape: "always", event: -1 }];
    return { ...withoutResult({ index: 0, seed }, { kind: "fail" }), digest, failures };
  };
  const hunt = {};
  branchOrRepeat(attempt(1, true), attempt(1, false), false, hunt);
  const send = Supervisor.prototype.send;
  let boots = 0;
  const spy = vi.spyOn(Supervisor.prototype, "send").mockImplementation(function (this: Supervisor, request) {
    boots += Number(request.buffer.subarray(0, request.length).includes(command));
    return send.call(this, request);
  });
  onTestFinished(() => spy.mockRestore());
  const outcomes = [2, 3].map((seed) => branchOrRepeat(attempt(seed, true), attempt(seed, false), false, hunt));
  expect([boots, snapshotCounts.hasDiverged]).toEqual([2, false]);
  expect(outcomes).toEqual([2, 3].map((seed) => attempt(seed, false)()));
  expect(outcomes[0]?.digest).not.toBe(attempt(2, true)().digest);
});

test("a search that also fails from nothing, unlike the full run, is not blamed on a snapshot", () => {
  snapshotCounts.hasDiverged = false;
  const log: string[] = [];
  const { kind, remarks } = branchOrRepeat(fakeRun(log, "search", "idle"), fakeRun(log, "full"), false);
  expect(log).toEqual(["search resumed", "full fresh", "search fresh"]);
  expect([kind, remarks, snapshotCounts.hasDiverged]).toEqual(["pass", undefined, false]);
});

programTest(
  "a hunt finds and shrinks the same failure with and without snapshots, and its file replays",
  async () => {
    const test = TEST.replace('assert.notEqual(body, "")', 'assert.ok(!body.includes("rename -1"), "a rename failed")');
    const cwd = withState(test);
    writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ version: 1, test: "./test.js", ...serving(["./state"]) }));
    const hunt = async (megabytes: string, workers: string) => {
      stubEnv({ SPLITBRAIN_SNAPSHOTS: megabytes });
      const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "40", "--workers", workers, "--json"], { cwd });
      const { runs, failures } = JSON.parse(stdout);
      return { runs, file: failures[0].scenario, text: readFileSync(resolve(cwd, failures[0].scenario), "utf8") };
    };
    const branched = await hunt("", "2");
    expect(branched.runs).toBeGreaterThan(1);
    expect(branched.text).toMatch(/bootSeed"?: ?1\b/);
    expect(await hunt("0", "2")).toEqual(branched);
    expect((await splitbrain(["run", branched.file, "--no-trace"], { cwd })).code).toBe(1);
  },
  [],
  ["slow"],
);
