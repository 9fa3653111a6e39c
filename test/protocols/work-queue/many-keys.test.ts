import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";

test("a note says why dequeues among many keys find no job, and both of its remedies work", () => {
  const [sparse, ...remedied] = [
    "workload: { rate: 10/s, keys: 10000 }",
    "workload: { rate: 10/s, keys: 5 }",
    "workload: { rate: 10/s, keys: 10000 }, options: { workers: 2 }",
  ].map((settings) => run(`{ version: 2, protocol: work-queue, ${settings} }`));
  const note = expect.stringContaining("lower `workload.keys`");
  expect(sparse!.notes).toContainEqual(note);
  expect(remedied.map(({ verdict }) => verdict)).toEqual(["pass", "pass"]);
  expect(remedied.flatMap(({ notes = [] }) => notes)).not.toContainEqual(note);
});
