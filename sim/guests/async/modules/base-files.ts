/**
 * The files that a node's disk starts with: those of packages, the project's source files, and any that the scenario
 * lists. They are read on first use and never written. Their contents stay out of the journal (the log of the node's
 * changes to its disk), and so out of traces.
 *
 * A `path` is on the node's disk, and a `real` path is on the host's. A path's kind is "file", "folder", "unlisted" (it
 * is in the project but left off the disk), or "" (it does not exist). The "flat" layout is that of `defineNode`, whose
 * disk has only packages and listed files.
 */
import { getOrAdd } from "../../../data/maps.ts";
import { withMachine } from "../../../platform/guard.ts";
import type { BaseKind } from "../bridge.ts";
import { builtin } from "../../../platform/machine.ts";
import { isInPackage, type Layout } from "./layout.ts";

const SOURCE_FILE_NAME = /\.[cm]?[jt]sx?$|^package\.json$/;
const MAX_DEPTH = 8;

export class BaseFiles {
  readonly #layout: Layout;
  readonly #listed: readonly string[];
  readonly #kinds = new Map<string, BaseKind>();
  readonly #contents = new Map<string, Uint8Array>();

  /** `listed` are real paths of files and folders. */
  constructor(layout: Layout, listed: readonly string[] = []) {
    const { realpathSync } = builtin("fs");
    const { basename, dirname, join } = builtin("path");
    this.#layout = layout;
    this.#listed = listed.map((real) => layout.pathOf(join(realpathSync(dirname(real)), basename(real))));
  }

  kindOf(path: string): BaseKind {
    const kind = this.#kinds.get(path) ?? this.#classify(path);
    // A missing path in a package is not cached, because loading that package on demand may add its folder later.
    if (kind !== "" || !isInPackage(path)) this.#kinds.set(path, kind);
    return kind;
  }

  #classify(path: string): BaseKind {
    const { isFlat, mounts } = this.#layout;
    const real = this.#layout.realOf(path);
    const isInsidePath = (other: string): boolean => other.startsWith(`${path}/`);
    const isFolder = real === undefined ? undefined : statOf(real)?.isDirectory();

    // The ancestors of a listed path or of a mount point exist, even if the host has no such folder.
    if (this.#listed.some(isInsidePath)) return "folder";
    if (real === undefined || isFolder === undefined) {
      const isVisibleMount = (mount: string): boolean => isInsidePath(mount) && (!isFlat || isInPackage(mount));
      return [...mounts.keys()].some(isVisibleMount) ? "folder" : "";
    }

    const isIncluded = isInPackage(`${path}/`) || this.#listed.some((listed) => `${path}/`.startsWith(`${listed}/`));
    if (isIncluded) return isFolder ? "folder" : "file";

    // Of the rest of the project, only source files and their folders are included.
    if (isFlat) return "";
    if (isFolder) return hasSources(real, 0) ? "folder" : "unlisted";
    return SOURCE_FILE_NAME.test(builtin("path").basename(real)) ? "file" : "unlisted";
  }

  /** The names in a folder, sorted, including those that are unlisted. */
  list(folder: string): string[] {
    const real = this.#layout.realOf(folder);
    const prefix = folder === "/" ? folder : `${folder}/`;
    const mounted = [...this.#layout.mounts.keys(), ...this.#listed].filter((path) => path.startsWith(prefix));
    const names = new Set([
      ...(real === undefined ? [] : entriesOf(real).map(({ name }) => name)),
      ...mounted.map((path) => path.slice(prefix.length).split("/")[0] as string),
    ]);
    // The working directory of `defineNode` starts empty.
    if (this.#layout.isFlat && !isInPackage(prefix)) names.delete("node_modules");
    return [...names].filter((name) => this.kindOf(prefix + name) !== "").sort();
  }

  read(path: string): Uint8Array {
    // `withMachine` allows access to the real clock. graceful-fs, which a user's tests may have loaded, reads it
    // whenever a file is closed.
    return getOrAdd(this.#contents, path, () =>
      withMachine(() => builtin("fs").readFileSync(this.#layout.realOf(path) as string)),
    );
  }
}

function statOf(real: string): { isDirectory(): boolean } | undefined {
  try {
    const stats = builtin("fs").statSync(real);
    return stats.isFile() || stats.isDirectory() ? stats : undefined;
  } catch {
    return undefined;
  }
}

function entriesOf(real: string): { readonly name: string; isDirectory(): boolean }[] {
  try {
    return builtin("fs").readdirSync(real, { withFileTypes: true });
  } catch {
    return [];
  }
}

/**
 * Whether a folder has source files at any depth. Folders of data or reports change between runs, so they stay off
 * the disk.
 */
function hasSources(real: string, depth: number): boolean {
  const { basename, join } = builtin("path");
  if (depth > MAX_DEPTH || basename(real).startsWith(".")) return false;
  const entries = entriesOf(real);
  return (
    entries.some(({ name }) => SOURCE_FILE_NAME.test(name)) ||
    entries.some((entry) => entry.isDirectory() && hasSources(join(real, entry.name), depth + 1))
  );
}
