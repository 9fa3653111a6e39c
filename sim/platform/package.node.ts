/** Where this copy of the program lies, in a checkout as in an installed package. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { UsageError } from "../input/usage-error.ts";

function findRoot(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  for (;;) {
    const manifest = join(folder, "package.json");
    if (existsSync(manifest) && JSON.parse(readFileSync(manifest, "utf8")).name === "splitbrain") return folder;
    const parent = dirname(folder);
    if (parent === folder) throw new Error("cannot find Splitbrain's installation folder");
    folder = parent;
  }
}

let root: string | undefined;

/** A path inside the package. */
export function packagePath(...parts: string[]): string {
  root ??= findRoot();
  return join(root, ...parts);
}

/** The built viewer. Throws a UsageError where there is none. */
export function viewerFolder(): string {
  const folder = packagePath(".dist", "viewer");
  if (existsSync(folder)) return folder;
  throw new UsageError("the viewer has not been built", "In a checkout, `npm install` builds it.");
}
