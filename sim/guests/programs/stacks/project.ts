/**
 * Finds the file of the user's project behind a stack frame.
 *
 * A build or an image may have had the file under another path, such as `/build/src/store.go` for `src/store.go`. Then
 * the candidates are the project's files with the same name whose text fits the frame. The one whose path ends most
 * like the frame's wins, and a tie finds nothing.
 */
import { addTo, getOrAdd } from "../../../data/maps.ts";
import type { Stack, StackFrame } from "../../../runtime/marks.ts";
import { builtin } from "../../../platform/machine.ts";
import { isBelow, statusOf } from "../search-path.ts";
import type { RawFrame } from "./dump.ts";

export interface ProgramFiles {
  /** The real path of the scenario's folder. */
  readonly project: string;
  readonly isImage: boolean;
  /** The real files that a path of the program may mean. The first that exists counts. */
  realPathsOf(path: string): string[];
}

const PACKAGES = "site-packages|dist-packages|node_modules|gems|vendor|pkg/mod|\\.cargo|\\.rustup|\\.?venv|\\.yarn";
/** The paths of system files, runtimes and installed packages. */
export const LIBRARY = new RegExp(
  `^(/usr(/local)?/(s?bin|lib|go|share|include|bundle|cargo)|/lib|/rustc|/rust/deps|/splitbrain|\\.\\./(sysdeps|csu)|library|internal)/|^(node:|<|/\\.splitbrain)|(^|/)(${PACKAGES}|libsanitizer|compiler-rt|lib/(python[\\d.]+|ruby))/`,
);
const SKIPPED_FOLDER = new RegExp(`^(\\..*|${PACKAGES}|target|__pycache__)$`);
const MAX_ENTRIES = 100_000;
const MAX_SOURCE_BYTES = 4 << 20;

/** Undefined unless it is a regular file of a reasonable size. */
export function readSource(path: string): string[] | undefined {
  try {
    const status = statusOf(path);
    if (status?.isFile() !== true || status.size > MAX_SOURCE_BYTES) return undefined;
    return builtin("fs")
      .readFileSync(path, "utf8")
      .replace(/^\uFEFF/, "")
      .split(/\r?\n/);
  } catch {
    return undefined;
  }
}

/** The paths of the project's files, by file name. The search is breadth first, and stops in a very large project. */
function indexByFileName(project: string): Map<string, string[]> {
  const index = new Map<string, string[]>();
  const folders = [""];
  let count = 0;
  while (count < MAX_ENTRIES) {
    const folder = folders.shift();
    if (folder === undefined) break;

    try {
      for (const entry of builtin("fs").readdirSync(`${project}/${folder}`, { withFileTypes: true })) {
        count += 1;
        if (entry.isFile()) addTo(index, entry.name, folder + entry.name);
        else if (entry.isDirectory() && !SKIPPED_FOLDER.test(entry.name)) folders.push(`${folder}${entry.name}/`);
      }
    } catch {
      // The program cannot have been built from a folder that we may not read.
    }
  }
  return index;
}

/** How many names at the ends of two paths are equal: 2 for `src/a/b.go` and `/build/a/b.go`. */
function commonEnding(a: string, b: string): number {
  const namesOfA = a.split("/").toReversed();
  const namesOfB = b.split("/").toReversed();
  const firstDifference = namesOfA.findIndex((name, at) => name !== namesOfB[at]);
  return firstDifference < 0 ? namesOfA.length : firstDifference;
}

const wordsIn = (text: string): string[] => text.match(/[\p{L}_][\p{L}\d_]*/gu) ?? [];

