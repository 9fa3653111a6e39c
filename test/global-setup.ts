/** Updates the build. The viewer and the other pages are rebuilt only if one of the chosen test files uses them. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { TestProject } from "vitest/node";
import { ROOT } from "./house/source.ts";
import { needsPages } from "./reach.ts";

export default function setup({ vitest }: TestProject): void {
  if (process.env["SPLITBRAIN_TEST_BUILD"] === "0") return;
  const chosen = vitest.state.getPaths().map((path) => relative(ROOT, path).replaceAll("\\", "/"));
  const withPages = !existsSync(join(ROOT, ".dist/viewer")) || chosen.some(needsPages);
  // The types are left to the test of the package, which needs them and nothing else does.
  const build = [join(ROOT, "sim/cli/build.mjs"), withPages ? "--without-types" : "--only-code"];
  const { status } = spawnSync(process.execPath, build, { stdio: ["ignore", "ignore", "inherit"] });
  if (status !== 0) throw new Error("the build failed; see its errors above");
}
