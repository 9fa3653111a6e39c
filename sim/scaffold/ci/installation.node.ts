/** How a fresh machine gets Splitbrain for a project. */
import { join } from "node:path";
import { isFile } from "../../services/compose/files.ts";
import { fieldsOf } from "../../services/compose/values.ts";
import { manifestIn, namesIn } from "../../services/compose/import/project-files.node.ts";
import { packageManagerIn } from "./package-manager.ts";

/** Splitbrain is not in the npm registry, so the project must have it as a dependency or as a tarball. */
export function installation(root: string): { command: string; notes: string[] } {
  const { dependencies, devDependencies } = manifestIn(root);
  const manager = packageManagerIn(root);
  const own = manager?.install ?? (isFile(join(root, "package-lock.json")) ? "npm ci" : "npm install");
  if ("splitbrain" in { ...fieldsOf(dependencies), ...fieldsOf(devDependencies) }) return { command: own, notes: [] };
  const tarball = namesIn(root).findLast((name) => /^splitbrain-[\w.-]+\.tgz$/.test(name));
  const note =
    "Run `npm pack` in Splitbrain's checkout, and commit the tarball in this folder. It is installed from there.";
  return {
    command: `${manager ? `${own} && ${manager.add}` : "npm install --no-save"} ./${tarball ?? "splitbrain-*.tgz"}`,
    notes: tarball === undefined ? [note] : [],
  };
}
