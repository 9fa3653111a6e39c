/**
 * Finds out whether an instance has stored anything in its private layer, the folder that takes its changes to
 * files. If it has not, its restart can use a saved boot (see `restarts.ts`). Python's bytecode does not count. A
 * lock does, be it a file, a folder, a link or a socket, also in /tmp.
 */
import { builtin } from "../../../platform/machine.ts";
import { isBelow, statusOf } from "../search-path.ts";
import { HOOK_PATH } from "../stacks/node-hook.ts";
import type { Layout } from "../view.ts";

const BYTECODE = /\/__pycache__\/[\w.-]+\.pyc$/;

/** As `mkstemp` names them, such as /tmp/wgunicorn-k3_x9q1z. No later boot can guess such a name. */
export const isTemporaryName = (path: string): boolean => /^\/tmp\/[\w-]*\w{6}$/.test(path) && !/lock|pid/i.test(path);

/** Whether the program did not create this folder. The private layer also gets a copy of each folder that it opens. */
function isGivenFolder(path: string, { folders, layers }: Layout): boolean {
  const leadsToFolder = folders.some((folder) => isBelow(folder, path));
  if (leadsToFolder || layers.some((mount) => isBelow(mount.path, path))) return true;

  const [layer] = layers
    .filter((mount) => path.startsWith(`${mount.path}/`))
    .sort((a, b) => b.path.length - a.path.length);
  if (layer === undefined || layer.flags.includes("empty")) return false;
  return statusOf(layer.source + path.slice(layer.path.length))?.isDirectory() === true;
}

/** The sorted paths of Python's bytecode in a private layer. Undefined if the program has left anything else there. */
export function onlyBytecodeIn(disk: string, layout: Layout, ignored: readonly string[]): string[] | undefined {
  const folders = [""];
  const files: string[] = [];
  for (const folder of folders) {
    for (const entry of builtin("fs").readdirSync(disk + folder, { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory() && (entry.name === "__pycache__" || isGivenFolder(path, layout))) folders.push(path);
      else if (entry.isFile() && BYTECODE.test(path)) files.push(path);
      else if (entry.isFile() && (path === HOOK_PATH || ignored.includes(path))) continue;
      else if (!(entry.isSymbolicLink() && path in layout.links)) return undefined;
    }
  }
  return files.sort();
}
