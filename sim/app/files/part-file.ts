/** The temporary file that is written, and then renamed to its final name. */
import { builtin } from "../../platform/machine.ts";

/** `out/s-seed1.sweep` becomes `out/s-seed1-2.sweep`, so that patterns such as `*.sweep.csv` still match. */
export function numbered(base: string, number: number): string {
  const name = builtin("path").basename(base);
  const dot = name.indexOf(".", 1);
  const at = base.length - (dot < 0 ? 0 : name.length - dot);
  return `${base.slice(0, at)}-${number}${base.slice(at)}`;
}

/** Creates `a.trace.part` for `a.trace`, and returns its path. If another process has that, it is `a-2.trace.part`. */
export function claimPartFile(path: string): string {
  const { closeSync, openSync, statSync } = builtin("fs");
  for (let count = 1; ; count += 1) {
    const part = `${count === 1 ? path : numbered(path, count)}.part`;
    try {
      closeSync(openSync(part, "wx"));
      return part;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
      // No run creates a device or a folder, so the user has put it there.
      if (statSync(part, { throwIfNoEntry: false })?.isFile() === false) return part;
    }
  }
}
