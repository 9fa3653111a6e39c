/** moved.json has, by file, each slow test that only the nightly runs, and the test that covers its feature in CI. */
import { readFileSync } from "node:fs";
import type { RunnerTask, TestContext } from "vitest";
import { isNightly } from "../cases.ts";

const moved: Record<string, Record<string, string>> = JSON.parse(
  readFileSync(new URL("moved.json", import.meta.url), "utf8"),
);

const testsIn = (task: RunnerTask): RunnerTask[] => ("tasks" in task ? task.tasks.flatMap(testsIn) : [task]);

export function skipIfMoved({ task, skip }: TestContext): void {
  const ofFile = moved[task.file.name] ?? {};
  if (isNightly || !Object.hasOwn(ofFile, task.name)) return;
  const cover = ofFile[task.name]!;
  if (cover in ofFile || !testsIn(task.file).some(({ name, tags }) => name === cover && !tags?.includes("slow")))
    throw new Error(`test/nightly/moved.json says that “${cover}” covers this test, but CI does not run that one`);
  skip();
}

const repeated = new Map<string, [number, number][]>();

/** For the nightly: skips a test that CI has run with the same inputs. */
export async function skipIfRepeated({ task, skip }: TestContext): Promise<void> {
  const { file, location, name, tags } = task;
  if (location === undefined || tags?.includes("slow") || Object.hasOwn(moved[file.name] ?? {}, name)) return;
  const { unseededLines } = await import("./seeded.mjs");
  if (!repeated.has(file.name)) repeated.set(file.name, unseededLines(file.filepath));
  if (repeated.get(file.name)!.some(([first, last]) => first <= location.line && location.line <= last)) skip();
}
