/** Modules whose names are computed at run time. They are compiled on first use, once for all boots. */
import { getOrAdd } from "../../../data/maps.ts";
import { withMachine } from "../../../platform/guard.ts";
import { InputError } from "../../../scenario/reading/diagnostics.ts";
import { BUNDLE_FILE } from "../bridge.ts";
import { builtin } from "../../../platform/machine.ts";
import type { Section, Sources } from "../sources.ts";
import { compile } from "./compile.ts";
import { reachable, resolveFile } from "./graph.ts";
import { isInPackage } from "./layout.ts";
import { scriptOf } from "./script.ts";

export class OnDemandModules {
  readonly #sources: Sources;
  readonly #paths = new Map<string, string>();
  readonly #scripts = new Map<string, string>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Takes and returns paths on the node's disk. Empty if there is no such module. */
  resolve(specifier: string, from: string, isImport: boolean): string {
    const key = JSON.stringify([specifier, from, isImport]);
    return getOrAdd(this.#paths, key, () => withMachine(() => this.#resolve(specifier, from, isImport)));
  }

  #resolve(specifier: string, from: string, isImport: boolean): string {
    const { layout } = this.#sources;
    const name = specifier.startsWith("/") ? layout.realOf(specifier) : specifier;
    const importer = layout.realOf(from) ?? builtin("path").join(layout.root, "index.js");
    const file = name === undefined ? undefined : resolveFile(name, importer, isImport, layout);
    return file === undefined ? "" : layout.pathOf(file);
  }

  /** The text of a `LoadBundle` that defines the module. */
  script(path: string): string {
    try {
      return getOrAdd(this.#scripts, path, () => withMachine(() => this.#compile(path)));
    } catch (error) {
      throw error instanceof InputError ? new SyntaxError(error.message) : error;
    }
  }

  /** The user's own file mostly imports what is bundled already. A package's files are faster to compile together. */
  #compile(path: string): string {
    const { layout } = this.#sources;
    const file = builtin("path")
      .relative(layout.root, layout.realOf(path) ?? path)
      .replaceAll("\\", "/");
    const files = isInPackage(file) && !file.endsWith(".json") ? reachable({ file }, layout) : [{ file }];
    const { text, sections } = scriptOf(compile(files, layout.root), layout);
    const name = `${BUNDLE_FILE}:${encodeURI(path)}`;
    this.#sources.add(name, JSON.parse(sections) as Section[]);
    const map = builtin("inspector").url() === undefined ? "" : this.#sources.inlineMap(name);
    return `${text}\n//# sourceURL=${name}${map}`;
  }
}
