import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { ENGINE_FLAGS } from "../sim/campaign/workers/engine.ts";
import SlowFirst from "./sequencer.ts";
import { coreFiles, fullGroups } from "./tiers.ts";

/** See test/cases.ts: who draws more cases has more time for them. */
const times = Math.max(1, Number(process.env["SPLITBRAIN_TEST_CASES"] ?? 1));

const root = fileURLToPath(new URL("..", import.meta.url)).replaceAll("\\", "/");
const hotSource = new RegExp(`^${root.replace(/[^\w/]/g, "\\$&")}(sim|protocols|test/check)/.*(?<!\\.test)\\.ts$`);

export const common = {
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
  tags: [{ name: "slow", description: "Runs only in the nightly.", skip: times === 1 }],
};

/** These run clusters of processes on the wall clock. They go last, one at a time, so that other tests cannot starve them. */
const realTime = ["test/real/{run,parts,maelstrom}.test.ts", "test/outside/*.test.ts"];

/** `npm test` has the mode `core`, and `npm run test:full` the mode `full`. Without a mode, every file runs. */
const leftOut: { [mode: string]: string[] } = { core: fullGroups.flatMap(({ files }) => files), full: coreFiles };

export default defineConfig(({ mode }) => {
  const exclude = leftOut[mode] ?? [];
  // vitest would leave a core free, which is half of a small machine.
  const main = { name: "main", include: ["test/**/*.test.ts"], exclude: [...realTime, ...exclude], maxWorkers: "100%" };
  const last = { name: "real time", include: realTime, exclude, maxWorkers: 1, sequence: { groupOrder: 1 } };
  return {
    root,
    test: {
      reporters: ["default", "./test/progress.ts", "./test/skipped.ts"],
      globalSetup: "test/global-setup.ts",
      sequence: { sequencer: SlowFirst },
      projects: [main, last].map((project) => ({ root, test: { ...common, ...project } })),
    },
  };
});
