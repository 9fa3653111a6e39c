/**
 * The folder that all commands of a test share. A sandbox can write only below its own disk, but only one runs at a
 * time. So the real folder is moved to each sandbox before its turn, which keeps open files and their locks valid.
 */
import { builtin } from "../../../platform/machine.ts";

export const TEST_DIR = "/run/splitbrain-test";

export class SharedFolder {
  #path: string | undefined;

  /** `disk` is the real folder of a sandbox's private files. The sandbox's next reset removes the folder. */
  moveTo(disk: string): void {
    const path = disk + TEST_DIR;
    if (path === this.#path) return;
    const { existsSync, mkdirSync, renameSync } = builtin("fs");
    // A command may have removed the folder itself.
    const exists = this.#path !== undefined && existsSync(this.#path);
    mkdirSync(exists ? builtin("path").dirname(path) : path, { recursive: true });
    if (exists) renameSync(this.#path as string, path);
    this.#path = path;
  }
}
