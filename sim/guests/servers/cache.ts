/** The user's cache of the compiled library and supervisor, and of each PostgreSQL version's empty cluster. */
import { builtin } from "../async/machine.ts";
import { ServerError } from "./errors.ts";
import { findIn } from "./programs.ts";

const SOURCES = ["shared.h", "preload.c", "supervisor.c", "mirror.c"];
const BUILDS = [
  ["-shared", "-fPIC", "preload.c", "-ldl", "-o", "preload.so"],
  ["supervisor.c", "mirror.c", "-o", "supervisor"],
];
const INSTALL_COMPILER = "Install one with `sudo apt-get install gcc libc6-dev`, or set CC to its path.";

export const shortHash = (text: string): string =>
  builtin("crypto").createHash("sha256").update(text).digest("hex").slice(0, 16);

function sourceFolder(): string {
  const { dirname, join } = builtin("path");
  const file = builtin("url").fileURLToPath(import.meta.url);
  if (file.endsWith(".ts")) return join(dirname(file), "native");
  return join(file.slice(0, file.lastIndexOf("/.dist/")), "sim/guests/servers/native");
}

/** Whatever is in it gets executed, so it must be private. A user without a home folder gets one under /tmp. */
function privateFolder(): string {
  const { mkdirSync, lstatSync } = builtin("fs");
  const { join, resolve } = builtin("path");
  const { XDG_CACHE_HOME, HOME } = process.env;
  const user = process.geteuid?.();
  const cacheHome = XDG_CACHE_HOME || (HOME && join(HOME, ".cache"));
  let folder = resolve(cacheHome || "/dev/null", "splitbrain", `servers-${user}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch {
    folder = resolve(builtin("os").tmpdir(), `splitbrain-cache-${user}`);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }
  const status = lstatSync(folder);
  if (status.isDirectory() && status.uid === user && (status.mode & 0o077) === 0) return folder;
  const hint = "Remove it, or set XDG_CACHE_HOME to another folder.";
  throw new ServerError(`the cache ${folder} must be a folder that only you can access`, hint);
}

/** Under root, the server's user reads an entry through an inherited descriptor, not through the private parent. */
function makeReadable(path: string): void {
  const { lstatSync, chmodSync, readdirSync } = builtin("fs");
  const status = lstatSync(path);
  if (status.isSymbolicLink()) return;
  chmodSync(path, status.mode & 0o100 ? 0o755 : 0o644);
  if (status.isDirectory()) for (const name of readdirSync(path)) makeReadable(`${path}/${name}`);
}

/** Creates the folder `path` unless it exists. Several processes may try at once: the first to finish wins. */
export function ensureEntry(path: string, fill: (folder: string) => void): void {
  const { existsSync, mkdtempSync, renameSync, rmSync } = builtin("fs");
  if (existsSync(path)) return;
  const draft = mkdtempSync(`${path}.draft-`);
  try {
    fill(draft);
    makeReadable(draft);
    renameSync(draft, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

function compile(folder: string): void {
  const compiler = process.env["CC"] || findIn(["cc", "gcc", "clang"]);
  const missing = "real servers need a C compiler, which builds a small library on first use";
  if (compiler === undefined) throw new ServerError(missing, INSTALL_COMPILER);
  for (const name of SOURCES) builtin("fs").copyFileSync(`${sourceFolder()}/${name}`, `${folder}/${name}`);
  for (const build of BUILDS) {
    const { status, stderr, error } = builtin("child_process").spawnSync(compiler, ["-O1", ...build], { cwd: folder });
    if (error !== undefined) throw new ServerError(`${missing}, and ${compiler} cannot be run`, INSTALL_COMPILER);
    const reason = /^.*error.*$/m.exec(String(stderr))?.[0] ?? String(stderr).trim();
    if (status !== 0) throw new ServerError(`${compiler} cannot compile ${build.at(-1)}: ${reason}`, INSTALL_COMPILER);
  }
}

/** The folder with `preload.so` and `supervisor`, which are compiled if necessary. */
export function cacheFolder(): string {
  const sources = SOURCES.map((name) => builtin("fs").readFileSync(`${sourceFolder()}/${name}`, "utf8"));
  const folder = `${privateFolder()}/${process.arch}-${shortHash(sources.join(""))}`;
  ensureEntry(folder, compile);
  return folder;
}
