import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { emptyFolder } from "../cli/cli.ts";
import { read, ROOT } from "./source.ts";

/** A project without git, in which no file is listed yet. */
function emptyProject() {
  const cwd = emptyFolder();
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  };
  const lint = (...args: string[]) =>
    spawnSync(process.execPath, [join(ROOT, "test/house/lint.mjs"), ...args], { cwd, encoding: "utf8" });

  write("test/house/unformatted.txt", "");
  write("test/house/exempt.txt", "");
  return { write, lint };
}

test("without git, the linter checks every source file but the listed ones", () => {
  const { write, lint } = emptyProject();
  for (const file of ["sim/old.ts", "sim/new file.ts", "node_modules/a/a.js", ".dist/cli.js", "notes.txt"]) {
    write(file, "export const  a=1\n");
  }
  write("test/house/unformatted.txt", "sim/old.ts\n");
  expect(lint("--list").stdout).toBe("sim/new file.ts\n");
  expect(lint().status).toBe(1);
  write("sim/new file.ts", "export const a = 1;\n");
  expect(lint().status).toBe(0);
});

test.each([
  ["id-denylist", "export const twice = (one: number) => 2 * one;\n"],
  ["no-nested-ternary", "export const sign = (x: number) => (x > 0 ? 1 : x < 0 ? -1 : 0);\n"],
  ["curly", `export function check(isBad: boolean) {\n  if (isBad)\n    throw new Error("${"x".repeat(90)}");\n}\n`],
])("%s applies to a file unless it is exempt", (rule, source) => {
  const { write, lint } = emptyProject();
  write("sim/a.ts", source);
  expect(lint()).toMatchObject({ status: 1, stdout: expect.stringContaining(rule) });

  write("test/house/exempt.txt", "sim/a.ts\n");
  expect(lint().status).toBe(0);
});

/** Lower it when you remove files from the list. Never raise it. */
const MOST_EXEMPT_FILES = 2001;

test("the list of exempt files only shrinks, and names only files that exist", () => {
  const exempt = read("test/house/exempt.txt").trimEnd().split(/\r?\n/);
  expect(exempt.length).toBeLessThanOrEqual(MOST_EXEMPT_FILES);
  expect(exempt.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
});
