import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { ENGINE_FLAGS } from "../sim/campaign/workers/engine.ts";
import { changedFiles, reaches } from "./reach.ts";
import { OldestFirst, SlowFirst } from "./sequencer.ts";
import { CI_PARTS, FILE_TAGS, filesOfParts, testFiles } from "./tiers.mjs";

/** See test/cases.ts: who draws more cases has more time for them. */
const times = Math.max(1, Number(process.env["SPLITBRAIN_TEST_CASES"] ?? 1));

const root = fileURLToPath(new URL("..", import.meta.url)).replaceAll("\\", "/");
const hotSource = new RegExp(`^${root.replace(/[^\w/]/g, "\\$&")}(sim|protocols|test/check)/.*(?<!\\.test)\\.ts$`);

const common = {
  setupFiles: "test/setup.ts",
  // Files share the modules that they import, which halves the time of most: a test leaves no global changed.
  isolate: false,
  // Simulations make short-lived objects, so a larger young generation saves garbage collections.
  execArgv: ["--min-semi-space-size=64", "--max-semi-space-size=64", ...ENGINE_FLAGS],
  // Node.js itself loads the built program, and the source that tests spend their time in (see typescript-hooks.mjs).
  // Under vitest's module runner every use of an import is a getter call, which slows simulations and checkers.
  server: { deps: { external: [/\/\.dist\//, hotSource] } },
  // A page answers when it has drawn: what a browser test expects may come a moment later.
  expect: { poll: { timeout: 90_000, interval: 30 } },
  testTimeout: 240_000 * times,
  hookTimeout: 240_000,
  tags: [
    ...Object.entries(FILE_TAGS).map(([name, description]) => ({ name, description })),
    { name: "slow", description: "Runs only in the nightly.", skip: times === 1 },
  ],
};

/** These go last, one at a time, so that other tests cannot starve them. */
const realTime = filesOfParts(["real-time"]);

/** Their core tests need no build. */
const SIMULATOR = /^test\/(kernel|data|runtime|trace|golden|world|check|protocols\/raft)\//;

/** A mode is that of an npm script, or parts of `.ci/run`, such as `long,browser`. Without one, every file runs. */
function filesOfMode(mode: string): readonly string[] {
  if (mode === "quick") return filesOfParts(["core"]).filter((file) => SIMULATOR.test(file));
  if (mode === "full") return filesOfParts(CI_PARTS.filter((part) => part !== "core"));
  if (mode === "changed") {
    const changed = changedFiles(process.env["SPLITBRAIN_TEST_SINCE"] ?? "main");
    return testFiles.filter((file) => reaches(changed, file));
  }
  if (mode === "test" || mode === "nightly") return testFiles;
  const unknown = mode.split(",").find((part) => !CI_PARTS.includes(part));
  if (unknown !== undefined)
    throw new Error(`--mode takes quick, full, changed, ${CI_PARTS.join(", ")}, not ${unknown}`);
  return filesOfParts(mode.split(","));
}

export default defineConfig(({ mode }) => {
  const chosen = filesOfMode(mode);
  const main = { name: "main", include: chosen.filter((file) => !realTime.includes(file)) };
  const include = chosen.filter((file) => realTime.includes(file));
  const last = { name: "real time", include, maxWorkers: 1, sequence: { groupOrder: 1 } };
  const isBrief = mode === "core" || mode === "quick";
  const recorders = mode === "nightly" ? ["./test/nightly/recorder.ts"] : [];
  return {
    root,
    test: {
      reporters: [isBrief ? "minimal" : "default", "./test/progress.ts", "./test/skipped.ts", ...recorders],
      // vitest would leave a core free, which is half of a small machine. `--maxWorkers` overrides this.
      maxWorkers: "100%",
      globalSetup: mode === "quick" ? [] : "test/global-setup.ts",
      sequence: { sequencer: mode === "nightly" ? OldestFirst : SlowFirst },
      projects: [main, last].map((project) => ({ root, test: { ...common, ...project } })),
    },
  };
});
