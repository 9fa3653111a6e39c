import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { entriesIn, itemsIn } from "../../sim/campaign/ledger/ledger.ts";
import type { HuntResult } from "../../sim/app/hunt/result.ts";
import { formatHunt } from "../../sim/cli/hunt/report.ts";
import { paintFor } from "../../sim/cli/output/terminal.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { withLongerLimits } from "../time-limits.ts";
import { outputsIn, emptyFolder, splitbrain } from "./cli.ts";
import { hasFirstRuns, startHeld } from "./held.ts";
import { broken, folderWith, huntJson, moduleWith, quick, withModule, withoutTime, type Hunted } from "./hunting.ts";
import { isNightly, slow } from "../cases.ts";

describe("splitbrain hunt", () => {
  it("without a failure exits 0, and says what so many clean runs are worth", async () => {
    const cwd = folderWith({ "quick.yaml": quick });
    const { code, stdout, stderr } = await splitbrain(["hunt", "quick.yaml", "--runs", "6"], { cwd });
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    for (const part of ["PASS: no failure in 6 runs", "Checked: ", "Not tested: "]) expect(stdout).toContain(part);
    expect(stdout.trimEnd().split("\n").length).toBeLessThanOrEqual(10);
    const verbose = await splitbrain(["merge", ".splitbrain", "--verbose"], { cwd });
    for (const part of ["raft · 6 runs from seed 1", "Injected faults", "Protocol events"]) expect(verbose.stdout).toContain(part);
    // The rule of three: 3 in 6.
    expect(stdout.trimEnd().split("\n").at(-1)).toMatch(/^hunt: verdict=pass runs=6 failures=0 failed-runs=0 without-verdict=0 events=\d+ first-seed=1 ended=runs\b/);
  });

  it("stops at the first failure with exit code 1, and `run` on what it leaves fails the same way", async () => {
    const cwd = folderWith({ "broken.yaml": broken });
    const { code, result } = await huntJson(["broken.yaml"], cwd);
    expect([code, result.verdict, result.ended, result.outcomes.fail, result.failures.length]).toEqual([1, "fail", "failure", 1, 1]);
    const [failure] = result.failures;
    const seed = result.firstSeed + result.runs - 1;
    const { seed: fileSeed } = parse(readFileSync(join(cwd, failure?.scenario as string), "utf8")) as { seed: number };
    const stem = `.splitbrain/broken-quorum-off-by-one-seed${fileSeed}${fileSeed === seed ? "" : `-hunt${seed}`}`;
    expect(failure).toMatchObject({ seed, reproduced: true, runs: 1, scenario: `${stem}.failure.yaml` });
    for (const file of [failure?.scenario, failure?.trace, failure?.history]) expect(existsSync(join(cwd, file as string)), file).toBe(true);

    const file = parse(readFileSync(join(cwd, failure?.scenario as string), "utf8")) as { readonly options: { readonly mutant: string }; readonly faults: readonly object[] };
    expect([file.options.mutant, file.faults.length]).toEqual(["quorum-off-by-one", failure?.faults]);
    expect(file.faults.some((fault) => "random" in fault)).toBe(false);

    const again = await splitbrain(["run", failure?.scenario as string, "--json"], { cwd });
    const run = JSON.parse(again.stdout) as RunResult;
    expect([again.code, run.verdict, run.metrics["operations.invoked"]]).toEqual([1, "fail", failure?.operations]);
    expect(run.violations.map(({ invariant, message }) => [invariant, message])).toContainEqual([failure?.name, failure?.message]);
  });

  it("finds the same violations of Raft's invariants with one worker as with three", slow, async () => {
    const args = ["broken.yaml", "--runs", "5", "--keep-going", "--workers"];
    const [one, three] = (await Promise.all(["1", "3"].map((workers) => huntJson([...args, workers], folderWith({ "broken.yaml": broken }))))) as [Hunted, Hunted];
    expect(withoutTime(three.result)).toEqual(withoutTime(one.result));
    const { failures, outcomes, runs, ended } = one.result;
    expect([one.code, runs, ended, failures.length > 0]).toEqual([1, 5, "runs", true]);
    expect(failures.reduce((sum, failure) => sum + failure.runs, 0)).toBe(outcomes.fail);
  });

  it("keeps the scenario's own faults, and adds a random schedule", async () => {
    const own = `${quick}faults: [{ at: 1s, for: 200ms, isolate: n1, name: mine }]\n`;
    const added = (await huntJson(["own.yaml", "--runs", "3"], folderWith({ "own.yaml": own }))).result.faults;
    expect(added["isolate"]?.runs).toBe(3);
    expect(Object.keys(added).length).toBeGreaterThan(2);
  });

  it("does not ask under added random faults what was expected of metrics under the scenario's own, and says so", async () => {
    const strict = quick.replace("linearizable: true", 'linearizable: true, availability: "> 50%", latency.p99: "< 1h"');
    const asking = `${withModule}expect: { latency.p99: "< 1us" }\n`;
    const cwd = folderWith({ "strict.yaml": strict, "asked.yaml": asking, "mine.js": moduleWith("") });
    const { code, result } = await huntJson(["strict.yaml", "--runs", "2"], cwd);
    const leftOut = ({ ledger }: HuntResult) => entriesIn(ledger, "limits", "skipped").map(({ name }) => name);
    expect([code, leftOut(result)]).toEqual([0, ["availability", "latency.p99"]]);
    const asked = await huntJson(["asked.yaml", "--runs", "2"], cwd);
    expect([asked.code, leftOut(asked.result), asked.result.failures[0]?.name]).toEqual([1, [], "latency.p99"]);
  });

  it("asks for what the protocol promises where the scenario expects nothing, and says what it asked for", async () => {
    const promising = moduleWith('return ctx.reply(request, { type: "ok", value: 7 });', 'model: "kv", promises: { linearizable: true },');
    const cwd = folderWith({ "mine.js": promising, "mine.yaml": withModule });
    const { code, result } = await huntJson(["mine.yaml", "--runs", "1"], cwd);
    expect([code, result.expected, result.failures.map(({ name }) => name)]).toEqual([1, ["invariants", "linearizable"], ["linearizable"]]);
  });

  it("takes --seed, --set and --mutant as `run` does, and adds no second random schedule", async () => {
    const cwd = folderWith({ "quick.yaml": quick });
    const { result } = await huntJson(["quick.yaml", "--runs", "2", "--seed", "40", "--set", "faults=[{ random: { kinds: [crash] } }]", "--mutant", "denial-resets-timer"], cwd);
    expect([result.firstSeed, Object.keys(result.faults)]).toEqual([40, ["crash"]]);
    expect([result.mutant, result.files.journal]).toEqual(["denial-resets-timer", ".splitbrain/quick-denial-resets-timer-seed40.hunt.jsonl"]);
  });

  it("ends when its time is over, without a failure with exit code 0", () => withLongerLimits(async (scale) => {
    const cwd = folderWith({ "quick.yaml": quick });
    const { code, result } = await huntJson(["quick.yaml", "--time", `${scale}s`], cwd);
    expect([code, result.ended, result.verdict]).toEqual([0, "time", "pass"]);
    expect(result.runs).toBeGreaterThan(0);
    const { stdout } = await splitbrain(["merge", ".splitbrain"], { cwd });
    expect(stdout).toMatch(/PASS: no failure in \d+ runs? \(stopped at the time limit\)/);
  }));

  it("on Ctrl-C keeps and reports what was finished, with exit code 130", async () => {
    const cwd = folderWith({ "quick.yaml": quick });
    const held = await startHeld(["hunt", "quick.yaml", "--runs", "100000", "--workers", "1", "--json"], cwd, ".splitbrain/quick-seed1.hunt.jsonl", hasFirstRuns(6));
    const { code, stdout } = await held.signal("SIGINT");
    const result = JSON.parse(stdout) as { readonly interrupted: boolean; readonly ended: string; readonly runs: number };
    expect([code, result.interrupted, result.ended]).toEqual([130, true, "interrupted"]);
    expect(result.runs).toBeGreaterThan(5);
  });

  it("on Ctrl-C before the first run says so, with exit code 130", async () => {
    const cwd = folderWith({ "mine.js": `${moduleWith("")}process.kill(process.pid, "SIGINT");`, "mine.yaml": withModule });
    const { code, stdout, stderr } = await splitbrain(["hunt", "mine.yaml", "--workers", "1"], { cwd, isApart: true });
    expect([code, stdout + stderr]).toEqual([130, expect.stringMatching(/interrupted/i) as string]);
  });

  it.each([
    [["--reporter", "junti"], "--reporter cannot be 'junti', did you mean `junit`?"],
    [["--json", "--time", "0s"], "--time must be at least 1ms"],
    [["--audit", "--mutant", "quorum-off-by-one"], "--audit and --mutant cannot be used together"],
    [["--mutant", "all", "--keep-going"], "--mutant all and --keep-going cannot be used together"],
    [["--mutant", "quorum"], "quorum"],
    [["--set", "faults=[{ random: {} }]", "--set", "duration=600ms"], "random"],
    [["--set", "duration=600ms"], "cannot add random faults to quick.yaml: these random faults have"],
  ])("refuses %s", async (args, message) => {
    const cwd = folderWith({ "quick.yaml": quick });
    const { code, stdout, stderr } = await splitbrain(["hunt", "quick.yaml", ...args], { cwd });
    expect([code, stderr]).toEqual([2, expect.stringContaining(args.includes("--json") ? "" : message) as string]);
    expect(stdout).toEqual(args.includes("--json") ? expect.stringContaining(message) : "");
    expect(readdirSync(cwd)).toEqual(["quick.yaml"]);
  });
});