/** Whether this can be the source of a compiled frame, and not only a file of the same name. */
function mayBeSourceOf(source: readonly string[], { file, line, name }: RawFrame, runtime: Stack["runtime"]): boolean {
  if (line > source.length) return false;
  const before = source.slice(0, line);

  if (runtime === "java") {
    // The declared package must match the frame's folders.
    const declaredPackage = before.flatMap((text) => /^\s*package\s+([\w.]+)/.exec(text)?.[1] ?? [])[0] ?? "";
    return declaredPackage === file.split("/").slice(0, -1).join(".");
  }

  if (runtime === "go") {
    // The enclosing function must be in the frame's name. Code outside any function belongs to an initializer.
    const declaration = before.findLast((text) => /^(func|var) /.test(text)) ?? "";
    const enclosingFunction = /^func (?:\([^)]*\) )?([^([]+)/.exec(declaration)?.[1];
    if (enclosingFunction === undefined) return /\.(glob|init)\./.test(name);
    return wordsIn(name.replace(/^.*\//, "")).includes(enclosingFunction);
  }

  // The function's bare name, without closures, type arguments and parameters, must appear at or above the line.
  const functionName = wordsIn(name.replace(/\{+[^}]*\}+|<[^<>]*>$|\(.*/g, "")).at(-1);
  return functionName === undefined || before.some((text) => text.includes(functionName));
}

type ProjectFile = Pick<StackFrame, "file" | "source">;

export class Project {
  readonly #files: ProgramFiles;
  readonly #sources = new Map<string, string[] | undefined>();
  #index: Map<string, string[]> | undefined;

  constructor(files: ProgramFiles) {
    this.#files = files;
  }

  /** The frame with its file and source text in the project, if it has one there. */
  locate(frame: RawFrame, runtime: Stack["runtime"]): StackFrame {
    const { file, line, name } = frame;
    const isCompiled = runtime === "go" || runtime === "java" || runtime === "native";
    let found: ProjectFile | undefined;
    if (!this.isLibrary(frame)) found = isCompiled ? this.#findCompiled(frame, runtime) : this.#findScript(file);
    return { file, line, name, isOwn: found !== undefined, ...found };
  }

  /**
   * Whether the frame belongs to a runtime or an installed package. A file in the project is tested by its relative
   * path, because the project itself may lie in a folder such as `vendor`. The `./` keeps the project's own `internal/`
   * from matching that of Go or Node.js.
   */
  isLibrary({ file, isLibrary }: RawFrame): boolean {
    if (isLibrary === true || file === "") return true;
    const relative = this.#relative(file);
    return LIBRARY.test(relative === undefined ? file : `./${relative}`);
  }

  #relative(path: string): string | undefined {
    return isBelow(path, this.#files.project) ? path.slice(this.#files.project.length + 1) : undefined;
  }

  #read(path: string): string[] | undefined {
    return getOrAdd(this.#sources, path, () => readSource(path));
  }

  /** The project's files of that name whose text is accepted, those with the most similar path first. */
  #filesNamedLike(path: string, accepts: (source: readonly string[]) => boolean): Required<ProjectFile>[] {
    this.#index ??= indexByFileName(this.#files.project);
    const names = this.#index.get(builtin("path").basename(path)) ?? [];
    return names
      .flatMap((file) => {
        const source = this.#read(`${this.#files.project}/${file}`);
        return source !== undefined && accepts(source) ? { file, source } : [];
      })
      .toSorted((a, b) => commonEnding(b.file, path) - commonEnding(a.file, path));
  }

  /** For an interpreted language. The interpreter read the file, so it normally exists in the program's file system. */
  #findScript(path: string): ProjectFile | undefined {
    const paths = this.#files.realPathsOf(path);
    const real = paths.find((candidate) => this.#read(candidate) !== undefined);
    const source = real === undefined ? undefined : this.#read(real);
    // A source map may name a file that the image lacks. Then the file's name and its folder must match.
    if (source === undefined) return this.#bestMatch(path, () => true, 2);

    const file = this.#relative(paths.at(-1) as string);
    if (file !== undefined) return { file, source };

    // It is outside the project, but may be a copy of one of its files.
    const [original] = this.#filesNamedLike(path, (other) => other.join("\n") === source.join("\n"));
    return original ?? (this.#files.isImage ? { file: path, source } : undefined);
  }

  /** Compiled code names the path that its source had when it was built. */
  #findCompiled(frame: RawFrame, runtime: Stack["runtime"]): ProjectFile | undefined {
    const path = builtin("path").normalize(frame.file);
    const file = this.#relative(path);
    const source = file === undefined ? undefined : this.#read(path);
    if (file !== undefined && source !== undefined) return { file, source };
    return this.#bestMatch(path, (other) => mayBeSourceOf(other, frame, runtime), 1);
  }

  /** The single most similar file of that name, if at least `minEqualNames` names at the end of its path are equal. */
  #bestMatch(
    path: string,
    accepts: (source: readonly string[]) => boolean,
    minEqualNames: number,
  ): ProjectFile | undefined {
    const [best, second] = this.#filesNamedLike(path, accepts);
    const similarity = (match: ProjectFile | undefined): number =>
      match === undefined ? 0 : commonEnding(match.file, path);
    return similarity(best) >= minEqualNames && similarity(best) > similarity(second) ? best : undefined;
  }
}
