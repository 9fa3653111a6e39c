/** Copies the project for an instance, where no overlay is allowed. */
import { builtin, displayPath } from "../async/machine.ts";
import { ProgramError } from "./errors.ts";
import { statusOf } from "./search-path.ts";

const MAX_BYTES = 500_000_000;
const MAX_FILES = 50_000;
const MAX_LINKS = 32;
const DEPENDENCIES = new Set(["node_modules", ".git", ".splitbrain"]);

const isDependency = (path: string, name: string): boolean =>
  DEPENDENCIES.has(name) || statusOf(`${path}/pyvenv.cfg`) !== undefined;

/** Returns the folders that were linked instead, such as `node_modules`. The program cannot write to those. */
export function copyProject(project: string, target: string): string[] {
  const { cpSync, lstatSync, symlinkSync } = builtin("fs");
  const { basename, relative } = builtin("path");
  const linked: string[] = [];
  const total = { bytes: 0, files: 0 };
  const filter = (from: string, to: string): boolean => {
    const status = lstatSync(from);
    if (status.isDirectory() && from !== project && isDependency(from, basename(from)) && linked.length < MAX_LINKS) {
      symlinkSync(from, to);
      linked.push(relative(project, from));
      return false;
    }
    if ((total.bytes += status.size) <= MAX_BYTES && (total.files += 1) <= MAX_FILES)
      return status.isDirectory() || status.isFile() || status.isSymbolicLink();
    throw new ProgramError(
      `${displayPath(project)} is too large to copy for each instance: the limits are 500 MB and 50,000 files`,
      "Move the scenario to a smaller folder, or allow user namespaces, with which nothing is copied.",
    );
  };
  cpSync(project, target, { recursive: true, filter, preserveTimestamps: true, verbatimSymlinks: true });
  return linked;
}
