import { expect, test } from "vitest";
import { splitbrain } from "../cli.ts";
import { folderWith, moduleWith, withModule } from "../hunting.ts";

test("a hunt prints its report although its worker is slow to end", async () => {
  const ignoring = `if (process.send !== undefined) process.on("SIGTERM", () => {});\n${moduleWith("")}`;
  const cwd = folderWith({ "mine.js": ignoring, "mine.yaml": withModule });
  const { stdout } = await splitbrain(["hunt", "mine.yaml", "--runs", "1", "--workers", "1"], { cwd, isApart: true });
  expect(stdout).toMatch(/^hunt: verdict=\w+ runs=1 /m);
});
