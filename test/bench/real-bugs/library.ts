/** A library's manifest, `bugs.json`, and the copy of its folder in which it is built and hunted. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

export interface Setup {
  readonly scenario: string;
  /** The argument of `build.sh`. */
  readonly build?: string;
  readonly set?: { readonly [path: string]: unknown };
}

interface Bug {
  readonly title: string;
  readonly link: string;
  readonly symptom: string;
  /** A regular expression for `CHECK: MESSAGE`, which tells this bug from the release's others. */
  readonly signature?: string;
  /** A scenario with scripted faults that reproduces it. */
  readonly placed?: string;
  readonly buggy: Setup;
  readonly control: Setup;
}

export interface Library {
  readonly name: string;
  readonly folder: string;
  /** Files from other folders, such as a bundled example's, that are copied beside the library's own. */
  readonly shared?: readonly string[];
  readonly bugs: { readonly [id: string]: Bug };
  readonly latest?: Setup;
}

const NEEDS_NO_BUILD = /\.(yaml|js|json|md)$/;

export function readLibraries(parent: string): Library[] {
  return readdirSync(parent).flatMap((name) => {
    const folder = join(parent, name);
    const manifest = join(folder, "bugs.json");
    return existsSync(manifest) ? [{ ...JSON.parse(readFileSync(manifest, "utf8")), name, folder }] : [];
  });
}

export const setArguments = ({ set = {} }: Setup): string[] =>
  Object.entries(set).flatMap(([path, value]) => ["--set", `${path}=${JSON.stringify(value)}`]);

const hasContent = (path: string, content: Buffer): boolean => existsSync(path) && readFileSync(path).equals(content);

/** Returns a hash of the build's inputs. Unchanged files keep their times, by which Cargo decides what to rebuild. */
function copySources({ folder, shared = [] }: Library, to: string): Buffer {
  const hash = createHash("sha256");
  const paths = new Map(shared.map((path) => [basename(path), path]));
  for (const name of [...readdirSync(folder, { recursive: true, encoding: "utf8" }), ...paths.keys()].sort()) {
    const source = join(folder, paths.get(name) ?? name);
    if (!statSync(source).isFile()) continue;
    const [content, copy] = [readFileSync(source), join(to, name)];
    if (!NEEDS_NO_BUILD.test(name)) hash.update(name).update(content);
    mkdirSync(dirname(copy), { recursive: true });
    if (!hasContent(copy, content)) writeFileSync(copy, content);
  }
  return hash.digest();
}

/** Returns the folder of the copy. */
export function prepare(library: Library, { build }: Setup, home: string): string {
  const { name } = library;
  const [copy, cache] = [join(home, name), join(home, "cache", name)];
  const hash = copySources(library, copy);
  const marker = join(cache, `${build}.built`);
  if (build === undefined || hasContent(marker, hash)) return copy;
  console.error(`building ${name} ${build}`);
  mkdirSync(cache, { recursive: true });
  execFileSync("sh", ["build.sh", build], { cwd: copy, env: { ...process.env, CACHE: cache }, stdio: [0, 2, 2] });
  writeFileSync(marker, hash);
  return copy;
}