describe("a hunt over a module of one's own", () => {
  it("counts a worker that dies, a run that comes to a stop and one that never ends " +
    "as that seed's outcome, and goes on",
    slow, () => withLongerLimits(async (scale) => {
    const read = `const which = state.reads === 1 ? ctx.pick([0, 1, 2, 3]) : 3;
      if (which === 0) process.exit(3);
      if (which === 1) for (;;);
      if (which === 2) ctx.setTimer("spin", [0, 0]);`;
    const cwd = folderWith({ "mine.js": moduleWith(read, `onTimer: { spin: (state, ctx) => ctx.setTimer("spin", [0, 0]) },`), "mine.yaml": withModule });
    // These four seeds draw each of the four.
    const { code, result } = await huntJson(["mine.yaml", "--seed", "13", "--runs", "4", "--run-events", "2000", "--run-timeout", `${400 * scale}ms`], cwd);
    expect([code, result.verdict, result.runs, result.outcomes]).toEqual([3, "unknown", 4, { pass: 1, fail: 0, unknown: 0, endless: 1, died: 2, error: 0 }]);
    expect(result.withoutVerdict.map(({ seed, kind, message }) => `${seed} ${kind}: ${message.replace(/[\d.,]+/g, "#")}`)).toEqual([
      "13 died: a handler did not return within #s: n#'s onRequest#read# after # events# at #ms of virtual time",
      "15 died: the worker exited with code #",
      "16 endless: still running after # events# at #ms of virtual time; its last inputs were mostly n#'s timer spin",
    ]);
    const [loop, exit] = result.withoutVerdict.map(({ message }) => message);
    expect(loop).toContain(`within ${0.4 * scale}s: n1's onRequest.read, after `);
    expect(exit).toBe("the worker exited with code 3");

    const text = formatHunt(result, { paint: paintFor(false, {}, false), columns: 80, program: "splitbrain" });
    const again = await splitbrain(/rerun +.*?splitbrain (run .*)/.exec(text)![1]!.split(" "), { cwd });
    expect(again.stderr.replace(/\s+/g, " ")).toContain(/n1's onRequest\.read, after \d+ events/.exec(loop!)![0]);
  }));

  it("whose module reads the machine's clock says where, as `run` does, with the seed", async () => {
    const cwd = folderWith({ "mine.js": moduleWith("if (ctx.pick([0, 1, 2]) === 0) Date.now();"), "mine.yaml": withModule });
    const { code, stdout, stderr } = await splitbrain(["hunt", "mine.yaml", "--runs", "10"], { cwd });
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(/^mine\.js:10:\d+: a protocol cannot call `Date\.now` \(with seed \d+\)\n 10 \| {7}if/);
  });

  it("whose handler throws has the failure and a scenario in another folder that finds the module", async () => {
    const cwd = folderWith({ "here/mine.js": moduleWith('if (state.reads === 3) throw new Error("the third");'), "here/mine.yaml": withModule });
    const { code, result } = await huntJson(["here/mine.yaml", "--runs", "3", "--out", "else/where"], cwd);
    expect([code, result.failures[0]?.seed, result.failures[0]?.scenario]).toEqual([1, 1, "else/where/mine-seed1.failure.yaml"]);
    expect(result.failures[0]?.message).toContain("the third");
    expect((await splitbrain(["run", result.failures[0]?.scenario as string, "--quiet"], { cwd })).code).toBe(1);
  });

  // After a few endless loops, the shrinker gives each attempt only 100 ms. That limit has no option, so the test can only be repeated.
  it("whose handler loops endlessly in a smaller cluster still has its failure shrunk", { ...slow, retry: 2 }, async () => {
    const read = `let other;
      do other = ctx.pick(ctx.nodes); while (other === ctx.self);
      if (state.reads === 2) throw new Error("the second");`;
    const cwd = folderWith({ "mine.js": moduleWith(read), "mine.yaml": withModule.replace("nodes: 1", "nodes: 3") });
    const { code, result } = await huntJson(["mine.yaml", "--runs", "1"], cwd);
    expect([code, result.failures.map(({ operations, faults }) => [operations, faults])]).toEqual([1, [[2, 0]]]);
    expect(parse(readFileSync(join(cwd, result.failures[0]?.scenario as string), "utf8"))).toMatchObject({ nodes: 2 });
  });

  it("says of a failure that depends on more than its seed that it does", async () => {
    // A variable of the module outlives a run: the second one in a worker fails, and none does by itself.
    const cwd = folderWith({ "mine.js": moduleWith("if (state.reads === 1 && kept.count++ > 0) throw new Error('again');"), "mine.yaml": withModule });
    const text = await splitbrain(["hunt", "mine.yaml", "--runs", "4", "--workers", "1"], { cwd });
    expect(text.stdout.replace(/\s+/g, " ")).toMatch(/\(seed 2\).* The protocol probably keeps state between runs/);
  });
});

describe("a hunt's reporters", () => {
  it("junit: the document is all there is on standard output, and the summary line goes to standard error", async () => {
    const { code, stdout, stderr } = await splitbrain(["hunt", "quick.yaml", "--runs", "2", "--reporter", "junit"], { cwd: folderWith({ "quick.yaml": quick }) });
    expect(code).toBe(0);
    expect(stdout).toMatch(/^<\?xml version="1.0" encoding="UTF-8"\?>\n<testsuites [^]*<\/testsuites>\n$/);
    expect(stderr).toMatch(/^hunt: verdict=pass runs=2 [^\n]*\n$/);
  });

  it("github: a notice, the summary line, and the page of the workflow's run", async () => {
    const cwd = folderWith({ "quick.yaml": quick });
    await splitbrain(["hunt", "quick.yaml", "--runs", "2"], { cwd });
    const env = { GITHUB_STEP_SUMMARY: join(cwd, "summary.md") };
    const { stdout } = await splitbrain(["merge", ".splitbrain", "--reporter", "github"], { cwd, env });
    const [warning, ...rest] = stdout.split(/(?<=\n)/);
    expect(warning).toContain("::warning title=splitbrain hunt::`progress` was never checked");
    expect(rest.join("")).toMatch(/^::notice title=splitbrain hunt::Quick: pass, no failure in 2 runs [^\n]*\nhunt: verdict=pass [^\n]*\n$/);
    expect(readFileSync(join(cwd, "summary.md"), "utf8")).toMatch(/^### splitbrain hunt\n\nQuick: pass, no failure in 2 runs/);
  });

  it("json: as --json", slow, async () => {
    const { stdout } = await splitbrain(["hunt", "quick.yaml", "--runs", "2", "--reporter", "json"], { cwd: folderWith({ "quick.yaml": quick }) });
    expect(JSON.parse(stdout)).toMatchObject({ version: 1, scenario: "Quick", protocol: "raft", verdict: "pass", runs: 2, failures: [] });
    expect(itemsIn(JSON.parse(stdout).ledger, "rare conditions")).toContain("prevote.denied");
  });
});

describe("a scenario from standard input", () => {
  it("is hunted too, and --quiet prints the summary line alone", slow, async () => {
    const cwd = emptyFolder();
    const { code, stdout, stderr } = await splitbrain(["hunt", "-", "--runs", "2", "--workers", "1", "--quiet"], { cwd, input: quick });
    expect([code, stdout, stderr]).toEqual([0, expect.stringMatching(/^hunt: verdict=pass runs=2 [^\n]*\n$/) as string, ""]);
    expect(outputsIn(join(cwd, ".splitbrain"))).toEqual(["quick-seed1.hunt.jsonl"]);
  });
});

it("a hunt whose faults match no node has tested nothing, and claims no bound on the failure rate", async () => {
  const cwd = folderWith({ "quick.yaml": `${quick}faults: [{ random: { nodes: role(consumer) } }]\n` });
  const { code, stdout } = await splitbrain(["hunt", "quick.yaml", "--runs", "2", "--json"], { cwd });
  const { verdict, faults, outcomes } = JSON.parse(stdout) as HuntResult;
  expect([code, verdict, faults, outcomes.pass]).toEqual([3, "unknown", {}, 2]);
});

it.each([
  ["role(consumer)", "{ at: 1s, for: 100ms, crash: n1 }", true],
  ["all", "{ at: 1s, for: 100ms, crash: n1 }", false],
  ["role(consumer)", "{ every: 1s, between: [0s, 2s], for: 100ms, flaky: { nodes: n1, loss: 1% } }", true],
].slice(0, isNightly ? 3 : 2))("a hunt warns if only its fixed faults take effect: random on %s, and %s", async (nodes, fixed, warns) => {
  const faults = `faults: [{ random: { nodes: ${nodes}, kinds: [crash] } }, ${fixed}]\n`;
  const { result } = await huntJson(["quick.yaml", "--runs", "2"], folderWith({ "quick.yaml": quick + faults }));
  expect(result.verdict).toBe("pass");
  expect((result.warnings ?? []).some((text) => text.startsWith("no random fault affected any node"))).toBe(warns);
});
