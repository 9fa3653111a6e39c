/** `npm run docs [-- PAGE...]`: regenerates the marked blocks in all Markdown pages, or only in the given ones. */
import { rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { stateTypeFiles } from "./state-types.mjs";

const root = fileURLToPath(new URL("../../..", import.meta.url));
// Inside the package, because the code finds the package's root from its own location.
const bundle = join(root, ".dist", `.docs-${process.pid}.mjs`);
const chosen = process.argv.slice(2).map((path) => resolve(path));

try {
  // The pages quote the state types, so those come first.
  for (const [path, text] of Object.entries(stateTypeFiles(root))) writeFileSync(join(root, path), text);

  await build({
    entryPoints: [join(root, "sim/cli/docs/command-blocks.ts")],
    outfile: bundle,
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
    logLevel: "error",
  });
  const { staleManualPages } = await import(pathToFileURL(bundle).href);
  for (const { page, text } of staleManualPages()) {
    if (chosen.length > 0 && !chosen.includes(join(root, page))) continue;
    writeFileSync(join(root, page), text);
    console.log(`updated ${page}`);
  }
} catch (error) {
  console.error(`error: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
} finally {
  rmSync(bundle, { force: true });
}
