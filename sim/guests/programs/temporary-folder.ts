/** The disks of real programs are in the real temporary folder. If that is full, no verdict means anything. */
import { builtin } from "../../platform/machine.ts";
import { ProgramError } from "./errors.ts";

const MIN_FREE_BYTES = 256 << 10;

export const fullFolderError = (): ProgramError =>
  new ProgramError(
    `the temporary folder ${builtin("os").tmpdir()} is full, and it holds the disks of real programs`,
    "Free some space, or set TMPDIR to another folder.",
  );

/** For failures without an error number: a store to a mapped file gets SIGBUS. */
export function isTemporaryFolderFull(): boolean {
  try {
    const { bavail, bsize, blocks, files, ffree } = builtin("fs").statfsSync(builtin("os").tmpdir());
    return (blocks > 0 && bavail * bsize < MIN_FREE_BYTES) || (files > 0 && ffree === 0);
  } catch {
    return false;
  }
}
