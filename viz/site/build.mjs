/**
 * `npm run site`: builds the manual and the playground as one static site.
 *
 *     --out DIR     where to write it (default: .site)
 *     --source DIR  where to read the manual and the scenarios (default: this checkout)
 */
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { runnerImport } from "vite";

const root = fileURLToPath(new URL("../..", import.meta.url));
const { values } = parseArgs({
  options: { out: { type: "string", default: ".site" }, source: { type: "string", default: root } },
});
const { module } = await runnerImport(resolve(root, "viz/site/site.node.ts"));

const { buildSite } = /** @type {typeof import("./site.node.ts")} */ (module);
const problems = await buildSite(root, resolve(values.source), resolve(values.out));
for (const problem of problems) console.error(`error: ${problem}`);
if (problems.length > 0) process.exitCode = 1;
else console.log(`The site is in ${values.out}. Serve it with: npx vite preview --outDir ${values.out}`);
