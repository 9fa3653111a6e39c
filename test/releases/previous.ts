/** Builds the last two releases from git. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { isNightly } from "../cases.ts";
import { ROOT } from "../house/source.ts";

/** The commits of the last two releases, and the later's version. Change them after a release, and empty corrected.json. */
const PREVIOUS = "6d6564b7f";
const BEFORE_PREVIOUS = "70403520e";
export const PREVIOUS_VERSION = "0.19.0";

/** Returns its folder. It is built once, with today's `node_modules`. */
export function previousRelease(commit = PREVIOUS): string {
  const folder = join(ROOT, ".splitbrain/releases", commit);
  if (existsSync(folder)) return folder;

  // Several workers may build it at once, so each builds a draft, and the first to finish renames its own.
  const draft = `${folder}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  try {
    const archive = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: 2 ** 28 });
    execFileSync("tar", ["-x", "-C", draft], { input: archive });
    symlinkSync(join(ROOT, "node_modules"), join(draft, "node_modules"));
    execFileSync(process.execPath, ["sim/cli/build.mjs"], { cwd: draft, stdio: "pipe" });
    if (!existsSync(folder)) renameSync(draft, folder);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return folder;
}

/**
 * The folders of the two builds that the tests of generated files and of rules compare. `SPLITBRAIN_TEST_BUILDS=OLD,NEW` names two
 * other built checkouts, to show that a test finds the breaks of an earlier release.
 */
export function comparedBuilds(): { readonly before: string; readonly now: string } {
  const [before, now = ROOT] = process.env["SPLITBRAIN_TEST_BUILDS"]?.split(",").map((one) => resolve(one)) ?? [];
  return { before: before ?? (isNightly ? previousRelease() : ROOT), now };
}

/** The folders of the last two releases, or only the old one of `SPLITBRAIN_TEST_BUILDS`. */
export function earlierBuilds(): string[] {
  const { before } = comparedBuilds();
  const isChosen = process.env["SPLITBRAIN_TEST_BUILDS"] !== undefined;
  return isNightly && !isChosen ? [previousRelease(BEFORE_PREVIOUS), before] : [before];
}

export const versionOf = (build: string): string =>
  JSON.parse(readFileSync(join(build, "package.json"), "utf8")).version;

/** A release's results never change, so each is computed once. `name` must identify the program and how it is run. */
export async function onPreviousRelease<Result>(name: string, compute: () => Promise<Result>): Promise<Result> {
  const file = join(previousRelease(), `.result-${createHash("sha256").update(name).digest("hex")}.json`);
  if (!existsSync(file)) writeFileSync(file, JSON.stringify(await compute()));
  return JSON.parse(readFileSync(file, "utf8"));
}
