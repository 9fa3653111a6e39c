/**
 * A protocol module of the user's own: bundled in memory by esbuild, because not every supported Node.js reads TypeScript,
 * with `splitbrain` resolved to the running copy, so that there is one `Log` and one `defineProtocol`.
 */
import { getOrAdd } from "../../data/maps.ts";
import { isBareSearch } from "../../protocol/search/bare-search.ts";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { isBuiltin, SourceMap } from "node:module";
import { basename, dirname, extname, relative, resolve, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import type { BuildFailure, BuildResult, Message, Plugin } from "esbuild";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { didYouMean, InputError, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { CURES_IN_CRDT, withoutMachine } from "../../platform/guard.ts";
import { checkParts, type PartMistake } from "../../scenario/protocol/protocol-parts.ts";
import { isForbidden, MisuseError, PROMISE, type ForbiddenError } from "../../runtime/forbidden.ts";
import { tellPlacesBy } from "../../runtime/thrown.ts";
import { moduleExtensions } from "../../input/module-name.ts";
import { bundleNode, encodingProblem, isNodeBundle } from "../../guests/async/bundle.ts";
import { restarting } from "../../platform/restart-esbuild.ts";
import { definesNode, openNodeModule } from "./async-node.node.ts";
import { packagePlugins, requireFor } from "./crdt-packages.node.ts";
import { looksLikeProtocol, prepared, protocolExports } from "./exported.ts";
import { isDeployment, loaderFrom } from "../../services/host/module.ts";
import { openServices } from "./services.ts";
import type { SourceFile } from "./outside-state.ts";
import { modulePath } from "./scenario-source.node.ts";
import { displayPath } from "../../platform/display-path.node.ts";
import { isCollectingInputs, noteInput } from "./inputs.node.ts";

/** Where the scenario names the module, for a mistake that is the scenario's. */
export interface ModuleReference {
  /** As the scenario says it: `./my-protocol.ts`. */
  readonly name: string;
  /** The scenario's folder. */
  readonly folder: string;
  /** A diagnostic at that place. */
  readonly complain: (message: string, hint?: string) => Diagnostic;
}

export interface ProtocolModule {
  readonly protocol: AnyProtocol;
  /** As one text, for those who load it elsewhere. */
  readonly bundled: PlannedModule;
  /** Set if the module has handlers, in which a debugger can stop. */
  readonly bundle?: Bundle;
  /** Its author's own files, without packages. */
  readonly files: readonly SourceFile[];
  /** The same protocol from a module that is run anew: it shares no variable with this one. */
  renew(): AnyProtocol;
  /** What was called that a protocol must not call, and where in the module: as a mistake of the user's. */
  locate(error: ForbiddenError): InputError;
  /** Whether the error's stack has a frame in this module. */
  isSourceOf?(error: unknown): boolean;
}

/** Bundles, loads and checks a module. Throws an InputError that says where and why it cannot be used. */
export async function loadProtocolModule(reference: ModuleReference): Promise<ProtocolModule> {
  const path = modulePath(reference.folder, reference.name);
  if (!existsSync(path)) throw new InputError([missingFile(path, reference)]);
  return openProtocolModule({ name: reference.name, ...(definesNode(path) ? bundleNode(path) : await bundleModule(path)) });
}

/** Loads and checks what has been bundled already, here or elsewhere. Throws an InputError. */
export async function openProtocolModule(bundled: PlannedModule): Promise<ProtocolModule> {
  if (isDeployment(bundled)) return openServices(loaderFrom(bundled));
  if (isNodeBundle(bundled)) return openNodeModule(bundled);
  const { bundle, exports: loaded } = await loadBundle(bundled, "protocol");
  const declared: object = Object(loaded["default"]);
  if ("command" in declared && !looksLikeProtocol(declared))
    return (await import("./maelstrom-program.node.ts")).openMaelstromProgram(declared, bundled);
  const library: unknown = await import("../../library.ts");
  const open = (all: Exports): AnyProtocol => prepared(protocolOf(all, bundle));
  const renew = (): AnyProtocol => open(evaluate(bundle, library, "protocol"));
  const protocol = open(loaded);
  const isSourceOf = (error: unknown): boolean => frameOf(error, bundle) !== undefined;
  return { protocol, bundled, bundle, files: ownFiles(bundle), renew, isSourceOf,
    locate: (error) => new InputError([forbiddenIn(protocol, error, bundle)]) };
}

export function ownFiles({ map }: Bundle): SourceFile[] {
  const { sources, sourcesContent = [] } = map.payload;
  return sources.flatMap((name, at) => (name.includes("node_modules/") ? [] : [{ name: basename(name), text: sourcesContent[at] ?? "" }]));
}

/** How many modules this process has run. */
let loaded = 0;

/** `my-protocol.ts:11`, as it is from the module's own folder: the same on every machine. */
function placeText(place: Place | undefined, { path }: Bundle): string | undefined {
  return place && `${relative(dirname(path), place.path).split(sep).join("/")}:${place.line}`;
}

/** Runs what has been bundled, with the running copy as its `splitbrain`. Throws an InputError. */
export async function loadBundle(bundled: Omit<PlannedModule, "name">, kind: ModuleKind): Promise<{ readonly bundle: Bundle; readonly exports: Exports }> {
  const bundle: Bundle = { ...bundled, map: new SourceMap(JSON.parse(bundled.map)), name: `splitbrain-module-${(loaded += 1)}.js` };
  const library: unknown = await import("../../library.ts");
  tellPlacesBy((error) => placeText(frameOf(error, bundle), bundle));
  return { bundle, exports: evaluate(bundle, library, kind) };
}

export function missingFile(path: string, { name, complain }: ModuleReference, what = "protocol module"): Diagnostic {
  return complain(`there is no ${what} \`${name}\`${suggestModule(path, name)}`, `Looked for ${displayPath(path)}.`);
}

/** Suggests a module beside the one that is missing. */
export function suggestModule(path: string, name: string): string {
  const folder = dirname(path);
  const others = existsSync(folder) ? readdirSync(folder).filter((other) => moduleExtensions.includes(extname(other))) : [];
  const prefix = name.slice(0, name.length - basename(name).length);
  return didYouMean(name, others.map((other) => prefix + other));
}

/** Loads a module that `file` names, where no line of it can be blamed. */
export const loadModuleOf = (file: string, name: string, folder: string): Promise<ProtocolModule> =>
  loadProtocolModule({ name, folder, complain: (message) => ({ file, line: 1, column: 1, message }) });

/** What a module of the user's own may be, as messages name it. */
export type ModuleKind = "protocol" | "model" | "module of invariants";

/** A module and what it imports, as one text, with the way back to its lines. */
export interface Bundle {
  readonly path: string;
  /** As messages name it. */
  readonly file: string;
  readonly text: string;
  readonly map: SourceMap;
  /** Marks its frames in a stack. */
  readonly name: string;
}

/** `plugins` may supply other text for the module's files. */
export async function bundleModule(path: string, kind: ModuleKind = "protocol", plugins: readonly Plugin[] = []): Promise<Omit<PlannedModule, "name">> {
  const esbuild = await import("esbuild");
  let result: BuildResult<{ write: false }>;
  try {
    result = await restarting(esbuild, () => esbuild.build({
      entryPoints: [path],
      outfile: "module.js",
      bundle: true,
      write: false,
      format: "cjs",
      // As the module is of itself. Otherwise what changes something frozen would do nothing, and nobody would hear of it.
      banner: { js: '"use strict";' },
      platform: "neutral",
      mainFields: ["module", "main"],
      target: "node20.19",
      // Every promise is made by name then, so that one that is made during a run is met where it is made.
      supported: { "async-await": false, "async-generator": false, "for-await": false },
      sourcemap: "external",
      absWorkingDir: dirname(path),
      logLevel: "silent",
      plugins: [...plugins, resolvePlugin(kind), ...packagePlugins(path)],
    }));
  } catch (error) {
    const errors = (error as BuildFailure).errors;
    if (errors === undefined) throw error;
    throw new InputError(errors.map((message) => encodingProblem(message, path) ?? fromEsbuild(message, path)));
  }
  const text = (end: string): string => result.outputFiles.find((file) => file.path.endsWith(end))?.text ?? "";
  return { path, file: displayPath(path), text: text(".js"), map: text(".map") };
}

const resolvePlugin = (kind: ModuleKind): Plugin => ({
  name: "splitbrain",
  setup(build) {
    if (isCollectingInputs()) build.onLoad({ filter: /.*/ }, ({ path }) => void noteInput(path));
    build.onResolve({ filter: /^splitbrain$/ }, ({ path }) => ({ path, external: true }));
    build.onResolve({ filter: /.*/ }, ({ path }) => {
      if (!isBuiltin(path)) return undefined;
      const instead = kind === "protocol" ? "use ctx instead" : "it can use only the state and the operation";
      return { errors: [{ text: `a ${kind} cannot import \`${path}\`, because it has no access to files, the network, the clock or the process; ${instead}` }] };
    });
  },
});

function fromEsbuild(message: Message, path: string): Diagnostic {
  const { location, text } = message;
  if (location === null) return { file: displayPath(path), line: 1, column: 1, message: text };
  const file = displayPath(resolve(dirname(path), location.file));
  // esbuild counts columns in bytes; a line's beginning in UTF-16 units is what editors count.
  const column = Buffer.from(location.lineText).subarray(0, location.column).toString().length + 1;
  const hint = location.suggestion === "" ? {} : { hint: location.suggestion };
  return { file, line: location.line, column, message: text, excerpt: location.lineText, length: Math.max(1, location.length), ...hint };
}

/** With this comment, a debugger shows the user's own files. The script has no folder, so their paths are absolute. */
function withSourceMap({ text, map: { payload }, path }: Bundle): string {
  const sources = payload.sources.map((source) => pathToFileURL(resolve(dirname(path), source)).href);
  const encoded = Buffer.from(JSON.stringify({ ...payload, sources })).toString("base64");
  return `${text}\n//# sourceMappingURL=data:application/json;base64,${encoded}`;
}

/** A bundle that is evaluated for every run is compiled once, so that its code stays optimized. */
const compiled = new WeakMap<Bundle, ReturnType<typeof compileFunction>>();

/**
 * Runs the bundle as one function, at once and out of the machine's reach, so that a clock read at load is met too.
 * Nothing is written to disk for it.
 */
function evaluate(bundle: Bundle, library: unknown, kind: ModuleKind): Exports {
  const module: { exports: Exports } = { exports: {} };
  try {
    const load = getOrAdd(compiled, bundle, () =>
      compileFunction(withSourceMap(bundle), ["module", "exports", "require"], { filename: bundle.name }),
    );
    withoutMachine(() => load(module, module.exports, requireFor(bundle.path, library)), true);
    return module.exports;
  } catch (error) {
    if (isForbidden(error)) throw new InputError([forbidden(error, bundle, kind)]);
    throw new InputError([diagnosticAt(frameOf(error, bundle), bundle, `the module threw while loading: ${describeError(error)}`)]);
  }
}

export type Exports = { readonly [name: string]: unknown };

export function describeError(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}

/** The functions of `defineCrdt` have no `ctx`. */
function forbiddenIn({ bareSearch }: AnyProtocol, error: ForbiddenError, bundle: Bundle): Diagnostic {
  const diagnostic = forbidden(error, bundle);
  const hint = isBareSearch(bareSearch) ? CURES_IN_CRDT[error.cure] : undefined;
  return hint === undefined ? diagnostic : { ...diagnostic, hint };
}

export function forbidden(error: ForbiddenError, bundle: Bundle, kind: ModuleKind = "protocol"): Diagnostic {
  if (error instanceof MisuseError) return diagnosticAt(frameOf(error, bundle), bundle, error.what, error.cure);
  const who = error.handler === undefined ? `a ${kind}` : `\`${error.handler}\``;
  const what = error.what === PROMISE ? `${who} creates ${PROMISE}, but handlers must be synchronous` : error.what.startsWith("ctx.") ? `${who} calls ${error.what}` : `a ${kind} cannot call \`${error.what}\``;
  return diagnosticAt(frameOf(error, bundle), bundle, what, kind === "module of invariants" ? undefined : error.cure);
}

export interface Place {
  readonly path: string;
  readonly line: number;
  readonly column: number;
}

/** The innermost frame of an error's stack that lies in the bundle, in terms of the user's own files. */
export function frameOf(error: unknown, bundle: Bundle): Place | undefined {
  const stack = error instanceof Error ? (error.stack ?? "") : "";
  for (const [, line, column] of stack.matchAll(new RegExp(`${bundle.name.replace(".", "\\.")}:(\\d+):(\\d+)`, "g"))) {
    const entry = bundle.map.findEntry(Number(line) - 1, Number(column) - 1);
    // What the bundler has put in itself has no source.
    if ("originalSource" in entry && entry.originalSource !== undefined) return { path: resolve(dirname(bundle.path), entry.originalSource), line: entry.originalLine + 1, column: entry.originalColumn + 1 };
  }
  return undefined;
}

export function diagnosticAt(place: Place | undefined, bundle: Bundle, message: string, hint?: string): Diagnostic {
  const { path, line, column } = place ?? { path: bundle.path, line: 1, column: 1 };
  const excerpt = sourceOf(path, bundle)?.split(/\r?\n/)[line - 1];
  const length = /^[\w$.]+/.exec(excerpt?.slice(column - 1) ?? "")?.[0].length ?? 1;
  return { file: displayName(path, bundle), line, column, message, length, ...(excerpt === undefined ? {} : { excerpt }), ...(hint === undefined ? {} : { hint }) };
}

/** What a file of the bundle says: as the bundle has it, because on another machine there may be no such file. */
function sourceOf(path: string, bundle: Bundle): string | undefined {
  const { sources, sourcesContent } = bundle.map.payload;
  const at = sources.findIndex((source) => resolve(dirname(bundle.path), source) === path);
  return sourcesContent?.[at] ?? (existsSync(path) ? readFileSync(path, "utf8") : undefined);
}

/** A file of the bundle as whoever made it names it. */
function displayName(path: string, bundle: Bundle): string {
  return path === bundle.path ? bundle.file : displayPath(path);
}

/** The default export, or the only export that looks like a protocol; and whether all of its parts are there. */
function protocolOf(loaded: Exports, bundle: Bundle): AnyProtocol {
  const complain = (message: string, hint?: string): never => {
    throw new InputError([diagnosticAt(exportPlace(bundle), bundle, message, hint)]);
  };
  const exported = protocolExports(loaded);
  const candidates = exported.map(([name]) => name);
  if (exported[0] === undefined) return complain("the module exports no protocol", "Export one: export default defineProtocol({ name, boot, onMessage, onRequest, … })");
  if (candidates.length > 1) return complain(`the module exports several protocols: ${candidates.join(", ")}`, "Make one of them the default export.");
  return checked(exported[0][1], bundle);
}

function checked(value: unknown, bundle: Bundle): AnyProtocol {
  const { mistakes } = checkParts(value);
  if (mistakes.length > 0) throw new InputError(mistakes.map((part) => diagnosticAt(placeOf(part, bundle), bundle, part.message, part.hint)));
  return value as AnyProtocol;
}

/** Where the module first has the name that a mistake is about, as a key or a function; else where it exports. */
function placeOf({ about }: PartMistake, bundle: Bundle): Place {
  const lines = about === undefined ? [] : (sourceOf(bundle.path, bundle) ?? "").split(/\r?\n/);
  const name = new RegExp(`(?<![\\w$.])${(about ?? "").replace(/[^\w]/g, "\\$&")}(?=["']?\\s*[:(,}])`);
  const line = lines.findIndex((text) => name.test(text));
  return line < 0 ? exportPlace(bundle) : { path: bundle.path, line: line + 1, column: (name.exec(lines[line] as string)?.index ?? 0) + 1 };
}

/** Where the module exports: the place for what is wrong with the protocol as a whole. */
export function exportPlace(bundle: Bundle): Place {
  const lines = (sourceOf(bundle.path, bundle) ?? "").split(/\r?\n/);
  const find = (pattern: RegExp): number => lines.findIndex((line) => pattern.test(line));
  const found = [find(/^\s*export default\b/), find(/\bdefineProtocol\s*[(<]/), find(/^\s*export\b/)].find((index) => index >= 0) ?? 0;
  return { path: bundle.path, line: found + 1, column: (/\S/.exec(lines[found] ?? "")?.index ?? 0) + 1 };
}
