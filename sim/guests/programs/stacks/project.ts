/** Finds the file of the user's project behind a frame. A build or an image may have had it under another path. */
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

/** By their last names, the paths of the project's files. */
function indexOf(project: string): Map<string, string[]> {
  const [index, folders] = [new Map<string, string[]>(), [""]];
  for (let count = 0, folder; count < MAX_ENTRIES && (folder = folders.shift()) !== undefined;) {
    try {
      for (const entry of builtin("fs").readdirSync(`${project}/${folder}`, { withFileTypes: true })) {
        count += 1;
        if (entry.isFile()) index.set(entry.name, [...(index.get(entry.name) ?? []), folder + entry.name]);
        else if (entry.isDirectory() && !SKIPPED_FOLDER.test(entry.name)) folders.push(`${folder}${entry.name}/`);
      }
    } catch {
      // The program cannot have been built from a folder that we may not read.
    }
  }
  return index;
}

function commonEnding(a: string, b: string): number {
  const [ours, theirs] = [a.split("/").toReversed(), b.split("/").toReversed()];
  const differs = ours.findIndex((name, at) => name !== theirs[at]);
  return differs < 0 ? ours.length : differs;
}

const wordsIn = (text: string): string[] => text.match(/[\p{L}_][\p{L}\d_]*/gu) ?? [];

/** Whether this can be the source of a compiled frame, and not only a file of the same name. */
function fits(source: readonly string[], { file, line, name }: RawFrame, runtime: Stack["runtime"]): boolean {
  if (line > source.length) return false;
  const before = source.slice(0, line);
  if (runtime === "java") {
    const declared = before.flatMap((text) => /^\s*package\s+([\w.]+)/.exec(text)?.[1] ?? [])[0] ?? "";
    return declared === file.split("/").slice(0, -1).join(".");
  }
  if (runtime === "go") {
    const [, declared] =
      /^func (?:\([^)]*\) )?([^([]+)/.exec(before.findLast((text) => /^(func|var) /.test(text)) ?? "") ?? [];
    return declared === undefined
      ? /\.(glob|init)\./.test(name)
      : wordsIn(name.replace(/^.*\//, "")).includes(declared);
  }
  const own = wordsIn(name.replace(/\{+[^}]*\}+|<[^<>]*>$|\(.*/g, "")).at(-1);
  return own === undefined || before.some((text) => text.includes(own));
}

type Found = Pick<StackFrame, "file" | "source">;

export class Project {
  readonly #files: ProgramFiles;
  readonly #sources = new Map<string, string[] | undefined>();
  #index: Map<string, string[]> | undefined;

  constructor(files: ProgramFiles) {
    this.#files = files;
  }

  locate(frame: RawFrame, runtime: Stack["runtime"]): StackFrame {
    const { file, line, name } = frame;
    const isCompiled = runtime === "go" || runtime === "java" || runtime === "native";
    const found = this.isLibrary(frame) ? undefined : isCompiled ? this.#compiled(frame, runtime) : this.#script(file);
    return { file, line, name, isOwn: found !== undefined, ...found };
  }

  /** The project itself may lie in a folder such as `vendor`, and its own `internal` is not that of Go or Node.js. */
  isLibrary({ file, isLibrary }: RawFrame): boolean {
    return isLibrary === true || file === "" || LIBRARY.test(this.#relative(file)?.replace(/^/, "./") ?? file);
  }

  #relative(path: string): string | undefined {
    return isBelow(path, this.#files.project) ? path.slice(this.#files.project.length + 1) : undefined;
  }

  #read(path: string): string[] | undefined {
    if (!this.#sources.has(path)) this.#sources.set(path, readSource(path));
    return this.#sources.get(path);
  }

  /** The project's files of that name whose text is accepted, those with the most similar path first. */
  #namesakes(path: string, accepts: (source: readonly string[]) => boolean): Required<Found>[] {
    const names = (this.#index ??= indexOf(this.#files.project)).get(builtin("path").basename(path)) ?? [];
    return names
      .flatMap((file) => {
        const source = this.#read(`${this.#files.project}/${file}`);
        return source !== undefined && accepts(source) ? { file, source } : [];
      })
      .toSorted((a, b) => commonEnding(b.file, path) - commonEnding(a.file, path));
  }

  /** An interpreter has read the file, so the program's own view has it. */
  #script(path: string): Found | undefined {
    const paths = this.#files.realPathsOf(path);
    const real = paths.find((one) => this.#read(one) !== undefined);
    const source = real === undefined ? undefined : this.#read(real);
    // A source map may name a file that the image lacks.
    if (source === undefined) return this.#only(path, () => true, 2);
    const file = this.#relative(paths.at(-1) as string);
    if (file !== undefined) return { file, source };
    const [copied] = this.#namesakes(path, (other) => other.join("\n") === source.join("\n"));
    return copied ?? (this.#files.isImage ? { file: path, source } : undefined);
  }

  #compiled(frame: RawFrame, runtime: Stack["runtime"]): Found | undefined {
    const path = builtin("path").normalize(frame.file);
    const [file, source] = [this.#relative(path), this.#relative(path) === undefined ? undefined : this.#read(path)];
    if (file !== undefined && source !== undefined) return { file, source };
    return this.#only(path, (other) => fits(other, frame, runtime), 1);
  }

  /** The one namesake that is most similar, if at least `names` names at the end of its path are equal. */
  #only(path: string, accepts: (source: readonly string[]) => boolean, names: number): Found | undefined {
    const [best, second] = this.#namesakes(path, accepts);
    const similarity = (one: Found | undefined): number => (one === undefined ? 0 : commonEnding(one.file, path));
    return similarity(best) >= names && similarity(best) > similarity(second) ? best : undefined;
  }
}
