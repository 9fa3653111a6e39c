/** Paths from the project's root, which are the same in every checkout and from every working directory. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { OwnModules } from "./loaded.ts";

/** A folder and those above it, the nearest first. */
function upFrom(folder: string): string[] {
  const absolute = resolve(folder);
  return dirname(absolute) === absolute ? [absolute] : [absolute, ...upFrom(dirname(absolute))];
}

const isRoot = (folder: string): boolean => ["package.json", ".git"].some((name) => existsSync(join(folder, name)));

export const projectRoot = (): string => upFrom(".").find(isRoot) ?? process.cwd();

/** Where a stored path may start. `folder` has the stored file, and is usually the project's output folder. */
export const rootsFor = (folder: string): string[] => [
  ...new Set([
    projectRoot(),
    process.cwd(),
    ...[...upFrom("."), ...upFrom(folder)].filter(isRoot),
    ...upFrom(folder).slice(0, 2),
  ]),
];

/** A hash of a bundled module. It ignores lines of comment, which have the paths of installed packages. */
export const codeDigest = ({ text }: Pick<PlannedModule, "text">): string =>
  createHash("sha256")
    .update(text.replace(/^\/\/ .*$/gm, ""))
    .digest("hex")
    .slice(0, 16);

/** Adds what a trace needs to find the scenario's modules again. */
export function withOrigin(scenario: Scenario, { module, model, invariants }: OwnModules, from: string): Scenario {
  const byKind = { protocol: module, model, invariants };
  const modules = (["protocol", "model", "invariants"] as const).flatMap((kind) => {
    const { bundled } = byKind[kind] ?? {};
    return bundled === undefined ? [] : { kind, name: bundled.name, digest: codeDigest(bundled) };
  });
  if (modules.length === 0) return scenario;
  const folder = relative(projectRoot(), resolve(from)).split(sep).join("/");
  const isGuest = scenario.deployment !== undefined || isAsyncNode(scenario.protocol);
  return { ...scenario, origin: { folder, modules: isGuest ? [] : modules } };
}
