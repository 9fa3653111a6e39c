/** Tests against programs that we did not write. `.ci/run` installs them. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { test } from "vitest";

export function findProgram(name: string): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** A test that needs programs on the PATH. Without one it is skipped, or fails if SPLITBRAIN_REQUIRE_PROGRAMS=1. */
export function programTest(
  programs: readonly string[],
  name: string,
  body: () => Promise<void> | void,
  options = {},
): void {
  test(name, options, async ({ skip }) => {
    const missing = programs.filter((program) => findProgram(program) === undefined);
    if (missing.length === 0) return body();
    const message = `not found on the PATH: ${missing.join(", ")}`;
    if (process.env["SPLITBRAIN_REQUIRE_PROGRAMS"] === "1") throw new Error(message);
    skip(message);
  });
}

/** For a program that Debian does not have. `.ci/run` may be unable to install it, so without it the test is skipped. */
export function condaTest(program: string, name: string, body: () => Promise<void> | void, options = {}): void {
  test(name, options, async ({ skip }) => {
    if (findProgram(program) === undefined) skip(`not found on the PATH: ${program}`);
    await body();
  });
}
