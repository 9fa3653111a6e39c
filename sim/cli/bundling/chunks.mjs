/**
 * esbuild makes a chunk for each set of entries that shares a module, and every `import()` is an entry. That would
 * split the simulator into over a hundred chunks, and Node.js takes a millisecond to load even an empty one. So an
 * entry that needs most of a group imports all of it.
 *
 * This plugin redirects each dynamic import to a generated module, which imports the group's files and re-exports
 * the real one. The group's modules are then shared by the same entries, and end up in one chunk.
 */
import { join, relative, sep } from "node:path";

const SIMULATOR = ["sim/run/drive.ts", "sim/scenario/load.ts"];
const LOADER = [...SIMULATOR, "sim/app/load/load-scenario.node.ts"];
/** Every command has loaded these already. */
const START = ["sim/cli/commands/index.ts", "sim/cli/parse.ts", "sim/cli/session.ts"];
const GROUPS = {
  // The library must work in a browser, so it does not get the loader of files.
  library: SIMULATOR,
  loader: LOADER,
  start: START,
  command: [...START, ...LOADER, "sim/cli/run/scenario.ts", "sim/cli/run/report.ts"],
  describe: [...START, "sim/cli/describe/print.ts", "sim/cli/describe/fault-pages.ts"],
  check: [...START, "sim/cli/check/judge.ts", "sim/cli/check/report.ts", "sim/cli/check/page.ts"],
};
/**
 * The importers that must start without loading the simulator: the command line's start, and its quick commands.
 */
const WITHOUT_SIMULATOR = /^sim\/cli\/(main\.node|parse|commands\/(list|describe|new|check))\.ts$|^sim\/cli\/check\//;
/** The entries of those commands that import much of the simulator anyway. */
const LARGE_ENTRY = /\/(protocol-entry|metric-list|devcontainer|(ci\/workflow|import\/import|load\/module)\.node)\.ts$/;
/** The importers that run only in the command line's own process. The others may run in a worker or in the library. */
const IN_COMMAND = /^sim\/cli\/\w+\/|^sim\/app\/(run|merge)\/[^/]+\.node\.ts$/;

/**
 * The group that a dynamic import of `entry` also loads, or undefined for none.
 * @type {(entry: string, importer: string) => keyof typeof GROUPS | undefined}
 */
function groupOf(entry, importer) {
  // It must load even if the start could not, as in a deleted folder.
  if (entry === "sim/cli/output/failure.ts") return undefined;
  if (WITHOUT_SIMULATOR.test(importer)) {
    if (LARGE_ENTRY.test(entry)) return "loader";
    if (GROUPS.start.includes(entry)) return "start";
    if (GROUPS.describe.includes(entry)) return "describe";
    return GROUPS.check.includes(entry) ? "check" : "start";
  }
  if (IN_COMMAND.test(importer)) return "command";
  return importer.endsWith(".node.ts") ? "loader" : "library";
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
