/** Loads built chunks as scripts from the code cache, in place of Node's loader of modules. */
import { fileURLToPath } from "node:url";
import { expectShortRuns } from "../../app/run/engine.node.ts";
import { getOrAdd } from "../../data/maps.ts";
import { exitCodes } from "../exit.ts";
import { canWriteCache, CodeCache } from "./code-cache.ts";
import type { ChunkFunction, Exports } from "./script-form.ts";

/** Returns a function that evaluates a chunk once, after its imports. Chunks never import each other in a cycle. */
function chunkLoader(cache: CodeCache): (url: URL) => Promise<Exports> {
  const loaded = new Map<string, Promise<Exports>>();

  async function evaluate(url: URL): Promise<Exports> {
    const chunk: ChunkFunction = (await cache.scriptAt(url)).runInThisContext();
    const loadImport = (specifier: string): Promise<Exports> =>
      specifier.startsWith(".") ? load(new URL(specifier, url)) : import(specifier);
    return chunk(loadImport, { url: url.href });
  }

  function load(url: URL): Promise<Exports> {
    return getOrAdd(loaded, url.href, () => evaluate(url));
  }

  return load;
}

/** Runs the program at `entry` to its end, and then updates the cache at `cacheUrl`. */
export async function loadFromCache(entry: URL, cacheUrl: URL): Promise<void> {
  const prefix = fileURLToPath(cacheUrl);
  // Turning the chunks into scripts pays only if the result is kept.
  if (!canWriteCache(prefix)) {
    await import(entry.href);
    return;
  }

  // Bytecode is valid under one set of flags, so they must not change between two chunks.
  expectShortRuns();
  const cache = new CodeCache(prefix);
  await chunkLoader(cache)(entry);

  // A command that ended early has compiled too little to be worth saving.
  const hasVerdict = [exitCodes.pass, exitCodes.fail, exitCodes.unknown].some((code) => code === process.exitCode);
  if (hasVerdict) cache.save();
}
