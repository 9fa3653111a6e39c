// @module-tag programs
// @module-tag extended
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PYTHON, programTest } from "../../guests/programs/support.ts";
import { emptyFolder, outcomeOf, printed, splitbrain, start } from "../../cli/cli.ts";

/** It appends a line at about 0 s, 1 s, 2 s and so on. */
const COUNTER = "i=0; while :; do i=$((i+1)); echo $i >> /data/log; sleep 1; done";

function project(scenario: object = {}) {
  const cwd = emptyFolder();
  const all = { version: 1, services: { app: { command: COUNTER } }, duration: "6s", ...scenario };
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify(all));
  const debug = (words: string[], input?: string) =>
    splitbrain(["debug", "s.yaml", ...words], { cwd, ...(input !== undefined && { input }) });
  return { cwd, debug };
}

programTest("a command sees the files of its moment, and its outputs and exit code are passed on", async () => {
  const script = "cat /data/log; echo oops >&2; exit 7";
  const outcome = await project().debug(["--at", "2.5s", "--quiet", "--", "sh", "-c", script]);
  expect(outcome).toEqual({ code: 7, stdout: "1\n2\n3\n", stderr: "oops\n" });
});

programTest("neither a later fault nor the end of the run ends a command, but --timeout does", async () => {
  const { debug } = project({ faults: [{ at: "3s", crash: "app" }] });
  const long = await debug(["--at", "2.5s", "--", "sh", "-c", "sleep 10; tail -1 /data/log"]);
  expect([long.code, long.stdout]).toEqual([0, "13\n"]);
  const stopped = await debug(["--at", "2.5s", "--timeout", "2s", "--", "sleep", "3"]);
  expect([stopped.code, stopped.stderr]).toEqual([124, expect.stringContaining("stopped after 2s of virtual time")]);
});

programTest("an instance that is down has its files and no program, and a paused one resumes", async () => {
  const down = project({ faults: [{ at: "1.5s", kill: "app" }] });
  const outcome = await down.debug(["--at", "4s", "--", "sh", "-c", "sleep 2; cat /data/log"]);
  expect(outcome.stdout).toBe("1\n2\n");
  expect(outcome.stderr).toMatch(/Faults in effect: kill app\.\nnote: app is down/);
  const paused = project({ faults: [{ at: "1.5s", pause: "app" }] });
  expect((await paused.debug(["--at", "4s", "--", "sh", "-c", "sleep 1; echo on"])).stdout).toBe("on\n");
});

programTest("a failed run offers `debug`, which stops at the failure and reaches the same event again", async () => {
  const failing = `sleep 2.5; echo '{"always": "it holds", "holds": false}' >> $SPLITBRAIN_ASSERTIONS; sleep 9`;
  const { cwd, debug } = project({ services: { other: { command: failing }, app: { command: COUNTER } } });
  const report = await splitbrain(["run", "s.yaml", "--seed", "4"], { cwd });
  expect(report.stdout).toMatch(/debug +splitbrain debug s\.yaml --on app --seed 4\n/);
  const words = ["--on", "app", "--seed", "4", "--", "cat", "/data/log"];
  const { stdout, stderr } = await debug(words);
  expect([stdout, stderr]).toEqual(["1\n2\n3\n", expect.stringMatching(/^Stopped at the failure, at 2\.5\d+s, .*\n$/)]);
  const again = await debug(["--at", `#${/event (\d+)/.exec(stderr)?.[1]}`, ...words]);
  expect(again.stderr).toBe(stderr.replace("at the failure, ", ""));
  const fromTrace = ["debug", /splitbrain view (\S+)/.exec(report.stdout)?.[1] ?? "", "--on", "app"];
  expect((await splitbrain(fromTrace, { cwd })).stderr).toContain("needs --allow-commands");
  const allowed = await splitbrain([...fromTrace, "--allow-commands", "--", "cat", "/data/log"], { cwd });
  expect(allowed).toEqual({ code: 0, stdout, stderr });
});

