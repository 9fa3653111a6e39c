/**
 * Finds the files that a module reaches through literal specifiers, by bundling it with esbuild and reading the
 * metafile.
 *
 * A bundler rejects some programs that Node.js runs, such as one that requires an optional package. The scan is
 * synchronous, as the library is, so it cannot use plugins. Instead, each such error adds a workaround, and the scan is
 * repeated.
 */
import type { BuildOptions, Loader, Message, Metafile } from "esbuild";
import { builtin, esbuild } from "../../../platform/machine.ts";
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

export const isTypeScript = (file: string): boolean => /\.[cm]?tsx?$/.test(file);

export function entryOptions({ file, text }: SourceFile, root: string, loader: Loader = "ts"): BuildOptions {
  const { basename, dirname, resolve } = builtin("path");
  const path = resolve(root, file);
  if (text === undefined) return { entryPoints: [path] };
  return { stdin: { contents: text, resolveDir: dirname(path), sourcefile: basename(path), loader } };
}

function scan(options: BuildOptions, { root, alias, external = [] }: Resolution): Metafile["inputs"] {
  return esbuild().buildSync({
    format: "esm",
    ...options,
    absWorkingDir: root,
    outdir: root,
    bundle: true,
    write: false,
    metafile: true,
    minifyWhitespace: true,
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

/** What earlier attempts at a scan have found. */
interface Workarounds {
  /** By importer, the specifiers that have no file. */
  readonly absent: Map<string, string[]>;
  readonly loader: { [extension: string]: Loader };
  /** Files that a bundler refuses although Node.js accepts them. They are compiled when they are first loaded. */
  readonly deferred: Set<string>;
  /** `esm` excludes sloppy code, and `cjs` excludes a top-level `await`. */
  format: "esm" | "cjs";
}

/**
 * The entry, and every file that it reaches. Throws an InputError.
 *
 * The loop ends because a failed attempt either changes the options of the next, or throws.
 */
export function reachable(entry: SourceFile, resolution: Resolution): SourceFile[] {
  const { root } = resolution;
  const workarounds: Workarounds = {
    absent: new Map(),
    loader: { ".node": "empty" },
    deferred: new Set(),
    format: "esm",
  };
  let previousAttempt = "";
  while (!workarounds.deferred.has(entry.file)) {
    const { absent, loader, deferred, format } = workarounds;
    const external = [
      ...[...absent.values()].flat().map((name) => (/^[./]/.test(name) ? `*${name}` : name)),
      // esbuild takes `C:\…` for a package, and would also match `./name` in the imports of other folders.
      ...[...deferred].map((file) => `././${file}`),
    ];
    const attempt = JSON.stringify([external, loader, format]);

    try {
      const inputs = scan({ ...entryOptions(entry, root), external, loader, format }, resolution);
      return Object.entries(inputs).flatMap(([file, input]) => {
        if (!isCode(file)) return [];
        return { ...(file === entry.file && entry), file, imports: importsOf(input, absent.get(file)) };
      });
    } catch (error) {
      const messages = messagesOf(error);
      const fatal = messages.filter(
        (message) => !tolerate(message, entry, workarounds) && !defer(message, root, workarounds),
      );
      if (fatal.length > 0) throw inputError(fatal, root);
      if (attempt === previousAttempt) throw inputError(messages, root);
      previousAttempt = attempt;
    }
  }
  return [entry];
}

/**
 * Adds a workaround for sloppy code, an unknown file type or a missing module, and returns false if none applies.
 * As in Node.js, an optional module fails only when it is required.
 */
function tolerate({ text, location }: Message, entry: SourceFile, workarounds: Workarounds): boolean {
  if (location === null) return false;
  const { absent, loader } = workarounds;
  if (text.includes('with the "esm" output format')) {
    workarounds.format = "cjs";
    return true;
  }

  const textBefore = location.lineText.slice(0, location.column);
  const extension = /^No loader is configured for "(.+?)" files/.exec(text)?.[1];
  const isCallArgument = /\(\s*$/.test(textBefore);
  if (extension !== undefined && (isInPackage(location.file) || isCallArgument)) {
    loader[extension] = "empty";
    return true;
  }

  const name = /^Could not resolve "(.+)"$/.exec(text)?.[1];
  if (name === undefined) return false;
  const isRequire = /\brequire\(\s*$/.test(textBefore);
  const isDynamicImport = /\bimport\(\s*$/.test(textBefore);
  const isLazy = isRequire || (isDynamicImport && location.file !== entry.file);
  // A file of the user's that is required unconditionally, at the top level, is reported before the run.
  const isUnconditional = name.startsWith(".") && /^((const|let|var) [^=]+= *)?(await )?\w+\(\s*$/.test(textBefore);
  const mayBeOptional = isInPackage(location.file) || (isLazy && !isUnconditional);
  if (!mayBeOptional) return false;

  absent.set(location.file, [...(absent.get(location.file) ?? []), name]);
  return true;
}

/** Errors of bundling alone, or of code that may never run. */
const BUNDLING_ERROR =
  /^Top-level await|^This require call is not allowed|^Cannot assign to .* constant|^Could not resolve \w+\(/;

/** Leaves a file out of the scan. Returns false for an error that Node.js or tsc would report too. */
function defer({ text, location, notes }: Message, root: string, { deferred }: Workarounds): boolean {
  if (location === null) return false;
  const { file } = location;
  // A tsconfig setting has made esbuild treat a JavaScript file as strict, which Node.js would not.
  const isMadeStrict = !isTypeScript(file) && notes.some((note) => /^TypeScript's "\w+" setting/.test(note.text));
  if (isMadeStrict || BUNDLING_ERROR.test(text)) {
    deferred.add(file);
    return true;
  }

  // A TypeScript file re-exports a name that its source file has only as a type. tsc drops such an export, but
  // esbuild sees one file at a time, and cannot know that the name is a type.
  const [, target, name = ""] = /^No matching export in "(.+)" for import "(.+)"$/.exec(text) ?? [];
  if (target === undefined || !isTypeScript(file) || !isTypeScript(target)) return false;
  const source = builtin("fs").readFileSync(builtin("path").resolve(root, file), "utf8");
  const exportLists = source.match(/\bexport\s*(\{[^}]*\}|default\s+[\w$]+)/g) ?? [];
  const isReexported = exportLists.some((list) => list.split(/[^\w$]+/).includes(name));
  if (isReexported) deferred.add(target);
  return isReexported;
}

/** A file's `SourceFile.imports`. External modules are left out, unless they are known to be absent. */
function importsOf(
  { imports }: Metafile["inputs"][string],
  absent: readonly string[] = [],
): { [name: string]: string | null } {
  const entries = imports.flatMap(({ path, kind, external, original = path }): [string, string | null][] => {
    const specifier = kind === "dynamic-import" ? `import:${original}` : original;
    if (external !== true) return [[specifier, path]];
    return absent.includes(original) ? [[specifier, null]] : [];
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
  // Has esbuild resolve the specifier in a one-line module. Every file is loaded as empty, so the scan stops there.
  const contents = `${isImport ? "import" : "require"}(${JSON.stringify(specifier)})`;
  const extensions = ["js", "cjs", "mjs", "jsx", "ts", "cts", "mts", "tsx", "json", "node"];
  const loader = Object.fromEntries(extensions.map((extension) => [`.${extension}`, "empty" as const]));
  // Inside packages, esbuild adds no extension at all unless one of them has the loader `js`.
  const search: BuildOptions = {
    loader: { ...loader, ".unused": "js" },
    resolveExtensions: [".js", ".jsx", ".ts", ".tsx", ".json", ".unused"],
  };
  try {
    const inputs = scan({ stdin: { contents, resolveDir: dirname(from) }, ...search }, resolution);
    const found = inputs["<stdin>"]?.imports.find(({ external }) => external !== true);
    return found && resolve(resolution.root, found.path);
  } catch (error) {
    messagesOf(error); // Rethrows anything but a failed build.
    return undefined;
  }
}
