/**
 * Compiles each file to a separate CommonJS module, which the environment's loader evaluates on demand.
 *
 * Files on disk are compiled in batches, with one call of esbuild for each batch. Two kinds of file are compiled alone:
 * those whose text is given or generated, and those with a top-level `await`, which CommonJS cannot express.
 */
import type { BuildOptions, Loader } from "esbuild";
import { builtin, esbuild } from "../../../platform/machine.ts";
import { nearest, withDecoratorMetadata } from "./decorators.ts";
import { inputError, messagesOf } from "./diagnostics.ts";
import { entryOptions, isTypeScript, type SourceFile } from "./graph.ts";
import { withImportsInPlace } from "./import-order.ts";
import { isInPackage } from "./layout.ts";
import { asAsyncBody, BANNER, rewritten } from "./rewrite.ts";
import { sourceMapComment } from "../source-map-comment.ts";

export interface Compiled extends SourceFile {
  readonly code: string;
  /** The source map, as JSON. Its names are relative to the root. */
  readonly map: string;
  /** An `async` module is an ES module with a top-level `await`. */
  readonly format: "cjs" | "esm" | "async";
}

/**
 * The syntax that esbuild must rewrite. Without native async functions, every promise is an instance of the simulated
 * environment's own class, which can tell whether a rejection was handled.
 */
const LOWERED_FEATURES = {
  "async-await": false,
  "async-generator": false,
  "for-await": false,
  "dynamic-import": false,
  "template-literal": false,
};

const commonOptions = (root: string): BuildOptions => ({
  absWorkingDir: root,
  write: false,
  metafile: true,
  format: "cjs",
  platform: "neutral",
  target: "node20.19",
  supported: LOWERED_FEATURES,
  define: { "import.meta": "__meta" },
  loader: { "": "js" },
  legalComments: "none",
  sourcemap: "external",
  logLevel: "silent",
  logLimit: 0,
});

/** Throws an InputError. */
export function compile(files: readonly SourceFile[], root: string): Compiled[] {
  const { resolve } = builtin("path");
  const packages = files.filter(({ file }) => isInPackage(file));
  const compiledAlone: Compiled[] = [];
  const userFiles: SourceFile[] = [];
  for (const source of files) {
    if (isInPackage(source.file)) continue;
    // `withDecoratorMetadata` gives generated JavaScript for a file that needs it, and undefined for any other.
    const text = source.text ?? withDecoratorMetadata(resolve(root, source.file));
    if (text === undefined) userFiles.push(source);
    else compiledAlone.push(compileAlone({ ...source, text }, root, source.text === undefined ? "js" : "ts"));
  }

  // Node.js ignores tsconfig.json, whose `strict` would otherwise put JavaScript files in strict mode.
  const isPlainJs = ({ file }: SourceFile): boolean => /\.c?js$/.test(file);
  const usingTsconfig = userFiles.filter((source) => !isPlainJs(source));
  return [
    ...compiledAlone,
    ...compileTogether(usingTsconfig, root, {}),
    ...compileTogether(userFiles.filter(isPlainJs), root, { tsconfigRaw: {} }),
    ...compileTogether(packages, root, { sourcesContent: false }),
  ];
}

/** The files that failed only because of a top-level `await`. Throws an InputError for any other failure. */
function filesWithTopLevelAwait(error: unknown, root: string): Set<string | undefined> {
  const messages = messagesOf(error);
  const others = messages.filter(({ text }) => !text.startsWith("Top-level await"));
  if (others.length > 0) throw inputError(others, root);
  return new Set(messages.map(({ location }) => location?.file));
}

