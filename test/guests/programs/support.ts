import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { onTestFinished, test, vi } from "vitest";
import { requirePlatform } from "../../../sim/guests/programs/build.ts";
import { findIn } from "../../../sim/guests/programs/search-path.ts";
import type { RunOptions } from "../../../sim/run/run.ts";
import { simulator } from "../../services/servers/support.ts";

/** Without Linux, a compiler and the programs in `needs` it is skipped, or fails if SPLITBRAIN_REQUIRE_PROGRAMS=1. */
export function programTest(
  name: string,
  body: () => Promise<void> | void,
  needs: string[] = [],
  tags: string[] = [],
): void {
  test(name, { tags }, async ({ skip }) => {
    try {
      requirePlatform("`command`");
      for (const program of ["cc", ...needs])
        if (findIn([program]) === undefined) throw new Error(`${program} is not installed`);
    } catch (error) {
      if (process.env["SPLITBRAIN_REQUIRE_PROGRAMS"] === "1") throw error;
      skip((error as Error).message);
    }
    await body();
  });
}

export function stubEnv(variables: { [name: string]: string }): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

export function compileC(source: string, folder: string, name: string, ...flags: string[]): void {
  execFileSync("cc", ["-Wall", "-Werror", "-pthread", ...flags, source, "-lm", "-o", join(folder, name)], {
    cwd: folder,
  });
}

/** Runs one command to its end. `output` has only what it printed. */
export function runCommand(folder: string, command: string | string[], scenario = {}, options?: Partial<RunOptions>) {
  const result = simulator(folder)({ services: { one: { command, restart: "no" } }, ...scenario }, options);
  return {
    ...result,
    output: result.lines.slice(0, -1).filter((line) => !line.includes("is not a node of this scenario")),
    exit: result.lines.at(-1),
  };
}

/** pyenv's `python3` is a slow shell script. */
export const PYTHON = findIn(["python3"], ["/usr/bin"]) ?? "python3";
