/** esbuild cannot emit decorator metadata, so files that need it go through the project's own TypeScript compiler. */
import { InputError } from "../../../scenario/reading/diagnostics.ts";
import { builtin, displayPath } from "../../../platform/machine.ts";
import { isTypeScript } from "./graph.ts";

const DECORATOR = /^[ \t]*(?:export |constructor\()?@[\w$]/m;

/** The nearest file of this name in the folder of `path` or above. */
export function nearest(name: string, path: string): string | undefined {
  const { dirname, join } = builtin("path");
  const folder = dirname(path);
  if (builtin("fs").existsSync(join(folder, name))) return join(folder, name);
  return folder === path ? undefined : nearest(name, folder);
}

/**
 * The tsconfig's `emitDecoratorMetadata`. Undefined if neither it nor a configuration that it extends has the
 * option.
 */
function emitsMetadata(config: string, depth = 0): boolean | undefined {
  // The expression removes comments, and keeps strings.
  const text = builtin("fs")
    .readFileSync(config, "utf8")
    .replace(/("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\//g, "$1");
  const setting = /"emitDecoratorMetadata"\s*:\s*(true|false)/.exec(text)?.[1];
  if (setting !== undefined || depth > 10) return setting === "true";
  const bases = /"extends"\s*:\s*("[^"]*"|\[[^\]]*\])/.exec(text)?.[1]?.match(/(?<=")[^",]+(?=")/g) ?? [];
  const found = bases.flatMap((base) => resolved([base, `${base}.json`, `${base}/tsconfig.json`], config) ?? []);
  return found.map((base) => emitsMetadata(base, depth + 1)).findLast((emits) => emits !== undefined);
}

function resolved(specifiers: readonly string[], from: string): string | undefined {
  for (const specifier of specifiers) {
    try {
      return builtin("module").createRequire(from).resolve(specifier);
    } catch {
      continue;
    }
  }
  return undefined;
}

/** JavaScript with an inline source map, or undefined if the file needs no metadata. Throws an InputError. */
export function withDecoratorMetadata(path: string): string | undefined {
  if (!isTypeScript(path)) return undefined;
  const text = builtin("fs").readFileSync(path, "utf8");
  const decorator = DECORATOR.exec(text);
  const config = decorator === null ? undefined : nearest("tsconfig.json", path);
  if (decorator === null || config === undefined || emitsMetadata(config) !== true) return undefined;
  const compiler = resolved(["typescript"], path);
  const ts = compiler === undefined ? undefined : builtin("module").createRequire(path)(compiler);
  if (typeof ts?.transpileModule !== "function") throw noCompiler(path, text.slice(0, decorator.index));
  const host = { ...ts.sys, readDirectory: () => [], onUnRecoverableConfigFileDiagnostic() {} };
  const compilerOptions = {
    ...ts.getParsedCommandLineOfConfigFile(config, {}, host)?.options,
    module: ts.ModuleKind.ESNext,
    sourceMap: false,
    inlineSourceMap: true,
    inlineSources: true,
    sourceRoot: undefined,
    outDir: undefined,
  };
  return ts.transpileModule(text, { fileName: builtin("path").basename(path), compilerOptions }).outputText;
}

function noCompiler(path: string, before: string): InputError {
  return new InputError([
    {
      file: displayPath(path),
      line: before.split("\n").length,
      column: 1,
      message: "tsconfig.json sets `emitDecoratorMetadata`, which needs the project's own TypeScript compiler",
      hint: "Install `typescript` 5 or 6 in the project, or compile with tsc and run its output.",
    },
  ]);
}
