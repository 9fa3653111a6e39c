import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import type { RunResult } from "../../sim/result/result.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "./cli.ts";
import { viewHere } from "./viewing.ts";

const scenario = `version: 1
protocol: lww-register
nodes: 2
duration: 10s
workload: { clients: 1, rate: 100/s }
expect: { invariants: true }
`;

function folder(text = scenario): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), text);
  return cwd;
}

/** Commands run in this process, so this counts against their memory. */
const ballast: Uint8Array[] = [];
beforeAll(() => {
  ballast.push(new Uint8Array(40 * 2 ** 20));
  return () => void ballast.pop();
});

describe.each([
  ["--run-events", "10", "the limit of 10 events (raise it with --run-events)"],
  ["--run-memory", "32MiB", "the limit of 32 MiB of memory (raise it with --run-memory)"],
])("a run that exceeds %s", (option, limit, sentence) => {
  it.each(["run", "explain", "export", "diff"])("makes %s say so and exit 3", slow, async (command) => {
    const cwd = folder();
    const { code, stdout, stderr } = await splitbrain([command, "s.yaml", option, limit], { cwd });
    expect(`${stdout}${stderr}`.replace(/\s+/g, " ")).toContain(sentence);
    expect(code).toBe(3);
    expect(existsSync(join(cwd, ".splitbrain"))).toBe(command === "run");
  });
});

it("view shows the part that ran, says that it was aborted, and exits 3", async () => {
  const { stop } = await viewHere(["s.yaml", "--run-events", "10", "--no-open", "--quiet"], folder());
  expect(await stop()).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^warning: the run was aborted at .*--run-events/) as string,
  });
});

it("explain says why the run in a trace was aborted, and does not take an aborted rerun for a changed program", async () => {
  const cwd = folder(scenario.replace("10s", "1s"));
  await splitbrain(["run", "s.yaml", "--run-events", "10", "--out", "short"], { cwd });
  await splitbrain(["run", "s.yaml", "--set", 'expect={ latency.p50: "< 1ns" }', "--out", "whole"], { cwd });
  for (const args of [["short/s-seed1.trace"], ["whole/s-seed1.trace", "--run-events", "10"]]) {
    const { code, stderr } = await splitbrain(["explain", ...args], { cwd });
    expect({ code, stderr }).toEqual({ code: 3, stderr: expect.stringContaining("the limit of 10 events") as string });
  }
});

it.each(["run", "explain", "export", "diff", "view --no-open --port 0"])(
  "%s names --run-timeout when a handler does not return",
  slow,
  async (command) => {
    const cwd = folder(
      "{ version: 1, protocol: ./stuck.mjs, nodes: 1, duration: 1s, workload: { operations: { read: 1 } } }",
    );
    writeFileSync(
      join(cwd, "stuck.mjs"),
      "export default { name: 'stuck', boot: () => ({}), onMessage: {}, onRequest: { read() { for (;;); } } };",
    );
    const { code, stderr } = await splitbrain([...command.split(" "), "s.yaml", "--run-timeout", "100ms"], { cwd });
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("--run-timeout") as string });
  },
);

it("a question is not answered from a run that was aborted", async () => {
  const question =
    "question: { asks: How many?, answer: '{operations.invoked} operations.', change: { duration: 100s } }\n";
  const cwd = folder(`${scenario.replace("10s", "200ms")}${question}`);
  const resultWith = async (events: string): Promise<RunResult> =>
    JSON.parse((await splitbrain(["run", "s.yaml", "--run-events", events, "--json"], { cwd })).stdout) as RunResult;
  const [neither, firstOnly] = [await resultWith("10"), await resultWith("2000")];
  expect([neither.verdict, neither.question]).toEqual(["unknown", undefined]);
  expect(firstOnly).toMatchObject({ verdict: "unknown", warnings: [expect.stringContaining("--run-events")] });
  expect(firstOnly.question).toEqual({
    asks: "How many?",
    answer: `${firstOnly.metrics["operations.invoked"]} operations.`,
  });
});
