/** The order in which test files start. */
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { finishedAt, nightOf } from "./nightly/results.mjs";
import { cpuSecondsOf, tagsOf, testFiles } from "./tiers.mjs";

const PROGRAMS = new Set(testFiles.filter((file) => tagsOf(file).includes("programs")));

function sorted(files: TestSpecification[], rankOf: (file: string) => number): TestSpecification[] {
  const group = ({ project }: TestSpecification): number => project.config.sequence.groupOrder;
  const rank = ({ moduleId }: TestSpecification): number => rankOf(moduleId.slice(moduleId.lastIndexOf("/test/") + 1));
  return files.toSorted((a, b) => group(a) - group(b) || rank(a) - rank(b));
}

/**
 * No worker is then left with a slow file while the others are idle. vitest does this itself from the times of the last
 * run, but a fresh clone has none and goes by file size. Each file of real programs ends the warm workers that the
 * others share (cli/shared-workers.ts), so those files all run first.
 */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const slowFirst = sorted(await super.sort(files), (file) => -(cpuSecondsOf(file) ?? 0));
    return sorted(slowFirst, (file) => Number(!PROGRAMS.has(file)));
  }
}

/** The order of the nightly's queue. Among files without a result, the quickest go first, to give results early. */
export class OldestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { folder } = nightOf(process.env);
    const quickFirst = sorted(files, (file) => cpuSecondsOf(file) ?? 0);
    return sorted(quickFirst, (file) => finishedAt(folder, file));
  }
}
