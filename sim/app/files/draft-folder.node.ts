/** An output that is a folder. Its files are published one by one, so whatever the user has added to it stays. */
import { mkdirSync, mkdtempSync, readdirSync, statSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { discard } from "./output.node.ts";
import { freeName, publish } from "./ownership.ts";

export class DraftFolder {
  /** A new temporary folder, in which the caller writes the files. */
  readonly path: string;
  readonly #usual: string;

  constructor(usual: string) {
    this.#usual = usual;
    this.path = mkdtempSync(`${usual}.part-`);
  }

  /** Returns the folder that the files went to, and their paths. */
  publish(): { readonly path: string; readonly files: readonly string[] } {
    const entries = readdirSync(this.path, { recursive: true, encoding: "utf8" });
    const names = entries.filter((name) => statSync(join(this.path, name)).isFile());
    const endings = names.map((name) => sep + name);
    const folder = freeName(this.#usual, endings);

    for (const name of names) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      publish(join(this.path, name), join(folder, name));
    }
    return { path: folder, files: names.map((name) => join(folder, name)) };
  }

  discard(): void {
    discard(this.path, { recursive: true });
  }
}
