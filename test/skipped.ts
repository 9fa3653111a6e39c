/** Ends a test run by saying what it skipped, and why. */
import type { Reporter, TestCase, TestModule, Vitest } from "vitest/node";
import { fullGroups } from "./tiers.ts";

function reasonFor(test: TestCase): string {
  const result = test.result();
  if (result.state === "skipped" && result.note !== undefined) return result.note;
  if (test.tags.includes("slow")) return "marked slow; `npm run nightly` runs them";
  return `not applicable here, or only for the nightly, in ${test.module.relativeModuleId}`;
}

export default class Skipped implements Reporter {
  #isCore = false;
  #isFiltered = false;
  /** The nightly leaves a file's other tests to `.ci/run`. */
  #isOnlySlow = false;

  onInit({ config, vite }: Vitest): void {
    this.#isCore = vite.config.mode === "core";
    this.#isFiltered = config.testNamePattern !== undefined;
    this.#isOnlySlow = String(config.tagsFilter) === "slow";
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    if (this.#isFiltered) return;
    const reasons = modules
      .filter((module) => module.ok())
      .flatMap((module) => [...module.children.allTests("skipped")])
      .filter((test) => !this.#isOnlySlow || test.tags.includes("slow"))
      .map(reasonFor);
    const print = (count: number, text: string): void => console.log(`${String(count).padStart(5)}  ${text}`);
    if (reasons.length > 0) console.log("Skipped tests:");
    for (const reason of new Set(reasons)) print(reasons.filter((other) => other === reason).length, reason);
    if (!this.#isCore) return;
    console.log("Left to `npm run test:full`:");
    for (const { reason, files } of fullGroups) print(files.length, `files that ${reason}`);
  }
}
