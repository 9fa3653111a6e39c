/** The command line, the library, `assertProperty` and the browser's worker give the same account. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { runAlone } from "../../sim/app/run/run.ts";
import { scenarioFrom } from "../../viz/workerRun.ts";
import { assertProperty, defineInvariant, InputError, run } from "../../sim/index.ts";
import { Run } from "../../sim/run/run.ts";
import { answerTask } from "../../viz/worker/experiment.ts";
import { doTask } from "../../viz/worker/tasks.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith, huntJson } from "../cli/hunting.ts";

const ask = (task: object) => (doTask({ task, modules: [] } as never) as any).done;

test("every caller reports a fix that fails", slow, async () => {
  const source = JSON.stringify({
    version: 1,
    protocol: "raft",
    duration: "3s",
    network: { latency: "1ms..5ms" },
    workload: { clients: 3, rate: "40/s", keys: { count: 1 } },
    faults: [{ at: "1s", for: "1s", isolate: "leader" }],
    expect: { linearizable: true },
    incident: {
      date: "2020-01-01",
      source: "https://example.com",
      cure: { "options.mutant": "local-reads" },
      cured: { linearizable: true },
    },
  });
  const cwd = folderWith({ "s.yaml": source });
  const command = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout);
  const library = run(source);
  expect([command.verdict, library.verdict]).toEqual(["fail", "fail"]);
  expect(library.cured?.digest).toBe(command.cured.digest);
  const browser = ask({ type: "fix", scenario: { name: "s", source }, result: library, verify: true });
  expect(JSON.stringify(browser)).toContain("linearizable");
  const { result: hunt } = await huntJson(["s.yaml", "--runs", "1"], cwd);
  const failure = { name: "linearizable", message: expect.stringMatching(/^With the fix: /), reproduced: true };
  expect(hunt).toMatchObject({ verdict: "fail", failures: [failure] });
  expect((await splitbrain(["run", hunt.failures[0]!.scenario], { cwd })).code).toBe(1);
});

test("the browser and the command line both say that a hunt without any response shows nothing", async () => {
  const faults = [{ at: "0s", isolate: "all" }, { random: {} }];
  const source = JSON.stringify({ protocol: "raft", duration: "2s", workload: { rate: "5/s" }, faults });
  const task = { scenario: { name: "s", source }, isStorm: true };
  const outcomes = [0, 1].map((index) => ask({ ...task, type: "seed", index, seed: index + 1 }));
  expect(ask({ ...task, type: "ledger", outcomes }).join()).toContain("No operation got a response");

  const { result } = await huntJson(["s.yaml", "--runs", "2"], folderWith({ "s.yaml": source }));
  expect(result.ledger).toContainEqual(expect.objectContaining({ dimension: "responses", status: "unknown" }));
});

test("the editor refuses what a run refuses", () => {
  const source = "{ version: 1, protocol: kafka, options: { linger: 5ns } }";
  expect(() => run(source)).toThrow(InputError);
  expect(ask({ type: "read", scenario: { name: "s", source } }).mistakes).toHaveLength(1);
});

test("assertProperty names a field that an invariant never found", slow, async () => {
  const invariants = [defineInvariant("terms", (node: any) => node.log.every((entry: any) => entry.epoch >= 1))];
  await expect(assertProperty("raft", { invariants, search: "basic", runs: 2, out: folderWith({}) })).rejects.toThrow(
    "epoch",
  );
});

const questioned = {
  version: 1,
  protocol: "raft",
  duration: "1s",
  workload: { clients: 1, rate: "20/s" },
  expect: { linearizable: true },
  question: { asks: "How many messages?", answer: "{messages.sent} messages.", change: { nodes: 5 } },
};

test("every caller gives the same answers to a question", async () => {
  const source = JSON.stringify(questioned);
  const cwd = folderWith({ "s.yaml": source });
  const command = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout);
  expect(command.question.changed).toMatch(/^[\d,]+ messages/);
  expect(command.question.changed).not.toBe(command.question.answer);
  expect(run(source).question).toEqual(command.question);
  const { result } = runAlone(scenarioFrom(source, { name: "s", seed: undefined }));
  expect(ask({ type: "fix", scenario: { name: "s", source }, result, verify: true }).answer).toBe(
    command.question.changed,
  );
});

/** The library's `run` has no limit on events, and that of `assertProperty` is too high for a test, so this adds one. */
function abortAfter(steps: number): void {
  const { advance } = Run.prototype;
  const spy = vi.spyOn(Run.prototype, "advance").mockImplementation(function (this: Run, most, untilNs) {
    const hasMore = advance.call(this, this.isOver ? most : Math.min(most, steps - this.world.steps()), untilNs);
    if (!hasMore || this.isOver || this.world.steps() < steps) return hasMore;
    this.giveUp("it exceeded the test's limit");
    return false;
  });
  onTestFinished(() => spy.mockRestore());
}

