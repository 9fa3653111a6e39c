/** Bundles an async node with the packages that it imports by name. */
import type { Message } from "esbuild";
import type { Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { builtin, displayPath } from "../../platform/machine.ts";
import { compile } from "./modules/compile.ts";
import { encodingProblemIn } from "./modules/diagnostics.ts";
import { reachable, type Resolution } from "./modules/graph.ts";
import { Layout } from "./modules/layout.ts";
import { MARK, scriptOf } from "./modules/script.ts";

/** A node as one text, which a worker can run without the files, unless it computes a module's name or reads data. */
export interface NodeBundle {
  readonly path: string;
  /** As messages name it. */
  readonly file: string;
  readonly text: string;
  /** The source map, as JSON. It also holds the layout. */
  readonly map: string;
}

export const isNodeBundle = ({ text }: Pick<NodeBundle, "text">): boolean => text.startsWith(MARK);

const MAP_COMMENT = "\n// Source map: ";

/** A bundle as a file, for a machine that lacks the sources. `bundleNode` reads it back. */
export const bundleFile = ({ text, map }: NodeBundle): string => text + MAP_COMMENT + JSON.stringify(JSON.parse(map));

/**
 * With `glue`, that TypeScript source is the entry, and its imports start from the folder of `path`. With a `root`, that
 * folder is `/app`, and each file has its own path below it. Throws an InputError.
 */
export function bundleNode(path: string, glue?: string, options: Partial<Resolution> = {}): NodeBundle {
  const { readFileSync, realpathSync } = builtin("fs");
  const { dirname, join, relative } = builtin("path");
  const [saved = "", savedMap = ""] = glue === undefined ? readFileSync(path, "utf8").split(MAP_COMMENT) : [];
  if (isNodeBundle({ text: saved })) return { path, file: displayPath(path), text: saved, map: savedMap };
  // esbuild reports files by their real paths.
  const folder = realpathSync(dirname(path));
  const root = realpathSync(options.root ?? folder);
  const file = relative(root, glue === undefined ? realpathSync(path) : join(folder, "glue.ts")).replaceAll("\\", "/");
  const layout = new Layout(root, options.root === undefined);
  const files = reachable({ file, ...(glue !== undefined && { text: glue }) }, { ...options, root });
  const { text, sections } = scriptOf(compile(files, root), layout, file);
  const map = `{"version":3,"x_layout":${JSON.stringify(layout.saved(folder))},"sections":${sections}}`;
  return { path, file: displayPath(path), text, map };
}

/** For an error of a build that ran in the folder of `path`. */
export const encodingProblem = (message: Message, path: string): Diagnostic | undefined =>
  encodingProblemIn(message, builtin("path").dirname(path));
