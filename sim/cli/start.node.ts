#!/usr/bin/env node
/**
 * The entry of the program `splitbrain`. It starts `main.node.ts`, which is built as `main.js` beside it. A short
 * command spends much of its time compiling the simulator, so it loads that from V8's code cache.
 */
const SHORT_COMMANDS = ["run", "explain"];

const main = new URL("main.js", import.meta.url);
const command = process.argv[2] ?? "";

if (SHORT_COMMANDS.includes(command)) {
  const { loadFromCache } = await import("./loading/chunk-loader.ts");
  await loadFromCache(main, new URL(`.cache/${command}`, main));
} else {
  await import(main.href);
}
