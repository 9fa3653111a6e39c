/**
 * Finds the source of the protocol to mutate, and bundles it again with some files replaced. The source is read from
 * the bundle's source map. A bundled protocol has no separate module, so a generated entry file exports it first.
 */
import { readdirSync } from "node:fs";
import { dirname, extname, relative, resolve, sep } from "node:path";
import type { Loader, Plugin } from "esbuild";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import type { SourceFile } from "../../campaign/mutation/mutation.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import { moduleExtensions } from "../../input/module-name.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { PlannedHunt } from "../hunt/plan.ts";
import { bundleModule } from "../load/module.node.ts";
import { packagePath } from "../../platform/package.node.ts";

export interface ProtocolSource {
  /** The protocol's own files. Packages and the bundled protocols that it uses as parts are not among them. */
  readonly files: readonly SourceFile[];
  /** The module with these texts in place of the files of the same names. */
  bundle(replaced: readonly SourceFile[]): Promise<PlannedModule>;
}

/** A file's name is its path from the module's folder, with forward slashes. */
const nameIn = (folder: string, path: string): string => relative(folder, path).split(sep).join("/");

/** The source files in a bundle's source map, without packages. */
function filesOf({ path, map }: Pick<PlannedModule, "path" | "map">): SourceFile[] {
  const { sources, sourcesContent } = JSON.parse(map) as { sources: string[]; sourcesContent: string[] };
  const folder = dirname(path);
  return sources
    .map((source, index) => ({
      name: nameIn(folder, resolve(folder, decodeURIComponent(source))),
      text: sourcesContent[index] ?? "",
    }))
    .filter(({ name }) => moduleExtensions.includes(extname(name)) && !name.includes("node_modules/"))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** An esbuild plugin that loads these texts in place of the files on disk. */
function replacing(folder: string, files: readonly SourceFile[]): Plugin {
  return {
    name: "instrumented source",
    setup: (build) =>
      build.onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        const contents = files.find(({ name }) => name === nameIn(folder, path))?.text;
        const loader: Loader = extname(path).includes("ts") ? "ts" : "js";
        return contents === undefined ? undefined : { contents, loader };
      }),
  };
}

/** The name of the generated entry file, which does not exist on disk. */
const ENTRY = "mutated.js";

/**
 * An esbuild plugin that supplies the entry file for a bundled protocol. The protocol's folder may export several
 * protocols, directly or in a record, so the entry finds it by its name.
 */
function asModule(folder: string, name: string): Plugin {
  const contents = `import * as exported from "./index.ts";
export default Object.values(exported)
  .flatMap((value) => [value, ...Object.values(value ?? {})])
  .find((value) => value?.onMessage !== undefined && value.name === ${JSON.stringify(name)});`;
  return {
    name: "bundled protocol",
    setup(build) {
      // Import the public API as `splitbrain`, as a user's module does.
      build.onResolve({ filter: /\/sim\/protocol\.ts$/ }, () => ({ path: "splitbrain", external: true }));
      // The entry is not on disk, so its path is accepted as it is.
      build.onResolve({ filter: /./ }, ({ kind, path }) => (kind === "entry-point" ? { path } : undefined));
      build.onLoad({ filter: /./ }, ({ path }) => (path === resolve(folder, ENTRY) ? { contents } : undefined));
    },
  };
}

/** The folder of a bundled protocol. For `a-b-c`, it is the first of `a-b-c`, `a-b` and `a` that exists. */
function folderOf(name: string): string {
  const folders = readdirSync(packagePath("protocols")).filter((folder) => `${name}-`.startsWith(`${folder}-`));
  const [longest] = folders.sort((a, b) => b.length - a.length);
  if (longest === undefined) {
    throw new UsageError(
      `cannot find the source of ${name}`,
      "Only JavaScript and TypeScript protocols can be mutated.",
    );
  }
  return packagePath("protocols", longest);
}

/** Throws a UsageError for services, async nodes and programs, or if the source cannot be found. */
export async function sourceOf({ plan, scenario }: PlannedHunt): Promise<ProtocolSource> {
  const name = scenario.protocolName;
  const userModule = plan.module?.name === name ? plan.module : undefined;
  if (scenario.deployment !== undefined) {
    throw new UsageError("mutate supports only protocols from defineProtocol, not `services`");
  }
  if (isAsyncNode(scenario.protocol)) {
    throw new UsageError(
      `${name} is an async node or a program, and mutate supports only protocols from defineProtocol`,
    );
  }

  const path = userModule?.path ?? resolve(folderOf(name), ENTRY);
  const folder = dirname(path);
  const plugins = userModule === undefined ? [asModule(folder, name)] : [];
  const bundle = async (replaced: readonly SourceFile[]): Promise<PlannedModule> => ({
    name,
    ...(await bundleModule(path, "protocol", [...plugins, replacing(folder, replaced)])),
  });
  if (userModule !== undefined) return { files: filesOf(userModule), bundle };

  // Only the files in the bundled protocol's folder are its own.
  const files = filesOf(await bundle([]));
  return { files: files.filter((file) => file.name !== ENTRY && !file.name.startsWith("../")), bundle };
}
