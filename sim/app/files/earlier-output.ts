/**
 * Recognizes output that its folder's record does not list, as 0.18 and earlier kept no record. Journals, traces and
 * saved failures state their release. A table or a page does not, so it goes with such a file of the same scenario.
 */
import { builtin } from "../../platform/machine.ts";
import { isEarlier } from "../../scenario/versions/release.ts";

/** The group is the scenario's slug, with which all of its output starts. */
export const OUTPUT_NAME = /^(.+?)(?:-seed\d+[.-]|\.(?:failure|original|counterexample|stuck|assess)\b)/;

const STATES_RELEASE = /\.(trace|yaml|(hunt|sweep)\.jsonl)$/;
/** As a header has it, or a scenario. */
const RELEASE = /"program":"([\d.]+)"|^writtenBy: (\S+)/m;
const START_BYTES = 1 << 16;

function releaseOfFile(path: string): string | undefined {
  const { closeSync, openSync, readSync, statSync } = builtin("fs");
  if (!statSync(path).isFile()) return undefined;

  const start = Buffer.alloc(START_BYTES);
  const file = openSync(path, "r");
  try {
    const [, ofHeader, ofScenario] = RELEASE.exec(start.toString("latin1", 0, readSync(file, start))) ?? [];
    return ofHeader ?? ofScenario;
  } finally {
    closeSync(file);
  }
}

export function isOfEarlierRelease(path: string): boolean {
  const { basename, dirname, join } = builtin("path");
  // An assessment has its scenarios in a folder.
  const output = dirname(path).endsWith(".assess") ? dirname(path) : path;
  const slug = OUTPUT_NAME.exec(basename(output))?.[1];
  if (slug === undefined) return false;

  const folder = dirname(output);
  const isOfScenario = (name: string): boolean => name.startsWith(slug) && OUTPUT_NAME.test(name);
  try {
    const companions = builtin("fs").readdirSync(folder).filter(isOfScenario);
    return companions.some((name) => STATES_RELEASE.test(name) && isEarlier(releaseOfFile(join(folder, name))));
  } catch {
    // A file whose origin cannot be read stays where it is.
    return false;
  }
}
