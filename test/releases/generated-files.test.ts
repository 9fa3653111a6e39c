/** The previous release writes a file with each of its commands, and both builds must read it to the same verdict. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { slow } from "../cases.ts";
import { emptyFolder, plainEnvironment } from "../cli/cli.ts";
import { ADVICE, isCorrected } from "./differences.ts";
import { comparedBuilds } from "./previous.ts";

/** They are spelled unusually on purpose: with a YAML alias, and with names that are not Latin. */
const INPUTS = {
  "сеть.yaml": `version: 2
protocol: redis-sentinel
duration: 4s
workload: { rate: 5/s, network: &wan { latency: 80ms } }
network: *wan
faults: [{ at: 2s, for: 1s, pause: database-2 }]
expect: { latency.p50: "< 50ms" }
`,
  "故障.yaml": `version: 2
protocol: abd
duration: 3s
workload: { rate: 5/s }
experiment: { repeat: 2, vary: { nodes: [2, 3] } }
`,
  // Whether this fails depends on the transport.
  "preset.yaml": `version: 2
protocol: redis-sentinel
options: { mutant: previous-not-compared }
duration: 80s
workload: { clients: 1, script: [{ at: 0s, client: c1, write: k1 }] }
faults: [{ at: 0s, for: 36s, block: { from: database-1, to: rest } }]
expect: { converged: { within: 40s } }
`,
  "stale.yaml": `version: 2
protocol: lww-register
duration: 1s
workload: { rate: 20/s, keys: 1 }
expect: { linearizable: true }
`,
  "model.yaml": `version: 2
protocol: raft
nodes: 3
options: { mutant: double-vote }
`,
};

/** The arguments with which each command writes its files. */
const WRITERS: Record<string, string[]> = {
  run: ["сеть.yaml"],
  hunt: ["故障.yaml --runs 2", "stale.yaml --runs 2", "quorum-store --runs 2", "abd --runs 2"],
  sweep: ["故障.yaml"],
  shrink: ["preset.yaml DATAGRAMS"],
  explore: ["model.yaml --timeouts 2"],
  assess: ["故障.yaml --runs 1"],
  explain: ["сеть.yaml --runs 1"],
  new: ["scenario"],
};

/** Their files are covered here in another way, or no command reads them. */
const OTHERS = {
  keep: "reads each failure below",
  regressions: "reads each kept failure below, and writes what `hunt` does",
  merge: "reads each journal below, and writes what `hunt` does",
  export: "writes for other tools, except for the link that is made of each trace below",
  diff: "writes what `run` does",
  view: "writes what `run` does",
  maelstrom: "writes what `run` does",
};

/** By the end of a file's name: the commands that read it. */
const READERS: [RegExp, string[]][] = [
  [/\.history\.jsonl$/, ["check FILE --json"]],
  [/\.(hunt|sweep)\.jsonl$/, ["merge FILE --json"]],
  [/\.trace$/, ["export FILE --to link"]],
  [/\.yaml$/, ["run FILE --json --no-trace"]],
  [/\.(html|json|csv|svg|md|gitignore)$/, []],
];

describe("files of the previous release", { ...slow, timeout: 900_000 }, () => {
  const builds = comparedBuilds();

  function command(build: string, cwd: string, line: string) {
    const words = [join(build, ".dist/cli.js"), ...line.split(" ")];
    return spawnSync(process.execPath, words, { cwd, env: plainEnvironment(), encoding: "utf8", maxBuffer: 2 ** 28 });
  }

  /** By command, from the release's own list of its flags. */
  function flagsOf(name: string): string[] {
    const report = readFileSync(join(builds.before, "test/surface/report/flags.txt"), "utf8");
    return [...report.matchAll(/^(\S+) (--[\w-]+)/gm)].flatMap(([, of, flag]) => (of === name ? flag! : []));
  }

  const withLimits = (line: string): string => {
    const flags = flagsOf(line.split(" ")[0]!);
    const limits = ["--workers 1", "--run-timeout 5m"].filter((one) => flags.includes(one.split(" ")[0]!));
    return [line, ...limits].join(" ");
  };

  /** Each build gets a copy of the folder, and `observe` says what else must agree besides the exit code and verdict. */
  function expectSame(folder: string, line: string, observe = (_cwd: string): unknown => undefined): void {
    const [then, today] = [builds.before, builds.now].map((build) => {
      const cwd = emptyFolder();
      cpSync(folder, cwd, { recursive: true });
      const { status, stdout, stderr } = command(build, cwd, withLimits(line));
      const verdict = line.includes("--json") ? JSON.parse(stdout || "{}").verdict : undefined;
      return { stderr, outcome: { status, verdict, observed: observe(cwd) } };
    });
    // `check` refuses the empty history of a counterexample that needs no client.
    if (!line.startsWith("check ")) expect.soft([0, 1, 3], `${line}: ${then!.stderr}`).toContain(then!.outcome.status);
    if (!isCorrected(`stored ${line}`, `exit code ${then!.outcome.status} → ${today!.outcome.status}`))
      expect.soft(today!.outcome, `${line}: ${today!.stderr}${ADVICE}`).toEqual(then!.outcome);
  }

  const filesIn = (cwd: string): string[] =>
    readdirSync(join(cwd, "out"), { recursive: true, encoding: "utf8" }).filter((name) => /\.\w+$/.test(name));

  test("each command that has `--out` is tried", () => {
    const report = readFileSync(join(builds.before, "test/surface/report/flags.txt"), "utf8");
    const writers = [...report.matchAll(/^(\S+) --out\b/gm)].map(([, name]) => name);
    expect(writers.sort()).toEqual([...Object.keys(WRITERS), ...Object.keys(OTHERS)].sort());
  });

  // A release without the setting has only datagrams.
  const keys = readFileSync(join(builds.before, "test/surface/report/scenario-keys.txt"), "utf8");
  const datagrams = keys.includes("network.transport") ? " --set network.transport=datagram" : "";
  const lines = Object.entries(WRITERS).flatMap(([name, all]) =>
    all.map((given) => `${name} ${given.replace(" DATAGRAMS", datagrams)} --out out`),
  );
  test.each(lines)("%s", (line) => {
    const cwd = emptyFolder();
    for (const [name, text] of Object.entries(INPUTS)) writeFileSync(join(cwd, name), text);
    const { stderr } = command(builds.before, cwd, withLimits(line));
    expect(existsSync(join(cwd, "out")) && filesIn(cwd).length > 0, stderr).toBe(true);
    // One file of each kind, such as `.failure.yaml`.
    const kinds = new Map(filesIn(cwd).map((name) => [/(\.[a-z]+)+$/.exec(name.split("/").at(-1)!)![0], name]));
    for (const name of kinds.values()) {
      if (name.endsWith(".assess")) continue;
      const readers = READERS.find(([ending]) => ending.test(name))?.[1];
      expect(readers, `nothing reads ${name}`).toBeDefined();
      for (const reader of readers!) expectSame(cwd, reader.replace("FILE", `out/${name}`));
      if (!name.endsWith(".failure.yaml")) continue;
      expect(command(builds.before, cwd, `keep out/${name} kept`).status).toBe(0);
      expectSame(cwd, "regressions --nearby 0");
    }
    // A build that overlooks a journal starts a second one.
    const journals = (folder: string) => filesIn(folder).filter((name) => /-seed\d+\.(hunt|sweep)\.jsonl$/.test(name));
    if (flagsOf(line.split(" ")[0]!).includes("--resume") && journals(cwd).length > 0)
      expectSame(cwd, `${line} --resume`, (folder) => journals(folder).length);
  });
});
