/** The command with which a generated CI workflow installs Splitbrain, and notes on what the user must do for it. */
import { basename, isAbsolute, join, relative, resolve, sep } from "node:path";
import { isFile } from "../../services/compose/files.ts";
import { fieldsOf, textOf } from "../../services/compose/values.ts";
import { manifestIn, namesIn } from "../../services/compose/import/project-files.node.ts";
import { packageManagerIn } from "./package-manager.ts";
import { repositoryOf } from "./repository.node.ts";

/** Splitbrain is not in the npm registry, so the project must have it as a dependency or as a tarball. */
export function installation(root: string): { command: string; notes: string[] } {
  const { dependencies, devDependencies } = manifestIn(root);
  const manager = packageManagerIn(root);
  const install = manager?.install ?? (isFile(join(root, "package-lock.json")) ? "npm ci" : "npm install");
  const dependency = { ...fieldsOf(dependencies), ...fieldsOf(devDependencies) }["splitbrain"];
  if (dependency !== undefined) {
    const add = manager?.add ?? "npm install --save-dev";
    return { command: install, notes: notesOnPath(textOf(dependency) ?? "", root, add) };
  }

  const tarball = namesIn(root).findLast((name) => /^splitbrain-[\w.-]+\.tgz$/.test(name));
  const note =
    "Run `npm pack` in Splitbrain's checkout, and commit the tarball in this folder. It is installed from there.";
  return {
    command: `${manager ? `${install} && ${manager.add}` : "npm install --no-save"} ./${tarball ?? "splitbrain-*.tgz"}`,
    notes: tarball === undefined ? [note] : [],
  };
}

/** A dependency on a local path, such as `file:../checkout/splitbrain-1.0.0.tgz`, with the path as its group. */
const LOCAL_PATH = /^(?:file:|link:|portal:|(?=[./~]))(.+)$/;

/** A fresh clone has only the files of the repository. `add` is the command that installs a tarball. */
function notesOnPath(specifier: string, root: string, add: string): string[] {
  const path = LOCAL_PATH.exec(specifier)?.[1];
  const isVersionRange = /^~\s*\d/.test(specifier);
  if (path === undefined || isVersionRange) return [];

  const repository = repositoryOf(resolve(root)) ?? root;
  const fromRepository = relative(repository, resolve(root, path));
  const leavesRepository = fromRepository.split(sep)[0] === ".." || isAbsolute(fromRepository);
  if (!leavesRepository && !isAbsolute(path) && !path.startsWith("~")) return [];

  const isTarball = path.endsWith(".tgz");
  const tarball = isTarball ? basename(path) : "splitbrain-*.tgz";
  const obtain = isTarball ? "Copy the tarball" : "Run `npm pack` there, copy the tarball";
  return [
    `package.json installs Splitbrain from ${path}, which a fresh clone does not have, so the workflow would fail. ` +
      `${obtain} into this folder, and run \`${add} ./${tarball}\`. Commit it with package.json and the lock file.`,
  ];
}
