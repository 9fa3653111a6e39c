/** A module that calls `defineNode`, loaded as a protocol module. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import { isNodeBundle } from "../../guests/async/bundle.ts";
import { openNode } from "../../guests/async/define.ts";
import { UnsupportedError } from "../../guests/common/guest.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { ProtocolModule } from "./module.node.ts";
import { isCollectingInputs, noteInput } from "./inputs.node.ts";

const callOf = (name: string): RegExp => new RegExp(String.raw`^(?!\s*(//|/?\*)).*\b${name}\s*(?:[(<]|as\b)`, "m");
const IMPORT = /^\s*(?:export|import)\s(?!type\b)[^;]*?\bfrom\s*["'](\.[^"']+)["']/gm;

/** Whether the file, or one that it imports, calls `defineNode`. The two kinds of module are bundled differently. */
export const definesNode = (path: string): boolean => callsFunction("defineNode", path);

export function callsFunction(callee: string, path: string, seen = new Set<string>()): boolean {
  if (seen.has(path) || !existsSync(path) || !statSync(path).isFile()) return false;
  seen.add(path);
  const text = readFileSync(path, "utf8");
  const others = [...text.matchAll(IMPORT)].map(([, name]) => resolve(dirname(path), name as string));
  return (
    isNodeBundle({ text }) || callOf(callee).test(text) || others.some((other) => callsFunction(callee, other, seen))
  );
}

function noteSources({ path, map }: PlannedModule): void {
  const { sections = [] } = JSON.parse(map) as { sections?: { map: { sources: string[] } }[] };
  for (const source of sections.flatMap((section) => section.map.sources)) noteInput(resolve(dirname(path), source));
}

/** Throws an InputError. */
export function openNodeModule(bundled: PlannedModule): ProtocolModule {
  if (isCollectingInputs()) noteSources(bundled);
  const { protocol, program } = openNode(bundled);
  return {
    protocol,
    bundled,
    // Every boot has its own context, so nodes cannot share a module's variables, and no file needs that check.
    files: [],
    renew: () => protocol,
    locate: (error) =>
      new InputError([
        error instanceof UnsupportedError ? error.diagnostic : program.sources.diagnostic("", error.message),
      ]),
  };
}
