import fs, { realpathSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { emptyFolder } from "../../cli/cli.ts";

/** Links `outside` to a real folder, whose file `now` changes at every request to a supervisor. */
export function withChangingFile(cwd: string): string {
  const folder = realpathSync(emptyFolder());
  const [file, { writeSync }] = [fs.openSync(join(folder, "now"), "w"), fs];
  let count = 1_000_000;
  const change = () => writeSync(file, `${(count += 1)}\n`, 0);
  change();
  const spy = vi.spyOn(fs, "writeSync").mockImplementation((...args) => change() && writeSync(...args));
  onTestFinished(() => {
    spy.mockRestore();
    fs.closeSync(file);
  });
  fs.symlinkSync(folder, join(cwd, "outside"));
  return cwd;
}