/** Compiles a batch. If it fails because of top-level `await`, those files are taken out and the rest is retried. */
function compileTogether(files: readonly SourceFile[], root: string, options: BuildOptions): Compiled[] {
  if (files.length === 0) return [];
  const entryPoints = files.map(({ file }, at) => ({ in: builtin("path").resolve(root, file), out: `.module-${at}` }));
  let built;
  try {
    built = esbuild().buildSync({ ...commonOptions(root), entryPoints, outdir: root, ...options });
  } catch (error) {
    const awaiting = filesWithTopLevelAwait(error, root);
    const rest = files.filter(({ file }) => !awaiting.has(file));
    if (rest.length === files.length) throw inputError(messagesOf(error), root);
    const asyncModules = files
      .filter(({ file }) => awaiting.has(file))
      .map((source) => compileAsync(source, root, "ts"));
    return [...asyncModules, ...compileTogether(rest, root, options)];
  }

  const texts = new Map(built.outputFiles?.map(({ path, text }) => [builtin("path").basename(path), text]));
  return files.map((source, at) => {
    const format = built.metafile?.inputs[source.file]?.format ?? "cjs";
    return finalize(source, root, texts.get(`.module-${at}.js`), texts.get(`.module-${at}.js.map`), format);
  });
}

function buildSingleFile(source: SourceFile, root: string, loader: Loader, options: BuildOptions) {
  const outfile = builtin("path").join(root, ".module.js");
  const built = esbuild().buildSync({
    ...commonOptions(root),
    ...entryOptions(source, root, loader),
    outfile,
    ...options,
  });
  const text = (end: string): string => built.outputFiles?.find(({ path }) => path.endsWith(end))?.text ?? "";
  return { code: text(".js"), map: text(".map"), format: Object.values(built.metafile?.inputs ?? {})[0]?.format };
}

function compileAlone(source: SourceFile, root: string, loader: Loader): Compiled {
  try {
    const { code, map, format = "cjs" } = buildSingleFile(source, root, loader, {});
    return finalize(source, root, code, map, format);
  } catch (error) {
    // This throws unless a top-level `await` was the only problem.
    filesWithTopLevelAwait(error, root);
    return compileAsync(source, root, loader);
  }
}

/** Takes two passes: to an ES module, and then, with its body wrapped in an async function, to CommonJS. */
function compileAsync(source: SourceFile, root: string, loader: Loader): Compiled {
  try {
    const options = { format: "esm", supported: { "template-literal": false }, banner: { js: BANNER } } as const;
    const first = buildSingleFile(source, root, loader, options);
    const mapUrl = `data:application/json;base64,${Buffer.from(first.map).toString("base64")}`;
    const text = `${asAsyncBody(first.code.replace(/^#!.*/, ""))}${sourceMapComment(mapUrl)}`;
    const { code, map } = buildSingleFile({ file: ".async.js", text }, root, "js", { tsconfigRaw: {} });
    return finalize(source, root, code, map, "async");
  } catch (error) {
    throw inputError(messagesOf(error), root);
  }
}

/** Rewrites esbuild's output, so that its imports behave as they would under Node.js or after tsc. */
function finalize(source: SourceFile, root: string, code = "", map = "", format: Compiled["format"]): Compiled {
  const path = builtin("path").resolve(root, source.file);
  const readSource = (): string => source.text ?? builtin("fs").readFileSync(path, "utf8");
  const dialect = {
    isNodeMode: format === "async" && isNativeModule(path),
    isTscCommonJs: format === "esm" && isTypeScript(path) && !isNativeModule(path),
  };
  const ordered = dialect.isTscCommonJs ? withImportsInPlace(code, map) : code;
  return { ...source, code: rewritten(ordered, dialect, readSource), map, format };
}

/**
 * Whether Node.js would load the file as an ES module: by its extension, or else by the `type` of the nearest
 * package.json. Other TypeScript files are treated as tsc compiles them to CommonJS.
 */
function isNativeModule(path: string): boolean {
  if (/\.[cm][jt]s$/.test(path)) return /\.m[jt]s$/.test(path);
  const manifest = nearest("package.json", path);
  return manifest !== undefined && /"type"\s*:\s*"module"/.test(builtin("fs").readFileSync(manifest, "utf8"));
}
