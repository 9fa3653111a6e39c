/** The files that loading a scenario reads, for `--watch`. */
import { statSync } from "node:fs";
import { dirname, resolve, sep } from "node:path";

/** Editors save in place or by renaming, and a file may not exist yet. */
function versionOf(path: string): string {
  try {
    const { ino, size, mtimeMs, ctimeMs } = statSync(path);
    return `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
  } catch {
    return "missing";
  }
}

let collecting: Inputs | undefined;

/** Call it before reading the file, so that no save is missed. */
export const noteInput = (path: string): void => collecting?.add(path);
export const isCollectingInputs = (): boolean => collecting !== undefined;

export class Inputs {
  readonly #versions = new Map<string, string>();

  get paths(): string[] {
    return [...this.#versions.keys()];
  }

  add(file: string): void {
    const path = resolve(file);
    const isInPackage = path.includes(`${sep}node_modules${sep}`);
    if (!isInPackage && !this.#versions.has(path)) this.#versions.set(path, versionOf(path));
  }

  /** A folder changes when a file is created in it, such as one that an import did not find. */
  addFolders(): void {
    for (const path of this.paths) this.add(dirname(path));
  }

  changed(): string | undefined {
    return this.paths.find((path) => versionOf(path) !== this.#versions.get(path));
  }
}

export async function collectInputs<Result>(inputs: Inputs, load: () => Promise<Result>): Promise<Result> {
  collecting = inputs;
  try {
    return await load();
  } finally {
    collecting = undefined;
  }
}
