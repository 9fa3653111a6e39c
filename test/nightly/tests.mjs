/** Selects the test files of a part, and runs them. */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { PATHS } from "./parts.mjs";
import { GENERATED, importsReaching } from "./seeded.mjs";

/**
 * The part's files in which the nightly does more than `.ci/run`. Those in `generated` have tests whose cases
 * depend on the seed or the size, or that moved.json names.
 * Of those in `slow`, only the tests with that tag run.
 * @param {string} root
 * @param {string} part
 */
export function filesOf(root, part) {
  const files = readdirSync(join(root, "test"), { recursive: true, encoding: "utf8" })
    .map((name) => name.replaceAll("\\", "/"))
    .filter((name) => name.endsWith(".test.ts") && !name.includes("node_modules"))
    .filter((name) => Object.entries(PATHS).find(([, path]) => path.test(name))?.[0] === part)
    .map((name) => `test/${name}`);
  const reaches = (file, roots) => importsReaching(roots, resolve(root, file)).length > 0;
  const isSlow = (file) =>
    reaches(file, ["slow"]) || /\btags: [^\]]*"slow"/.test(readFileSync(join(root, file), "utf8"));
  const moved = JSON.parse(readFileSync(new URL("moved.json", import.meta.url), "utf8"));
  const generated = files.filter((file) => file in moved || reaches(file, GENERATED));
  return { generated, slow: files.filter((file) => !generated.includes(file) && isSlow(file)) };
}

/** Returns the exit code. `extra` has further arguments for vitest. */
export function testPart(root, part, { cases, seed }, extra) {
  const { generated, slow } = filesOf(root, part);
  const vitest = [join(root, "node_modules/vitest/vitest.mjs"), "run", "--config", "test/vitest.config.ts", ...extra];
  const env = { ...process.env, SPLITBRAIN_TEST_CASES: cases, SPLITBRAIN_TEST_SEED: seed };
  // The comparisons with outside systems have further cases if the nightly has installed those.
  if (part !== "outside") Object.assign(env, { SPLITBRAIN_TEST_ONLY_NEW: "1" });
  const passes = (files, ...flags) =>
    files.length === 0 ||
    spawnSync(process.execPath, [...vitest, ...files, ...flags], { cwd: root, stdio: "inherit", env }).status === 0;
  return [passes(generated), passes(slow, "--tags-filter", "slow")].every(Boolean) ? 0 : 1;
}
