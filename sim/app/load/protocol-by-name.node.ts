/**
 * Finds the module that defines a user's protocol. A scenario that a failed test printed has `protocol: my-raft`,
 * but not the module's path.
 */
import { dirname, resolve } from "node:path";
import { UsageError } from "../../input/usage-error.ts";
import {
  filesDefining,
  filesTestedBy,
  importsOf,
  isFile,
  modulesFrom,
  specifierOf,
  TEST_FILE,
} from "./module-search.ts";
import { rootsFor } from "./project.node.ts";

/** The comment in which `assertProperty` records its test's path in a scenario. */
const TEST_LINE = /^# test: (.+)$/m;

/** The module's path from `folder`; undefined if there is none. Throws a UsageError if the user must choose. */
function moduleDefining(name: string, folder: string, found = filesDefining(name, folder)): string | undefined {
  const files = found.map(({ path }) => specifierOf(path, folder));
  if (found.length <= 1 && found[0]?.isAlone !== false) return files[0];
  throw new UsageError(
    `the protocol '${name}' is defined in ${files.join(" or ")}`,
    "Make it the default export of a module other than the test, and set `protocol` to that module's path.",
  );
}

/**
 * The path from `folder` of the module that defines a scenario's protocol. A scenario that `assertProperty` wrote names
 * its test, and the search then starts in the test's folder.
 */
export function moduleFor(name: string, text: string, folder: string): string | undefined {
  const testPath = TEST_LINE.exec(text)?.[1];
  const candidates = testPath ? rootsFor(folder).map((root) => resolve(root, testPath)) : [];
  const test = candidates.find(isFile);
  const found = test && moduleDefining(name, dirname(test), filesTestedBy(test, name));
  if (!test || !found) return moduleDefining(name, folder);
  return specifierOf(resolve(dirname(test), found), folder);
}

/** Whether a scenario's text names its test. `assertProperty` writes that only for a user's own protocol. */
export const isOfOwnProtocol = (text: string): boolean => TEST_LINE.test(text);

export interface Neighbour {
  /** Its path from the scenario's folder. */
  readonly module: string;
  readonly text: string;
}

/**
 * The folder's modules that contain `name: "NAME"` and mention Splitbrain, each with the modules that import it.
 * Only loading one shows whether it defines a protocol.
 */
export function modulesNaming(name: string, folder: string): (Neighbour & { readonly importers: Neighbour[] })[] {
  const namePattern = new RegExp(`name["']?\\s*[:=]\\s*["'\`]${name}["'\`]`, "i");
  const modules = modulesFrom(folder)
    .filter(([path]) => !TEST_FILE.test(path))
    .map(([path, text]) => ({ path, text, module: specifierOf(path, folder) }));
  return modules
    .filter(({ text }) => namePattern.test(text) && text.includes("splitbrain"))
    .map((neighbour) => ({
      ...neighbour,
      importers: modules.filter(({ path, text }) => importsOf(path, text).includes(neighbour.path)),
    }));
}
