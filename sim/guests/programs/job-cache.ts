/**
 * The cached results of jobs, which are services that run once and exit, such as a migration. An entry has the servers'
 * data after them. It is valid while every file that the jobs looked at (`inputs`) is unchanged, so its name has a hash
 * of its `key` and one of those files' state.
 */
import { builtin } from "../../platform/machine.ts";
import { cacheFolder, ensureEntry, shortHash, isIntact, removeEntry } from "./cache.ts";
import { isBelow, statusOf } from "./search-path.ts";

export interface JobResult {
  /** It has a subfolder for each instance of a server. */
  readonly folder: string;
  /** The last lines that each instance of a job printed. */
  readonly output: { readonly [instance: string]: readonly string[] };
}

interface Index extends Pick<JobResult, "output"> {
  readonly inputs: readonly string[];
}

const PREFIX = "jobs-";
const MAX_ENTRIES = 24;

/**
 * A file's size and time, a project folder's entries, 1 for any other folder, and 0 for anything else. Other folders'
 * entries do not count, because a job also passes through /tmp and the home folder.
 */
function stateOf(path: string, project: string): unknown {
  const status = statusOf(path);
  if (status?.isDirectory() !== true) return status?.isFile() === true ? [status.size, status.mtimeMs] : 0;
  return project === "/" || isBelow(path, project)
    ? builtin("fs")
        .readdirSync(path)
        .filter((name) => !name.startsWith("."))
        .toSorted()
    : 1;
}

function entryName(key: string, project: string, inputs: readonly string[]): string {
  const real = builtin("fs").realpathSync(project);
  return `${PREFIX}${shortHash(key)}-${shortHash(JSON.stringify(inputs.map((path) => stateOf(path, real))))}`;
}

/** The most recently used first. */
function entries(): string[] {
  const folder = cacheFolder();
  const usedAt = (name: string): number => statusOf(`${folder}/${name}`)?.mtimeMs ?? 0;
  const names = builtin("fs")
    .readdirSync(folder)
    .filter((name) => name.startsWith(PREFIX) && !name.includes("."));
  return names.toSorted((a, b) => usedAt(b) - usedAt(a));
}

export function findJobResult(key: string, project: string): JobResult | undefined {
  const { readFileSync, utimesSync } = builtin("fs");
  for (const name of entries().filter((entry) => entry.startsWith(PREFIX + shortHash(key)))) {
    const folder = `${cacheFolder()}/${name}`;
    if (!isIntact(folder)) continue;
    const { inputs, output } = JSON.parse(readFileSync(`${folder}/.index.json`, "utf8")) as Index;
    if (entryName(key, project, inputs) !== name) continue;
    utimesSync(folder, new Date(), new Date());
    return { folder, output };
  }
  return undefined;
}

/** `fill` copies the servers' data. */
export function storeJobResult(
  key: string,
  project: string,
  inputs: readonly string[],
  output: JobResult["output"],
  fill: (folder: string) => void,
): JobResult {
  const { writeFileSync } = builtin("fs");
  for (const name of entries().slice(MAX_ENTRIES)) removeEntry(`${cacheFolder()}/${name}`);
  const folder = `${cacheFolder()}/${entryName(key, project, inputs)}`;
  ensureEntry(folder, (draft) => {
    fill(draft);
    writeFileSync(`${draft}/.index.json`, JSON.stringify({ inputs, output } satisfies Index));
  });
  return { folder, output };
}
