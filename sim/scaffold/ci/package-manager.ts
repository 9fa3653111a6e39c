/** The package manager of a Node.js project, by its `packageManager` or else its lock file. */
import { textOf } from "../../services/compose/values.ts";
import { manifestIn, namesIn } from "../../services/compose/import/project-files.node.ts";

export interface PackageManager {
  /** Installs the manager itself, and the project's packages. */
  readonly install: string;
  /** It is followed by a tarball. */
  readonly add: string;
  /** It is followed by a package's program. */
  readonly run: string;
}

const LOCK_FILES = { "pnpm-lock.yaml": "pnpm", "yarn.lock": "yarn", "bun.lock": "bun", "bun.lockb": "bun" };

/** Undefined for npm. */
export function packageManagerIn(folder: string): PackageManager | undefined {
  const files = namesIn(folder);
  const [, declared, version] = /^(\w+)@([\w.-]+)/.exec(textOf(manifestIn(folder)["packageManager"]) ?? "") ?? [];
  const name = declared ?? Object.entries(LOCK_FILES).find(([file]) => files.includes(file))?.[1];
  const install = `npm install --global ${name}${version === undefined ? "" : `@${version}`} && ${name} install`;
  if (name === "pnpm") {
    const flag = files.includes("pnpm-workspace.yaml") ? " --workspace-root" : "";
    // pnpm refuses an install script that the project has not decided about, and esbuild works without its own.
    return { install, add: `pnpm add --save-dev --ignore-scripts${flag}`, run: "pnpm exec" };
  }
  if (name === "bun") return { install, add: "bun add --dev", run: "npx --no" };
  if (name !== "yarn") return undefined;
  // Only Corepack installs Yarn 2 and later.
  const isClassic = version?.startsWith("1.") ?? !files.includes(".yarnrc.yml");
  const yarn = isClassic ? "yarn" : "corepack yarn";
  return { install: `${yarn} install`, add: `${yarn} add --dev${isClassic ? " -W" : ""}`, run: `${yarn} run` };
}
