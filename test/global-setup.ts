/** Builds what the tests of the command line and of the viewer start, where the sources are newer than it. */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

export default function setup(): void {
  if (process.env["SPLITBRAIN_TEST_BUILD"] === "0") return;
  const build = fileURLToPath(new URL("../sim/cli/build.mjs", import.meta.url));
  // The types are left to the test of the package, which needs them and nothing else does.
  const { status } = spawnSync(process.execPath, [build, "--without-types"], { stdio: ["ignore", "ignore", "inherit"] });
  if (status !== 0) throw new Error("the build failed; what it said stands above");
}
