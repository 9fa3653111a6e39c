/** Each step of a command exists once. */
import { dirname } from "node:path/posix";
import { expect, test } from "vitest";
import { codeOf, importsOf, sourceFiles } from "./source.ts";

const files = sourceFiles("sim", "viz");
const code = new Map(files.map((file) => [file, codeOf(file)]));
const using = (pattern: RegExp): string[] => files.filter((file) => pattern.test(code.get(file)!)).sort();
const outside = (folder: string) => (file: string) => !file.startsWith(folder);

test("only sim/scenario parses a scenario", () => {
  expect(using(/\bparseScenario\(/)).toEqual([
    "sim/app/parse-scenario.ts", // The library's export.
    "sim/scenario/load.ts",
    "sim/scenario/parse.ts",
  ]);
});

test("only sim/run constructs a run", () => {
  // The viewer has another class of this name.
  const own = using(/\bnew Run\(/).filter((file) => importsOf(file).some(({ to }) => to === "sim/run/run.ts"));
  expect(own).toContain("sim/run/drive.ts");
  expect(own.filter(outside("sim/run/"))).toEqual([]);
});

test("a world without a run only continues or boots one, or belongs to a walk or the live cluster", () => {
  expect(using(/\bnew World\(/).filter(outside("viz/live/"))).toEqual([
    "sim/campaign/aim/walk.ts",
    "sim/campaign/swarm/liveness/tolerance.ts",
    "sim/campaign/walks/onward/onward-walk.ts",
    "sim/diagnose/calls/rerun.ts",
    "sim/diagnose/spread/history.ts",
    "sim/observe/clients/pending.ts",
    "sim/run/run.ts",
    "sim/world/world.ts",
  ]);
});

test("no source imports the run that bypasses `drive`", () => {
  const imports = files.filter((file) => importsOf(file).some(({ to }) => to === "sim/run/run.ts"));
  expect(imports.filter((file) => /^import \{[^}]*\brun\b[^}]*\} from/m.test(code.get(file)!))).toEqual([]);
});

test("only the debugger and the real host advance a run that stays open", () => {
  expect(using(/\bopenRun\(/).filter(outside("viz/"))).toEqual(["sim/app/run/real.ts", "sim/services/debug/rerun.ts"]);
});

test("one function adds a fix and an answer to a result", () => {
  expect(using(/\bwith(Cure|Answer)\(/).filter(outside("sim/scenario/"))).toEqual([
    "sim/app/run/second-runs.ts",
    // It words the answer of a stored trace, and starts no run.
    "viz/worker/outcome.ts",
  ]);
});

test("only a job turns a seed into an outcome, and only one function writes a failure's replay", () => {
  expect(using(/\brunScenario\((seed|\{ \.\.\.seed)/)).toEqual([
    // It only checks that a run repeats.
    "sim/app/property/job.ts",
    "sim/campaign/jobs/outcome.ts",
    "sim/campaign/jobs/own-run.ts",
    "sim/campaign/search/run-proposal.ts",
  ]);
  expect(using(/\btraceFailure\(/)).toEqual(["sim/app/hunt/failures.node.ts", "sim/app/property/counterexample.ts"]);
});

test("proposers run nothing, and only the scheduler and the confirmation run their proposals", () => {
  expect(using(/\brunProposal\(/)).toEqual([
    "sim/campaign/search/confirm/overload.ts",
    "sim/campaign/search/confirm/slower-worlds.ts",
    "sim/campaign/search/enough-time.ts",
    "sim/campaign/search/run-proposal.ts",
    "sim/campaign/search/scheduler.ts",
  ]);
});

test("hunt, shrink and explain reach the output folder and the workers only through their host", () => {
  const own = using(/\b(prepareFolder|writeWhole|RunFiles|TraceFile|JournalFile|poolExecutor)\b/);
  expect(own).toContain("sim/app/host.node.ts");
  expect(own.filter((file) => /^sim\/app\/(hunt|explain)\//.test(file))).toEqual([]);
});

test("nothing imports the command line, not even its types", () => {
  const imports = files.filter(outside("sim/cli/")).flatMap(importsOf);
  expect(imports.filter(({ to }) => to.startsWith("sim/cli/"))).toEqual([]);
});

test("the command line's folders form no cycle, not even through types", () => {
  // Each file at the top is a unit of its own, because `main` is above all folders and `exit` below them.
  const unitOf = (file: string): string => (dirname(file) === "sim/cli" ? file : dirname(file));
  const imports = sourceFiles("sim/cli")
    .flatMap(importsOf)
    .filter(({ from, to }) => to.startsWith("sim/cli/") && unitOf(from) !== unitOf(to));
  expect(imports.length).toBeGreaterThan(100);
  let left = imports;
  for (let before = Infinity; left.length < before;) {
    before = left.length;
    const importers = new Set(left.map(({ from }) => unitOf(from)));
    const imported = new Set(left.map(({ to }) => unitOf(to)));
    left = left.filter(({ from, to }) => imported.has(unitOf(from)) && importers.has(unitOf(to)));
  }
  expect(left.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
});

test("outputs render an explanation, and import no part of its finder", () => {
  const imports = files.filter(outside("sim/diagnose/failure/")).flatMap(importsOf);
  expect(imports.filter(({ to }) => to.startsWith("sim/diagnose/failure/handlers/"))).toEqual([]);
});
