import { expect, it } from "vitest";
import { splitbrain } from "./cli.ts";
import { folderWith, moduleWith } from "./hunting.ts";

it("a passing hunt of a module that declares no checks says so, and names its unreached conditions", async () => {
  const cwd = folderWith({ "mine.js": moduleWith("", 'sometimes: { evicted: "An entry is evicted." },') });
  const { code, stdout } = await splitbrain(["hunt", "./mine.js", "--runs", "3", "--workers", "1"], { cwd });
  const text = stdout.replace(/\s+/g, " ");
  expect(code).toBe(0);
  expect(text).toContain("warning: no invariant or guarantee was checked");
  expect(text).toContain("Checked: only that no handler throws.");
  expect(text).toContain("undeclared guarantees (consistency, progress); unreached condition (evicted)");
});
