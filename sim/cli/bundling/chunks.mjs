/**
 * esbuild makes a chunk for each set of entries that shares a module, and every `import()` is an entry. That would
 * split the simulator into over a hundred chunks, whose imports take long to resolve. So an entry that needs most of a
 * group imports all of it.
 *
 * This plugin redirects each dynamic import to a generated module, which imports the group's files and re-exports
 * the real one. The group's modules are then shared by the same entries, and end up in one chunk.
 */
import { join, relative, sep } from "node:path";

const SIMULATOR = ["sim/run/drive.ts", "sim/scenario/load.ts"];
const GROUPS = {
  // The library must work in a browser, so only commands get the loader of files.
  library: SIMULATOR,
  command: [...SIMULATOR, "sim/app/load/load-scenario.node.ts"],
  describe: ["sim/cli/describe/print.ts", "sim/cli/describe/fault-pages.ts"],
  check: ["sim/cli/check/judge.ts", "sim/cli/check/report.ts", "sim/cli/check/page.ts"],
};
/**
 * The importers that must start without loading the simulator: the command line's start, and its quick commands.
 */
const WITHOUT_SIMULATOR =
  /^sim\/cli\/(main\.node|parse|worker-entry\.node|commands\/(list|describe|new|check))\.ts$|^sim\/cli\/check\//;
/** The entries of those commands that import much of the simulator anyway. */
const LARGE_ENTRY = /\/(protocol-entry|metric-list|devcontainer|(ci\/workflow|import\/import|load\/module)\.node)\.ts$/;

/**
 * The group that a dynamic import of `entry` also loads, or undefined for none.
 * @type {(entry: string, importer: string) => string | undefined}
 */
function groupOf(entry, importer) {
  if (WITHOUT_SIMULATOR.test(importer) && !LARGE_ENTRY.test(entry)) {
    return Object.entries(GROUPS).find(([, files]) => files.includes(entry))?.[0];
  }
  return importer.startsWith("sim/cli/") || importer.endsWith(".node.ts") ? "command" : "library";
}

/** @type {(root: string) => import("esbuild").Plugin} */
export const groupedEntries = (root) => ({
  name: "grouped entries",
  setup(build) {
    const fromRoot = (/** @type {string} */ path) => relative(root, path).replaceAll(sep, "/");
    build.onResolve({ filter: /^\..*\.ts$/ }, ({ kind, path, importer, resolveDir }) => {
      if (kind !== "dynamic-import") return undefined;
      const entry = fromRoot(join(resolveDir, path));
      const namespace = groupOf(entry, fromRoot(importer));
      return namespace === undefined ? undefined : { path: entry, namespace };
    });
    for (const [namespace, files] of Object.entries(GROUPS)) {
      build.onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: [...files.map((file) => `import "./${file}";`), `export * from "./${path}";`].join("\n"),
        resolveDir: root,
      }));
    }
  },
});
