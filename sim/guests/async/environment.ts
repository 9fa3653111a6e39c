/** The script that installs the simulated Node.js in a context. */
import { environmentBuild } from "./environment-build.mjs";
import { builtin, esbuild } from "../../platform/machine.ts";

export interface Script {
  runInContext(context: object): unknown;
}

let script: Script | undefined;

/** The first call may start esbuild, so it must not happen during a run. */
export function environmentScript(): Script {
  return (script ??= new (builtin("vm").Script)(environmentText(), { filename: "splitbrain:environment" }));
}

/** The built program has the script beside it. Tests run from the sources, and build it here. */
function environmentText(): string {
  const { basename, dirname, join } = builtin("path");
  const file = builtin("url").fileURLToPath(import.meta.url);
  const folder = dirname(file);
  if (file.endsWith(".ts")) return esbuild().buildSync(environmentBuild(folder)).outputFiles[0]?.text ?? "";
  const built = basename(folder) === "chunks" ? dirname(folder) : folder;
  return builtin("fs").readFileSync(join(built, "node-environment.js"), "utf8");
}
