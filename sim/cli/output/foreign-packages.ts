/** A node_modules that a Linux container shares with macOS or Windows has the other platform's esbuild. */
import { existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { UsageError } from "../exit.ts";

function installedEsbuild(): string | undefined {
  try {
    return createRequire(import.meta.url).resolve("esbuild/package.json");
  } catch {
    return undefined;
  }
}

/** Undefined unless esbuild's program is installed, but only for other platforms. */
export function foreignPackagesError(manifest = installedEsbuild()): UsageError | undefined {
  const scope = join(manifest ?? "", "..", "..", "@esbuild");
  const installed = manifest !== undefined && existsSync(scope) ? readdirSync(scope) : [];
  const platform = `${process.platform}-${process.arch}`;
  if (installed.length === 0 || installed.includes(platform)) return undefined;
  return new UsageError(
    `the packages in node_modules were installed for ${installed.join(" and ")}, but this machine is ${platform}`,
    "Run `npm install` here, in a node_modules of its own. `splitbrain new devcontainer` sets a container up that way.",
  );
}
