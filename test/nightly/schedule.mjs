/** Runs several parts of the nightly, each in a separate process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { createInterface } from "node:readline";

/** Most parts end with one long file. A second part keeps the other cores busy in the meantime. */
const AT_ONCE = Math.min(2, availableParallelism());
const WORKERS = String(Math.floor(availableParallelism() / AT_ONCE));

/** This part runs clusters on the wall clock, which other work would starve. */
const ALONE = "outside";

/**
 * Starts the parts in the given order, and returns each one's exit code and time.
 * @param {string[]} parts
 * @param {string[]} args Node.js's arguments for one part, without `--parts`.
 */
export async function runParts(parts, args) {
  const waiting = parts.filter((part) => part !== ALONE);
  const shared = waiting.length > 1 ? { VITEST_MAX_WORKERS: WORKERS } : {};
  const results = [];
  const work = async () => {
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift())
      results.push(await runPart(part, args, shared));
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  if (parts.includes(ALONE)) results.push(await runPart(ALONE, args, {}));
  return results;
}

/** Every line of the output starts with the part's name. A part that is killed has failed. */
async function runPart(part, args, env) {
  const begun = Date.now();
  const child = spawn(process.execPath, [...args, "--parts", part], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...env },
  });
  createInterface(child.stdout).on("line", (line) => console.log(`[${part}] ${line}`));
  createInterface(child.stderr).on("line", (line) => console.error(`[${part}] ${line}`));
  const [code] = await once(child, "close");
  return { part, code: code ?? 1, ms: Date.now() - begun };
}