programTest("a shell keeps its state, and virtual time waits for its next line", async () => {
  const { cwd } = project();
  const child = start(["debug", "s.yaml", "--at", "2.5s"], { cwd });
  const outcome = outcomeOf(child);
  child.stdin?.write("cd /data\nfor name in log; do\n tail -1 $name\ndone\n");
  await printed(child, "stdout", /3\n/);
  child.stdin?.end("tail -1 log; sleep 2; tail -1 log; exit 5\n");
  expect(await outcome).toMatchObject({ code: 5, stdout: "3\n3\n5\n" });
});

programTest("input that is larger than a pipe arrives whole", async () => {
  const { stdout } = await project().debug(["--at", "1s", "--", "wc", "-c"], "x".repeat(3_000_000));
  expect(stdout).toBe("3000000\n");
});

programTest(
  "--stacks shows both threads of a deadlock at their lines",
  async () => {
    const { cwd, debug } = project({ services: { app: { command: [PYTHON, "app.py"] } } });
    const source = [
      "import threading, time",
      "a, b = threading.Lock(), threading.Lock()",
      "def other():",
      "    b.acquire(); time.sleep(1)",
      "    a.acquire()",
      "threading.Thread(target=other).start()",
      "a.acquire(); time.sleep(1)",
      "b.acquire()",
    ];
    writeFileSync(join(cwd, "app.py"), source.join("\n"));
    const { stdout } = await debug(["--at", "3s", "--stacks"]);
    expect(stdout).toMatch(/thread 7\n  > app\.py:8 .*\n +b\.acquire\(\)\n/);
    expect(stdout).toMatch(/thread 8\n  > app\.py:5  other\n +a\.acquire\(\)\n/);
  },
  ["python3"],
);

programTest("a moment that the run does not reach, and a missing program, are reported", async () => {
  const { debug } = project({ faults: [{ at: "1.5s", kill: "app" }] });
  const errorOf = async (...words: string[]) => (await debug(words)).stderr;
  expect(await errorOf("--at", "7s")).toContain("the run ends before 7s");
  expect(await errorOf("--at", "99999")).toContain("the run has no event 99999");
  expect(await errorOf("--at", "1s", "--debugpy", "--port", "0")).toContain("app has no Python process");
  expect(await errorOf("--at", "2s", "--inspect", "--port", "0")).toContain("app is not running at 2s");
  expect(await debug(["--at", "1s", "--quiet", "--", "nope"])).toMatchObject({
    code: 127,
    stderr: "nope: not found\n",
  });
  const broken = await project({ services: { app: { command: ["./missing"] } } }).debug(["--at", "1s"]);
  expect([broken.code, broken.stderr]).toEqual([2, expect.stringContaining("./missing cannot be executed")]);
});

test.each([
  [[], "--on is missing\n  Pass --on with api-1, api-2 or job."],
  [["--on", "api"], "api has 2 instances"],
  [["--on", "api-3"], "there is no instance 'api-3'"],
  [["--on", "web"], "web runs on the simulated Node.js"],
  [["--at", "soon"], "--at takes an event number or a virtual time, not 'soon'"],
  [["--gdb", "--stacks"], "--stacks and --gdb cannot be used together"],
  [["--port", "1"], "--port applies only to --inspect or --debugpy"],
  [["--inspect", "--port", "70000"], "--port takes a whole number from 0 to 65535"],
  [["--debugpy", "--", "ls"], "--debugpy takes no command"],
  [["ls", "-l"], "Put `--` before a command that has options"],
  [["--timeout", "0s"], "--timeout takes a virtual time"],
])("debug %j is refused", async (words, message) => {
  const services = { api: { command: "true", count: 2 }, job: { command: "true" }, web: { run: "./web.js" } };
  const { cwd, debug } = project({ services });
  writeFileSync(join(cwd, "web.js"), "");
  expect(await debug(words)).toMatchObject({ code: 2, stdout: "", stderr: expect.stringContaining(message) });
});

test("a scenario without real programs is refused", async () => {
  const { code, stderr } = await splitbrain(["debug", "raft/steady"], { cwd: emptyFolder() });
  expect([code, stderr]).toEqual([2, expect.stringContaining("this scenario has no real program to debug")]);
});
