import { expect, it } from "vitest";
import { slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith } from "../hunting.ts";

const question = "work-queue/consumer-dies-before-acknowledging";

it("a run prints the question, its answer, and what the answer is with another setting", async () => {
  const { code, stdout } = await splitbrain(["run", question], { cwd: folderWith({}) });
  expect(code).toBe(0);
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /half a minute to come back\? .* It completed 30\.\ds after it was enqueued\. With options\.lease=5s: The job was redelivered and completed 5\.\d+s after/,
  );
});

it("a sweep of a question measures, and holds no cell to what the answer's run expects", slow, async () => {
  const { code, stdout } = await splitbrain(["sweep", question, "--runs", "1"], { cwd: folderWith({}) });
  expect([code, stdout.includes("PASS: 4 runs (4 passed)")]).toEqual([0, true]);
});

it("lists questions under the names that run takes", async () => {
  const { stdout } = await splitbrain(["list", "questions", "--json"], { cwd: folderWith({}) });
  const listed = JSON.parse(stdout) as { readonly name: string; readonly summary: string }[];
  expect(listed.length).toBeGreaterThanOrEqual(12);
  expect(listed.find(({ name }) => name === question)?.summary).toBe(
    "My consumer crashed. Why does its job take half a minute to come back?",
  );
});