test("no caller passes a run that was cut off, or gives it a second run", async () => {
  const source = JSON.stringify({ ...questioned, experiment: { repeat: 1 } });
  const cwd = folderWith({ "s.yaml": source });
  const command = async (name: string) =>
    JSON.parse((await splitbrain([name, "s.yaml", "--run-events", "30", "--json"], { cwd })).stdout);
  const [ran, swept] = [await command("run"), await command("sweep")];
  expect([ran.verdict, ran.question?.changed]).toEqual(["unknown", undefined]);
  expect([swept.verdict, swept.outcomes.endless]).toEqual(["unknown", 1]);

  const scenario = { name: "s", source };
  const { result } = runAlone(
    scenarioFrom(source, { name: "s", seed: undefined }),
    { purpose: "report" },
    { mostEvents: 30 },
  );
  expect([result.verdict, result.digest]).toEqual([ran.verdict, ran.digest]);
  expect(ask({ type: "fix", scenario, result, verify: false })).toMatch(/^Not run/);

  const sweep = async (task: object) =>
    ((await answerTask({ task: { ...task, scenario }, modules: [] } as never)) as any).done;
  const { plan } = await sweep({ type: "sweep-plan" });
  const outcome = await sweep({
    type: "sweep-job",
    plan: { ...plan, mostEvents: 30 },
    job: { index: 0, seed: swept.seed },
  });
  expect(outcome.kind).toBe("endless");
  expect((await sweep({ type: "sweep-report", seeds: 1, outcomes: [outcome] })).page.verdict).toBe(swept.verdict);

  abortAfter(30);
  const library = run(source);
  expect([library.verdict, library.digest, library.question?.changed]).toEqual(["unknown", ran.digest, undefined]);
  const property = assertProperty("raft", { search: "basic", runs: 2, out: cwd });
  await expect(property).rejects.toThrow(/^No run failed, but .*still running/);
});

test("of a run that was cut off, every caller counts a violated invariant, and no other check", async () => {
  const cwd = folderWith({
    "mine.ts": `import { defineInvariant } from "splitbrain";\nexport default [defineInvariant("mine", (node) => node.term === 0)];`,
  });
  const silent = { "messages.sent": "== 0" };
  const scenario = { version: 1, protocol: "raft", duration: "60s", expect: silent };
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify(scenario));
  const command = async (...flags: string[]) =>
    JSON.parse((await splitbrain(["run", "s.yaml", "--run-events", "300", "--json", ...flags], { cwd })).stdout);
  const verdicts = [(await command()).verdict, (await command("--set=invariants=./mine.ts")).verdict];
  expect(verdicts).toEqual(["unknown", "fail"]);

  abortAfter(300);
  const invariants = [defineInvariant("mine", (node: any) => node.term === 0)];
  expect([run(scenario).verdict, run(scenario, { invariants }).verdict]).toEqual(verdicts);
  const options = { runs: 1, nodes: [3], faults: [], duration: "60s", expect: silent, out: cwd };
  await expect(assertProperty("raft", options)).rejects.toThrow(/^No run failed, but .*still running/);
  await expect(assertProperty("raft", { ...options, invariants })).rejects.toThrow(/^“mine” was violated/);
});

test("every caller fails the scenario that assertProperty shrinks, even under fake timers", slow, async () => {
  const out = folderWith({});
  const options = { out, search: "basic" as const, runs: 1, nodes: [3], expect: { "messages.sent": "== 0" } };
  vi.useFakeTimers();
  const { message } = await assertProperty("raft", options)
    .then(
      () => ({ message: "" }),
      (error) => error,
    )
    .finally(() => vi.useRealTimers());
  expect(message).toMatch(/“messages.sent” was violated[^]*shrunk to 0 faults/);
  const file = readdirSync(out).find((name) => name.endsWith(".failure.yaml"))!;
  const source = readFileSync(join(out, file), "utf8");
  const command = JSON.parse((await splitbrain(["run", file, "--json"], { cwd: out })).stdout);
  expect(file).toContain(command.digest.slice(0, 6));
  expect(run(source)).toMatchObject({ verdict: "fail", digest: command.digest });
  const browser = ask({ type: "seed", scenario: { name: "s", source }, seed: command.seed });
  expect(browser).toMatchObject({ kind: "fail", digest: command.digest, failures: [{ name: "messages.sent" }] });

  // `keep` stores the run before shrinking too.
  const original = readFileSync(join(out, file.replace(".failure", ".original")), "utf8");
  expect(original).toMatch(/^version: 2\n[^]*\nfaults:/);
  expect(run(original).verdict).toBe("fail");
});
