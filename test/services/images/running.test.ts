// @module-tag programs
// @module-tag extended
/** Services in two tiny images: one with this machine's shell and glibc, and one with only a static program. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect } from "vitest";
import { buildFolder } from "../../../sim/guests/programs/build.ts";
import { findIn } from "../../../sim/guests/programs/search-path.ts";
import { splitbrain } from "../../cli/cli.ts";
import { compileC, programTest, stubEnv } from "../../guests/programs/support.ts";
import { simulator } from "../servers/support.ts";
import { dockerArchive, folder, link, tarOf, type TarEntry } from "./assemble.ts";

const PROGRAMS = ["sh", "cat", "chown", "id", "setpriv", "sleep", "stat"];
const ENTRY = `#!/bin/sh
if [ "$(id -u)" = 0 ]; then chown web /data; exec setpriv --reuid web --regid web --init-groups "$0" "$@"; fi
exec "$@"`;
const COUNTER = `
  #include <fcntl.h>
  #include <stdio.h>
  #include <unistd.h>
  int main(void) {
    int synced = open("synced", O_WRONLY | O_CREAT | O_APPEND, 0644), lost = open("lost", O_WRONLY | O_CREAT | O_APPEND, 0644);
    dprintf(1, "%d:%d %ld %ld %d\\n", getuid(), getgid(), lseek(synced, 0, SEEK_END), lseek(lost, 0, SEEK_END), access("/usr", F_OK));
    return write(synced, "x", 1) != 1 || fsync(synced) != 0 || write(lost, "x", 1) != 1 || pause();
  }`;

const top = mkdtempSync(join(tmpdir(), "splitbrain-images-"));
const project = mkdtempSync(join(top, "project-"));
afterAll(() => rmSync(top, { recursive: true }));

const executable = (name: string, content: Buffer | string): TarEntry => ({ name, content, mode: 0o755 });

async function writeShellImages(): Promise<void> {
  const programs = PROGRAMS.map((name) => findIn([name]) as string);
  const libraries = new Set(String(execFileSync("ldd", programs)).match(/\/\S+(?= \()/g));
  const base = await tarOf([
    ...programs.map((path, at) => executable(`bin/${PROGRAMS[at]}`, readFileSync(path))),
    ...[...libraries].map((path) => executable(path.slice(1), readFileSync(path))),
    { name: "etc/passwd", content: "root:x:0:0::/root:/bin/sh\nweb:x:101:102::/srv:/bin/sh\n" },
    { name: "etc/group", content: "root:x:0:\nweb:x:102:\nstaff:x:50:web\n" },
    executable("opt/entry", ENTRY),
    link("bin/entry", "/opt/entry"),
    link("opt/up", `${"../".repeat(30)}etc`),
    folder("data"),
    folder("srv", { uid: 101, gid: 102 }),
  ]);
  const config = {
    Entrypoint: ["entry"],
    Cmd: ["sh", "-c", "echo $(id) $PWD $A $B $(stat -c %U /data /etc)"],
    Env: ["A=image", "B=image"],
    WorkingDir: "/srv",
    StopSignal: "SIGQUIT",
    Volumes: { "/data": {} },
  };
  const Healthcheck = { Test: ["CMD", "cat", "/data/up"], Interval: 1e9, Retries: 5 };
  const layers = async (content: string) => [base, await tarOf([{ name: "version", content }])];
  writeFileSync(`${project}/v1.tar`, await dockerArchive({ layers: await layers("1"), config }));
  writeFileSync(
    `${project}/v2.tar`,
    await dockerArchive({ layers: await layers("2"), config: { ...config, Healthcheck } }),
  );
}

async function writeScratchImage(): Promise<void> {
  writeFileSync(`${top}/counter.c`, COUNTER);
  compileC("counter.c", top, "counter", "-static");
  const files = [executable("counter", readFileSync(`${top}/counter`)), folder("state", { uid: 65532, gid: 65532 })];
  const config = { Entrypoint: ["/counter"], User: "65532:65532", WorkingDir: "/state" };
  writeFileSync(`${project}/scratch.tar`, await dockerArchive({ layers: [await tarOf(files)], config }));
}

function imageTest(
  name: string,
  body: (simulate: ReturnType<typeof simulator>) => Promise<void> | void,
  tags?: string[],
) {
  const withImages = async () => {
    stubEnv({ SPLITBRAIN_NATIVE_BUILD: buildFolder(), XDG_CACHE_HOME: top });
    if (!existsSync(`${project}/scratch.tar`)) await writeShellImages().then(writeScratchImage);
    await body(simulator(project));
  };
  programTest(name, withImages, [...PROGRAMS, "ldd"], tags);
}

const shell = (script: string, more = {}) => ({ image: "./v1.tar", command: ["sh", "-c", script], ...more });
const printed = ({ lines }: { lines: string[] }): string[] =>
  lines.filter((line) => !/^\S+ (exited|was ended|is \w*healthy)/.test(line));

imageTest("an image's settings apply, and a service's override them as in Compose", (simulate) => {
  const output = (keys: object) =>
    printed(simulate({ services: { one: { image: "./v1.tar", restart: "no", ...keys } } }));
  expect(output({ env: { B: "own" } })).toEqual([
    "uid=101(web) gid=102(web) groups=102(web),50(staff) /srv image own web root",
  ]);
  expect(output({ user: "7:8", workdir: "/new" })).toEqual(["uid=7 gid=8 groups=8 /new image image root root"]);
  expect(output({ entrypoint: "id -u" })).toEqual(["0"]);
  const command = `sh -c 'echo "$0" $HOME $HOSTNAME $(cat /etc/hostname)' "a b"`;
  expect(output({ entrypoint: [], command, hostname: "mq" })).toEqual(["a b /root mq mq"]);
  expect(() => output({ entrypoint: ["python3"] })).toThrow("python3");
  expect(() => output({ entrypoint: [] })).toThrow("the image has no ENTRYPOINT or CMD");
});

imageTest("`stop` sends the stop signal, and `on-failure` restarts only after a failure", (simulate) => {
  const script = "trap 'echo quit; exit' QUIT; trap 'echo usr1; exit' USR1; while :; do sleep 1; done";
  const faults = [{ at: "1.5s", stop: "one" }];
  expect(printed(simulate({ services: { one: shell(script) }, faults, duration: "3s" }))).toEqual(["quit"]);
  const one = shell(script, { stopSignal: "SIGUSR1" });
  expect(printed(simulate({ services: { one }, faults, duration: "3s" }))).toEqual(["usr1"]);
  const flaky = shell("echo boot; [ -e ran ] || { : > ran; exit 1; }", { restart: "on-failure" });
  const { exits } = simulate({ services: { flaky } }).services!;
  expect(exits.map(({ isCrash }) => isCrash)).toEqual([true, false]);
});

imageTest("a mount shows the project's files, and never changes them", (simulate) => {
  writeFileSync(`${project}/note`, "mine");
  const mounts = [
    { from: ".", to: "/srv/app" },
    { from: "./note", to: "/etc/note", readOnly: true },
  ];
  const script = "echo $(cat app/note); echo new > app/note; : > app/added; cat app/note; echo 2>&1 > /etc/note";
  const one = shell(script, { mounts, entrypoint: [], count: 2, restart: "no" });
  const lines = printed(simulate({ services: { one } })).map((line) => line.replace(/.*: /, ""));
  expect(lines.toSorted()).toEqual(["Read-only file system", "mine", "new"].flatMap((line) => [line, line]));
  expect([readFileSync(`${project}/note`, "utf8"), existsSync(`${project}/added`)]).toEqual(["mine", false]);
});

imageTest("a restart keeps all files, a deploy only the volumes, and a lost disk none", (simulate) => {
  const script =
    "for f in /data/n /kept/n /srv/n; do printf x >> $f; done; echo $(cat /version) $(stat -c %s /data/n /kept/n /srv/n); exec sleep 99";
  const one = shell(script, { volumes: ["/kept"], entrypoint: [], healthcheck: false, stopSignal: "KILL" });
  const faults = [
    { at: "1s", for: "100ms", kill: "one" },
    { at: "2s", deploy: "one", to: "./v2.tar" },
    { at: "4s", deploy: "one" },
    { at: "6s", for: "100ms", crash: "one", lose: "disk" },
  ];
  for (let round = 0; round < 2; round += 1)
    expect(printed(simulate({ services: { one }, faults }))).toEqual([
      "1 1 1 1",
      "1 2 2 2",
      "2 3 3 1",
      "2 4 4 1",
      "2 1 1 1",
    ]);
});

imageTest("a scratch image loses unsynced writes, with one digest with and without namespaces", (simulate) => {
  const scenario = { services: { one: { image: "./scratch.tar" } }, faults: [{ at: "1s", for: "1s", crash: "one" }] };
  const first = simulate(scenario);
  expect(printed(first)).toEqual(["65532:65532 0 0 -1", "65532:65532 1 0 -1"]);
  stubEnv({ SPLITBRAIN_NAMESPACES: "0" });
  expect(simulator(project)(scenario).digest).toBe(first.digest);
});

programTest("a plain `command` can have volumes and a health check", () => {
  const healthcheck = { test: "[ -e /srv/state/up ]", interval: "1s" };
  const db = { command: "sleep 1.5; : > /srv/state/up; sleep 99", volumes: ["/srv/state"], healthcheck };
  const api = { command: "date +%S", after: { db: "healthy" }, restart: "no" };
  expect(printed(simulator(project)({ services: { db, api } }))).toEqual(["02"]);
});

const slowStart = (more = {}) =>
  shell("sleep 2.5; echo up; : > /data/up; exec sleep 99", { image: "./v2.tar", ...more });
const waiting = (condition: string) => shell(`echo ${condition}`, { after: { db: condition }, restart: "no" });

imageTest("`after` waits for a start, or for the image's health check", (simulate) => {
  const { lines } = simulate({ services: { db: slowStart(), a: waiting("healthy"), b: waiting("started") } });
  expect(lines.filter((line) => !line.includes("exited"))).toEqual(["started", "up", "db is healthy", "healthy"]);
});

imageTest("a check that never passes keeps its dependents from starting, and the report says why", (simulate) => {
  const problems = (healthcheck: object) =>
    simulate({ services: { db: slowStart({ healthcheck }), a: waiting("healthy") } }).problems.join();
  expect(problems({ test: "echo not yet; exit 3" })).toMatch(/db.*never became healthy.*exited with code 3: not yet/);
  expect(problems({ test: ["sleep", "5"], timeout: "1s" })).toMatch(/timed out/);
  expect(problems({ test: ["curl"] })).toMatch(/exited with code 127: curl/);
});

imageTest(
  "the test waits for a check beyond the run's duration, and only failures after the start period count",
  (simulate) => {
    writeFileSync(`${project}/t.mjs`, "export const check = () => Date.now() % 60000 >= 3000;");
    const result = (healthcheck: object) =>
      simulate({ services: { db: slowStart({ healthcheck }) }, test: "./t.mjs", duration: "1s" });
    const patient = result({ retries: 1, startPeriod: "4s", startInterval: "1s" });
    expect([patient.verdict, patient.lines]).toEqual(["pass", ["up", "db is healthy"]]);
    expect(patient.virtualTimeNs).toBe(1e9 + patient.services!.delayNs!);
    expect(result({ retries: 1 }).warnings).toContainEqual(expect.stringMatching(/db was unhealthy/));
  },
);

imageTest(
  "a failure file records the digest, a run warns if it differs, and a trace needs --allow-commands",
  async () => {
    const cli = (...args: string[]) => splitbrain(args, { cwd: project });
    writeFileSync(`${project}/own.tar`, readFileSync(`${project}/v1.tar`));
    writeFileSync(`${project}/fails.mjs`, "export const check = () => false;");
    const one = shell("exec sleep 99", { image: "./own.tar", healthcheck: { test: ":", interval: "10ms" } });
    writeFileSync(
      `${project}/s.yaml`,
      JSON.stringify({ version: 1, duration: "1s", services: { one }, test: "./fails.mjs" }),
    );
    expect((await cli("hunt", "s.yaml", "--runs", "1", "--rounds", "1", "--out", "out")).code).toBe(1);
    const written = (end: string) => `out/${readdirSync(`${project}/out`).find((name) => name.endsWith(end))}`;
    expect((await cli("run", written(".yaml"), "--no-trace")).stdout).not.toContain("own.tar is");
    expect((await cli("diff", written(".trace"))).stderr).toContain("--allow-commands");
    writeFileSync(`${project}/own.tar`, readFileSync(`${project}/v2.tar`));
    expect((await cli("run", written(".yaml"), "--no-trace")).stdout).toMatch(
      /the image .\/own.tar is \w{12} here, and was \w{12}/,
    );
  },
);

imageTest("an image gets process 1, its limits, an open input and a cgroup, as a container does", (simulate) => {
  const output = (script: string, keys = {}) =>
    printed(simulate({ services: { one: shell(script, { restart: "no", entrypoint: [], ...keys }) } }));
  const identity = `trap "echo term" TERM; kill -9 1; kill 1; echo $PPID $(cat /proc/1/comm) > /proc/1/fd/1`;
  expect(output(`echo $$; ${identity}`)).toEqual(["1", "term", "0 sh"]);
  expect(output(identity, { init: true })).toEqual(["term", "1 init"]);
  const unhandled = "(sleep 0.1; kill 1; kill -9 0); echo alive";
  expect([{}, { init: true }].map((keys) => output(unhandled, keys).includes("alive"))).toEqual([true, false]);
  expect(output("ulimit -n 8217; ulimit -n; ulimit -Hn")).toEqual(["8217", "8217"]);
  const ulimits = { nofile: { soft: 100, hard: 65536 }, core: -1 };
  expect(output("ulimit -n; ulimit -n 65536; ulimit -n; ulimit -c", { ulimits })).toEqual([
    "100",
    "65536",
    "unlimited",
  ]);
  expect([output("cat; echo end"), output("cat; echo end", { stdinOpen: true })]).toEqual([["end"], []]);
  expect(output("cat /sys/fs/cgroup/cpu.max /opt/up/../version")).toEqual(["max 100000", "1"]);
  expect(output("echo x > /opt/up/new; cat /etc/new /opt/up/group")).toEqual([
    "x",
    "root:x:0:",
    "web:x:102:",
    "staff:x:50:web",
  ]);
});

imageTest("`test.service` runs through the entry point, with the service's variables and mounts", (simulate) => {
  writeFileSync(`${project}/note`, "mounted");
  const api = shell("sleep 100", { env: { B: "api", C: "api" }, mounts: [{ from: "note", to: "/note" }] });
  const test = { service: "api", env: { C: "test" }, check: "echo $(id -u) $PWD $A $B $C $(cat /note)" };
  const output = (keys: object) => printed(simulate({ services: { api }, test: { ...test, ...keys }, duration: "9s" }));
  expect(output({})).toEqual(["101 /srv image api test mounted"]);
  expect(output({ entrypoint: [], workdir: "/" })).toEqual(["0 / image api test mounted"]);
  expect(() => output({ service: "apy" })).toThrow("there is no service");
});
