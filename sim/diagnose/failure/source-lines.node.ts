/** Maps stack frames to lines of a protocol's source: a user's module, or a bundled protocol in the built package. */
import { existsSync, readFileSync } from "node:fs";
import { SourceMap, type SourceMapping } from "node:module";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import { sourceOf } from "../../protocol/variants/function-source.ts";
import { displayPath } from "../../platform/display-path.node.ts";
import type { SourceFrame, SourceLine } from "../../explain/steps/index.ts";

/** A line of a stack: `at name (file:12:3)` or `at file:12:3`. */
const FRAME = /^\s+at (?:.*? \()?(.+?):(\d+):(\d+)\)?$/gm;
/** The file names under which a user's bundled module is evaluated. */
const MODULE_FRAME = /^splitbrain(-module-\d+\.js|:bundle)$/;
/** Captures `protocols/raft/log.ts` in a source map's `../../protocols/raft/log.ts`. */
const BUNDLED_SOURCE = /^(?:\.\.\/)*(protocols\/.*)$/;

export class SourceLines {
  readonly #module: { readonly folder: string; readonly map: SourceMap } | undefined;

  constructor(module: Pick<PlannedModule, "path" | "map"> | undefined) {
    this.#module = module && { folder: dirname(module.path), map: new SourceMap(JSON.parse(module.map)) };
  }

  /** The frames that are in the protocol's own code, from the handler inwards. */
  of({ stack = "" }: { readonly stack?: string | undefined }): SourceFrame[] {
    const lines = [...stack.matchAll(FRAME)]
      .flatMap(([, file = "", line, column]) => this.#resolve(file, Number(line), Number(column)) ?? [])
      .reverse();
    // Consecutive frames on one line count once.
    return lines.filter(({ file, line }, at) => file !== lines[at - 1]?.file || line !== lines[at - 1]?.line);
  }

  /**
   * Where the user's module defines the function `code`. `text` is the module's bundle. Functions with the same source
   * are distinguished by `name`. Undefined if it is not found, or is ambiguous.
   */
  ofFunction(text: string, name: string, code: unknown): SourceLine | undefined {
    if (typeof code !== "function") return undefined;
    const source = sourceOf(code);
    const prefix = [`${name}: `, `${name} = `, ""].find((candidate) => text.includes(candidate + source));
    if (prefix === undefined || (prefix === "" && text.indexOf(source) !== text.lastIndexOf(source))) return undefined;
    const lines = text.slice(0, text.indexOf(prefix + source) + prefix.length).split("\n");
    return this.#resolve("splitbrain:bundle", lines.length, lines.at(-1)!.length + 1);
  }

  /** The source of a position in generated code. Undefined unless it is the user's own code or a bundled protocol. */
  #resolve(file: string, line: number, column: number): SourceFrame | undefined {
    if (this.#module !== undefined && MODULE_FRAME.test(file)) {
      const original = lookUp(this.#module.map, line, column);
      if (original === undefined || original.file.includes("node_modules/")) return undefined;
      return { ...original, file: displayPath(resolve(this.#module.folder, original.file)) };
    }
    const original = lookUp(chunkMap(file), line, column);
    const source = original && BUNDLED_SOURCE.exec(original.file)?.[1];
    return original === undefined || source === undefined ? undefined : { ...original, file: source, isBundled: true };
  }
}

/** By the file of a frame. The build keeps a source map only for chunks that contain protocols. */
const chunkMaps = new Map<string, SourceMap | undefined>();

function chunkMap(file: string): SourceMap | undefined {
  if (!chunkMaps.has(file)) {
    const path = `${file.startsWith("file:") ? fileURLToPath(file) : file}.map.gz`;
    chunkMaps.set(
      file,
      existsSync(path) ? new SourceMap(JSON.parse(gunzipSync(readFileSync(path)).toString())) : undefined,
    );
  }
  return chunkMaps.get(file);
}

function lookUp(map: SourceMap | undefined, line: number, column: number): SourceLine | undefined {
  const entry = map?.findEntry(line - 1, column - 1) as Partial<SourceMapping> | undefined;
  // For code that the bundler added, the nearest entry is on an earlier line.
  if (entry?.originalSource === undefined || entry.generatedLine !== line - 1) return undefined;
  return { file: entry.originalSource, line: (entry.originalLine ?? 0) + 1 };
}
