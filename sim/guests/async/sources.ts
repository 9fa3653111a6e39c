/**
 * Maps positions in a node's scripts back to the user's files.
 *
 * A script is the bundle, or a module that was compiled on demand. Its source map is an index map, with one section for
 * each module, in the order of their lines. Public methods count lines and columns from 1, and source maps from 0.
 *
 * The `Layout` maps the user's files to paths on the node's simulated disk. It is flat for `defineNode`, whose disk
 * does not have the project's source files.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { BUNDLE_FILE } from "./bridge.ts";
import type { NodeBundle } from "./bundle.ts";
import { builtin, displayPath } from "../../platform/machine.ts";
import { isInPackage, Layout, type SavedLayout } from "./modules/layout.ts";
import { sourceMapComment } from "./source-map-comment.ts";

interface SourceMap {
  findEntry(line: number, column: number): { originalSource?: string; originalLine?: number; originalColumn?: number };
}

interface Payload {
  readonly sources: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
}

/** One module's part of an index map. Its mappings are decoded on first use. */
export interface Section {
  readonly offset: { readonly line: number };
  readonly map: Payload;
  decoded?: SourceMap;
}

/** A source map's names are URLs. */
const decoded = (source: string): string => builtin("querystring").unescape(source);

/** Stack frames name a package's file from `node_modules` on, so that they do not depend on where it is installed. */
const shortName = (source: string): string => decoded(source).replace(/^.*(?=node_modules\/)/, "");

export class Sources {
  readonly layout: Layout;
  readonly #bundle: NodeBundle;
  /** By the script's name in stack frames. */
  readonly #scripts = new Map<string, readonly Section[]>();
  readonly #positions = new Map<string, string>();

  constructor(bundle: NodeBundle) {
    const { existsSync, realpathSync } = builtin("fs");
    const { dirname, resolve } = builtin("path");
    // A bundle of version 0.3 has one flat map.
    const map = JSON.parse(bundle.map) as Payload & { sections?: Section[]; x_layout?: SavedLayout };
    const { root = ".", isFlat = true, mounts } = map.x_layout ?? {};
    const folder = dirname(bundle.path);
    this.layout = new Layout(resolve(existsSync(folder) ? realpathSync(folder) : folder, root), isFlat, mounts);

    this.#bundle = bundle;
    this.add(BUNDLE_FILE, map.sections ?? [{ offset: { line: 0 }, map }]);
  }

  add(script: string, sections: readonly Section[]): void {
    this.#scripts.set(script, sections);
  }

  get #files(): { readonly name: string; readonly text: string }[] {
    return [...this.#scripts.values()]
      .flat()
      .flatMap(({ map }) => map.sources.map((name, at) => ({ name, text: map.sourcesContent?.[at] ?? "" })));
  }

  /** The user's own files, without packages. */
  // oxlint-disable-next-line id-denylist -- other modules read this property by name
  get own(): { readonly name: string; readonly text: string }[] {
    return this.#files.filter(({ name }) => !isInPackage(name));
  }

  /** A comment that gives a debugger the script's source map, with the real paths of its files. */
  inlineMap(script = BUNDLE_FILE): string {
    const { resolve } = builtin("path");
    const urlOf = (name: string): string => builtin("url").pathToFileURL(resolve(this.layout.root, decoded(name))).href;
    const sections = this.#scripts.get(script)?.map(({ offset, map }) => ({
      offset: { ...offset, column: 0 },
      map: { ...map, sources: map.sources.map(urlOf) },
    }));
    const data = Buffer.from(JSON.stringify({ version: 3, sections })).toString("base64");
    return sourceMapComment(`data:application/json;base64,${data}`);
  }

  /** `file:line:column`, relative to the root folder; empty for code that the compiler added. */
  position(line: number, column: number, script = BUNDLE_FILE): string {
    const key = `${script}:${line}:${column}`;
    return getOrAdd(this.#positions, key, () => this.#find(line - 1, column - 1, script));
  }

  /** The path on the node's disk of the module at this line; empty if it has none. */
  pathAt(line: number, script: string): string {
    const source = this.#scripts.get(script)?.findLast(({ offset }) => offset.line < line)?.map.sources[0];
    if (source === undefined) return "";

    const isFlat = this.layout.isFlat && !isInPackage(source);
    return isFlat ? `/app/${builtin("path").basename(this.#bundle.path)}` : this.layout.pathOf(decoded(source));
  }

  #find(line: number, column: number, script: string): string {
    const section = this.#scripts.get(script)?.findLast(({ offset }) => offset.line <= line);
    if (section === undefined) return "";

    section.decoded ??= new (builtin("module").SourceMap)(section.map as never) as SourceMap;
    const entry = section.decoded.findEntry(line - section.offset.line, column);
    const { originalSource, originalLine = 0, originalColumn = 0 } = entry;
    return originalSource === undefined ? "" : `${shortName(originalSource)}:${originalLine + 1}:${originalColumn + 1}`;
  }

  /** Points at the first frame of a source-mapped stack, or else at the call of `defineNode`. */
  diagnostic(stack: string, message: string, hint?: string): Diagnostic {
    const { basename, resolve } = builtin("path");
    // Matches `    at run (file:12:5)` and `    at file:12:5`.
    const [, name, line, column] = /^ +at (?:.*? \()?(.+?):(\d+):(\d+)\)?$/m.exec(stack) ?? [];
    const fileName = name ?? basename(this.#bundle.path);
    const file = this.#files.find((candidate) => shortName(candidate.name) === fileName);

    const lines = file?.text ? file.text.split(/\r?\n/) : [];
    const isDefinition = (text: string): boolean => /\bdefineNode\s*[(<]/.test(text);
    const row = line === undefined ? lines.findIndex(isDefinition) : Number(line) - 1;
    const excerpt = lines[row];
    const columnNumber = Number(column ?? 1);
    const identifier = /^[\w$.]+/.exec(excerpt?.slice(columnNumber - 1) ?? "")?.[0];

    return {
      file: file === undefined ? this.#bundle.file : displayPath(resolve(this.layout.root, decoded(file.name))),
      line: Math.max(1, row + 1),
      column: columnNumber,
      message,
      ...(excerpt !== undefined && excerpt.length < 200 && { excerpt }),
      length: identifier?.length ?? 1,
      ...(hint !== undefined && { hint }),
    };
  }
}
