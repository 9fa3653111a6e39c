import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { jsonLines, RAFT } from "../export/traces.ts";
import { outputsIn, emptyFolder, splitbrain } from "./cli.ts";

const TRACE = ".splitbrain/small-seed1.trace";

async function withTrace() {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "small.yaml"), `version: 1\n${RAFT}`);
  const cli = (line: string) => splitbrain(line.split(" "), { cwd });
  await cli("run small.yaml");
  return { cwd, cli };
}

test("a scenario and its trace export to the same bytes in every format", async () => {
  const { cwd, cli } = await withTrace();
  for (const to of ["openmetrics", "otlp", "zipkin", "logs", "perfetto", "shiviz", "jepsen", "parquet"]) {
    const bytesOf = async (what: string, out: string) => {
      const { file, folder } = JSON.parse((await cli(`export ${what} --to ${to} --out ${out} --json`)).stdout);
      return readFileSync(join(cwd, file ?? `${folder}/events.parquet`));
    };
    expect((await bytesOf(TRACE, "a")).equals(await bytesOf("small.yaml", "b")), to).toBe(true);
  }
  expect(outputsIn(join(cwd, "a")).length).toBe(8);
});

test("an exported Jepsen history gets the verdict of the run's own history", async () => {
  const cwd = emptyFolder();
  await splitbrain(["export", "raft/stale-reads", "--to", "jepsen", "--out", "out"], { cwd });
  const { code, stdout } = await splitbrain(["check", join("out", outputsIn(join(cwd, "out"))[0]!), "--no-lattice"], {
    cwd,
  });
  expect([code, stdout]).toEqual([1, expect.stringMatching(/linearizab/i)]);
});

test("logs filters by node, level, time and operation, and --start shifts the clock", async () => {
  const { cli } = await withTrace();
  const linesOf = async (flags: string) => jsonLines((await cli(`logs ${TRACE} --json ${flags}`)).stdout);
  const all = await linesOf("--level debug");
  expect(await linesOf("--level debug --node n1,c2")).toEqual(all.filter(({ node }) => node === "n1" || node === "c2"));
  expect(await linesOf("--level warn")).toEqual(all.filter(({ level }) => level === "warn" || level === "error"));
  expect(await linesOf("--level debug --since 1s --until 1500ms")).toEqual(
    all.filter((line) => line.time_ns >= 1e9 && line.time_ns <= 1.5e9),
  );
  const ofOperation = all.filter(({ operation }) => operation === 7);
  expect(await linesOf("--operation 7")).toEqual(ofOperation);
  expect(await linesOf(`--operation ${ofOperation[0].trace_id}`)).toEqual(ofOperation);
  for (const start of ["2031-02-03T05:00:00+01:00", "2031-02-03T04:00", "1927857600"])
    expect((await linesOf(`--start ${start}`))[0].time).toBe("2031-02-03T04:00:00.000000000Z");
});

test("wrong options are input errors that name the cause", async () => {
  const { cli } = await withTrace();
  for (const [line, message] of [
    [`export ${TRACE} --to otlp --start 2026-02-30`, "--start takes a time"],
    [`export ${TRACE} --to otlp --start 1767225600000`, "--start takes a time"],
    [`export ${TRACE} --to otlp --at 1s`, "--at cannot be used with --to otlp"],
    [`export ${TRACE} --to otlp --seed 2`, "--seed cannot be used with a trace"],
    [`export ${TRACE} --start now`, "--start cannot be used with --to html"],
    [`logs ${TRACE} --node n9`, "no node or client 'n9'"],
    [`logs ${TRACE} --since 2s --until 1s`, "--since 2s is after --until 1s"],
    ["logs missing.trace", "does not exist"],
  ] as const)
    expect(await cli(line), line).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});
