/**
 * Keeps `a/s.yaml` and `b/s.yaml` from replacing each other's files in one output folder. The first to run has the name
 * `s`, and records its folder in `.s.source`. The other then has the name `b-s`.
 *
 * A scenario that lies beside the output folder, as most do, needs no record: the plain name is left to it.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { packagePath } from "../../platform/package.node.ts";
import { slugOf } from "../../text/slug.ts";
import type { LoadedScenario } from "../load/loaded.ts";

/** The scenario, with a `slug` that no other scenario file uses in `outputFolder`, which must exist. */
export function withOwnName(loaded: LoadedScenario, outputFolder: string): LoadedScenario {
  const { slug } = loaded;
  const home = resolve(loaded.folder);
  const output = resolve(outputFolder);
  const isBundled = ["scenarios", "protocols"].some((name) => (home + sep).startsWith(packagePath(name) + sep));
  // A scenario in the output folder was saved by an earlier run, and already has that run's name.
  if (slug === undefined || isBundled || home === output) return loaded;

  try {
    return { ...loaded, slug: freeName(slug, home, output) };
  } catch {
    // If the folder cannot be written, the attempt to write the trace says so.
    return loaded;
  }
}

function freeName(slug: string, home: string, output: string): string {
  const isBeside = home === dirname(output);
  if (isBeside && ownerOf(slug, output) === undefined) return slug;
  if (!hasScenario(dirname(output), slug) && claim(slug, home, output)) return slug;

  for (let count = 1; ; count += 1) {
    const name = `${slugOf(basename(home))}${count === 1 ? "" : count}-${slug}`;
    if (claim(name, home, output)) return name;
  }
}

function hasScenario(folder: string, slug: string): boolean {
  const scenarios = readdirSync(folder).filter((name) => /\.ya?ml$/.test(name));
  return scenarios.some((name) => slugOf(name.replace(/\.ya?ml$/, "")) === slug);
}

const recordPath = (name: string, output: string): string => join(output, `.${name}.source`);

/** The folder of the scenario that has the name. One that has been moved or deleted has given it up. */
function ownerOf(name: string, output: string): string | undefined {
  const path = recordPath(name, output);
  if (!existsSync(path)) return undefined;
  const owner = resolve(output, readFileSync(path, "utf8"));
  return existsSync(owner) ? owner : undefined;
}

/** Of two runs that start at once, only one can create the record. */
function claim(name: string, home: string, output: string): boolean {
  const path = recordPath(name, output);
  try {
    writeFileSync(path, relative(output, home), { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }

  const owner = ownerOf(name, output);
  if (owner !== undefined) return owner === home;
  writeFileSync(path, relative(output, home));
  return true;
}
