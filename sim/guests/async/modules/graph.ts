/** Finds the files that a module imports by name. It is synchronous, as the library is, so it cannot use plugins. */
import type { BuildOptions, Loader, Message, Metafile } from "esbuild";
import { builtin, esbuild } from "../machine.ts";
import { inputError, messagesOf } from "./diagnostics.ts";
import { isInPackage } from "./layout.ts";

/** A module's file, relative to the root. `text` replaces the file's contents. */
export interface SourceFile {
  readonly file: string;
  readonly text?: string;
  /** Each specifier's file, or null if it has none. The specifier of an `import()` has the prefix `import:`. */
  readonly imports?: { readonly [specifier: string]: string | null };
}

export interface Resolution {
  readonly root: string;
  /** Specifiers that stand for other files or packages. */
  readonly alias?: { readonly [specifier: string]: string } | undefined;
  /** Modules that the environment provides. */
  readonly external?: readonly string[] | undefined;
}

const CODE = /\.([cm]?[jt]s|[jt]sx|json)$/;
export const isCode = (file: string): boolean => CODE.test(file) || builtin("path").extname(file) === "";

export function entryOptions({ file, text }: SourceFile, root: string, loader: Loader = "ts"): BuildOptions {
  const { basename, dirname, resolve } = builtin("path");
  const path = resolve(root, file);
  if (text === undefined) return { entryPoints: [path] };
  return { stdin: { contents: text, resolveDir: dirname(path), sourcefile: basename(path), loader } };
}

function scan(options: BuildOptions, { root, alias, external = [] }: Resolution): Metafile["inputs"] {
  return esbuild().buildSync({
    ...options,
    absWorkingDir: root,
    outdir: root,
    bundle: true,
    write: false,
    metafile: true,
    minifyWhitespace: true,
    format: "esm",
    platform: "node",
    target: "node20.19",
    conditions: ["module-sync"],
    alias: { ...alias },
    external: ["splitbrain", ...external, ...(options.external ?? [])],
    outExtension: { ".js": ".unwritten" },
    logLevel: "silent",
    logLimit: 0,
  }).metafile.inputs;
}

/** The entry, and every file that it reaches. Throws an InputError. */
export function reachable(entry: SourceFile, resolution: Resolution): SourceFile[] {
  const absent = new Map<string, string[]>();
  const loader: { [extension: string]: Loader } = { ".node": "empty" };
  for (let known = -1; ;) {
    const external = [...absent.values()].flat().map((name) => (/^[./]/.test(name) ? `*${name}` : name));
    try {
      const inputs = scan({ ...entryOptions(entry, resolution.root), external, loader }, resolution);
      return Object.entries(inputs).flatMap(([file, input]) =>
        isCode(file) ? { ...(file === entry.file && entry), file, imports: importsOf(input, absent.get(file)) } : [],
      );
    } catch (error) {
      const messages = messagesOf(error);
      const fatal = messages.filter((message) => !tolerate(message, entry, absent, loader));
      const count = external.length + Object.keys(loader).length;
      if (fatal.length > 0 || count === known) throw inputError(fatal.length > 0 ? fatal : messages, resolution.root);
      known = count;
    }
  }
}

/** As in Node.js, an optional package fails only when it is required. Returns false for an error that must be reported. */
function tolerate(
  { text, location }: Message,
  entry: SourceFile,
  absent: Map<string, string[]>,
  loader: { [extension: string]: Loader },
): boolean {
  if (location === null) return false;
  const before = location.lineText.slice(0, location.column);
  const extension = /^No loader is configured for "(.+?)" files/.exec(text)?.[1];
  if (extension !== undefined && (isInPackage(location.file) || /\(\s*$/.test(before))) {
    loader[extension] = "empty";
    return true;
  }
  const name = /^Could not resolve "(.+)"$/.exec(text)?.[1];
  if (name === undefined) return false;
  const isLazy = /\brequire\(\s*$/.test(before) || (/\bimport\(\s*$/.test(before) && location.file !== entry.file);
  if (!isInPackage(location.file) && (!isLazy || name.startsWith("."))) return false;
  absent.set(location.file, [...(absent.get(location.file) ?? []), name]);
  return true;
}

function importsOf(
  { imports }: Metafile["inputs"][string],
  absent: readonly string[] = [],
): { [name: string]: string | null } {
  const entries = imports.flatMap(({ path, kind, external, original = path }) => {
    const target = external === true ? (absent.includes(original) ? null : undefined) : path;
    return target === undefined ? [] : [[kind === "dynamic-import" ? `import:${original}` : original, target]];
  });
  return Object.fromEntries(entries);
}

/** The real path of the file that a computed specifier names; undefined if there is none. */
export function resolveFile(
  specifier: string,
  from: string,
  isImport: boolean,
  resolution: Resolution,
): string | undefined {
  const { dirname, isAbsolute, resolve } = builtin("path");
  if (!isImport || specifier.startsWith(".") || isAbsolute(specifier)) {
    try {
      return builtin("module").createRequire(from).resolve(specifier);
    } catch {
      // Only the user's own files may use TypeScript's extensions and `paths`.
      if (isInPackage(from) && !isImport) return undefined;
    }
  }
  const contents = `${isImport ? "import" : "require"}(${JSON.stringify(specifier)})`;
  const extensions = ["js", "cjs", "mjs", "jsx", "ts", "cts", "mts", "tsx", "json", "node"];
  const loader = Object.fromEntries(extensions.map((extension) => [`.${extension}`, "empty" as const]));
  try {
    const inputs = scan({ stdin: { contents, resolveDir: dirname(from) }, loader }, resolution);
    const found = inputs["<stdin>"]?.imports.find(({ external }) => external !== true);
    return found && resolve(resolution.root, found.path);
  } catch (error) {
    return void messagesOf(error);
  }
}
