/**
 * Gives every program the same PATH. The user's own would change a run, because its length moves a program's memory and
 * its order changes the number of lookups. Whatever the user's PATH adds to the standard folders is linked from LINKS.
 *
 * For example, with `~/.cargo/bin` on the user's PATH, `/splitbrain/bin/cargo` links to `~/.cargo/bin/cargo`. A "shim"
 * here is a script of a version manager such as pyenv, which chooses the real program when it runs.
 */
import { builtin } from "../../platform/machine.ts";
import { statusOf } from "./search-path.ts";
import { posixQuoted } from "../../text/shell.ts";

export const LINKS_ROOT = "/splitbrain";
const LINKS = `${LINKS_ROOT}/bin`;
/** Like LINKS, but for the user's PATH without the folders of shims. */
const UNSHIMMED = `${LINKS_ROOT}/unshimmed`;
const STANDARD = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
export const FIXED_PATH = [LINKS, ...STANDARD].join(":");

export interface Link {
  /** The program, by the path that other programs see. */
  readonly target: string;
  /** Set if a symbolic link would not work. The link is then this script, which executes the target. */
  readonly wrapper: string | undefined;
}

/** By their paths, as programs see them. */
export type Links = ReadonlyMap<string, Link>;

const SHELL_SHEBANG = /^#! *\S*\/(env +)?(ba|da|k|z)?sh( .*)?(?=\n)/;
const hasShims = (folder: string): boolean => folder.endsWith("/shims");

/** The result of `attempt`, or `fallback` if it throws. */
function orElse<T>(fallback: T, attempt: () => T): T {
  try {
    return attempt();
  } catch {
    return fallback;
  }
}

function isExecutable(path: string): boolean {
  const { accessSync, constants } = builtin("fs");
  if (statusOf(path)?.isFile() !== true) return false;
  return orElse(false, () => {
    accessSync(path, constants.X_OK);
    return true;
  });
}

/** The file's `#!` line, if it names a shell. */
function shellShebang(path: string): string | undefined {
  const { openSync, readSync, closeSync } = builtin("fs");
  const fd = openSync(path, "r");
  const start = Buffer.alloc(256);
  readSync(fd, start);
  closeSync(fd);
  return SHELL_SHEBANG.exec(String(start))?.[0];
}

/**
 * The script to use in place of a symbolic link, if a link would not work. A shell script may look for files next to
 * `$0`, and Python finds its virtual environment in the same way.
 */
function wrapperOf(folder: string, seenFolder: string, name: string): string | undefined {
  const shebang = orElse(undefined, () => shellShebang(`${folder}/${name}`));
  const isVirtualPython = /^(python|pypy)/.test(name) && statusOf(`${folder}/../pyvenv.cfg`) !== undefined;
  if (shebang === undefined && !isVirtualPython && !hasShims(folder)) return undefined;

  // A shim removes its own folder from the PATH and searches again, so it would find this wrapper and loop. To prevent
  // that, the wrapper replaces LINKS in the PATH by the shim's folder and UNSHIMMED.
  const unshim = `PATH="\${PATH%%${LINKS}*}"${posixQuoted(`${seenFolder}:${UNSHIMMED}`)}"\${PATH#*${LINKS}}"`;
  return [
    shebang ?? "#!/bin/sh",
    ...(hasShims(folder) ? [`case $PATH in *${LINKS}*) ${unshim} ;; esac`] : []),
    `exec ${posixQuoted(`${seenFolder}/${name}`)} "$@"\n`,
  ].join("\n");
}

/** For each name, the folders that have it, in their order and with symbolic links resolved. */
function foldersByProgram(folders: readonly string[]): Map<string, { folder: string; real: string }[]> {
  const { readdirSync, realpathSync } = builtin("fs");
  const places = new Map<string, { folder: string; real: string }[]>();
  for (const folder of folders) {
    const place = { folder, real: orElse(folder, () => realpathSync(folder)) };
    for (const name of orElse([], () => readdirSync(folder))) places.set(name, [...(places.get(name) ?? []), place]);
  }
  return places;
}

/**
 * With these links, FIXED_PATH finds the same programs as `folders`. `seenPathOf` maps a real path to the program's.
 */
export function linksFor(folders: readonly string[], seenPathOf: (real: string) => string): Links {
  const standard = foldersByProgram(STANDARD);
  const links = new Map<string, Link>();
  const addLinks = (linkFolder: string, sources: readonly string[]): void => {
    for (const [name, places] of foldersByProgram(sources)) {
      const standardFolder = standard.get(name)?.[0]?.real;
      const firstMatch = places.find(
        ({ folder, real }) => real === standardFolder || isExecutable(`${folder}/${name}`),
      );
      // No link is needed if the user's PATH leads to the same program as the standard folders.
      if (firstMatch === undefined || firstMatch.real === standardFolder) continue;

      const { folder } = firstMatch;
      const link = { target: `${seenPathOf(folder)}/${name}`, wrapper: wrapperOf(folder, seenPathOf(folder), name) };
      links.set(`${linkFolder}/${name}`, link);
    }
  };

  addLinks(LINKS, folders);
  const unshimmed = folders.filter((folder) => !hasShims(folder));
  if (unshimmed.length < folders.length) addLinks(UNSHIMMED, unshimmed);
  return links;
}

/** The path of the wrapper script for this program. Undefined if it has a plain link or none. */
export const wrapperFor = (links: Links, name: string): string | undefined =>
  links.get(`${LINKS}/${name}`)?.wrapper === undefined ? undefined : `${LINKS}/${name}`;

/** Creates the links below `root`. */
export function writeLinks(root: string, links: Links): void {
  const { mkdirSync, symlinkSync, writeFileSync } = builtin("fs");
  for (const folder of [LINKS, UNSHIMMED]) mkdirSync(root + folder, { recursive: true });
  for (const [path, { target, wrapper }] of links) {
    if (wrapper === undefined) symlinkSync(target, root + path);
    else writeFileSync(root + path, wrapper, { mode: 0o755 });
  }
}
