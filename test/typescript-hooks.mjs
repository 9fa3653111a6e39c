/** Module hooks with which Node.js itself loads the project's TypeScript. vitest.config.ts says which files, and why. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { transform, version } from "esbuild";

const root = fileURLToPath(new URL("..", import.meta.url));
const cache = `${root}node_modules/.cache/tests-${version}/`;
mkdirSync(cache, { recursive: true });

/** @type {import("node:module").LoadHook} */
export async function load(url, context, next) {
  const path = url.startsWith("file:") ? fileURLToPath(url) : "";
  if (!path.startsWith(root) || !path.endsWith(".ts")) return next(url, context);
  const text = readFileSync(path, "utf8");
  const source = url.endsWith("sim/scenario/bundled.ts") ? withScenarios(text) : text;
  return { format: "module", source: await compile(path, source), shortCircuit: true };
}

/** Does what Vite does with the file's calls of `import.meta.glob`. */
export function withScenarios(source) {
  const files = readdirSync(`${root}scenarios`, { recursive: true, encoding: "utf8" });
  const paths = files.map((file) => `scenarios/${file.replaceAll("\\", "/")}`).toSorted();
  return source.replaceAll(/import\.meta\.glob\([^)]*\)/g, (call) => {
    const wanted = call.includes("architectures/") ? /^scenarios\/architectures\/./ : /\.yaml$/;
    const texts = paths.filter((path) => wanted.test(path)).map((path) => [path, readFileSync(root + path, "utf8")]);
    return JSON.stringify(Object.fromEntries(texts));
  });
}

async function compile(path, source) {
  const cached = cache + createHash("sha1").update(path).update(source).digest("hex");
  if (existsSync(cached)) return readFileSync(cached);
  const { code } = await transform(source, {
    loader: "ts",
    target: "node20.19",
    sourcefile: path,
    sourcemap: "inline",
  });
  // Renamed into place, because another test process may be reading it.
  writeFileSync(`${cached}.${process.pid}`, code);
  renameSync(`${cached}.${process.pid}`, cached);
  return code;
}
