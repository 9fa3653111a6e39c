/** Builds the viewer into .dist/viewer: a folder of static files with relative addresses, which needs no network. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, defineConfig, type Plugin, type Rolldown } from "vite";
import { packWorker } from "./packedWorker.node.ts";
import { withPolicy } from "./policy.node.ts";
import { sharedCode } from "./sharedCode.node.ts";

/** The page loads what lies beside it, a trace and its worker included. */
const policy: Plugin = {
  name: "policy",
  apply: "build",
  transformIndexHtml: { order: "post", handler: (page) => withPolicy(page, { "script-src": ["'self'"], "style-src": ["'self'"], "worker-src": ["'self'"], "connect-src": ["'self'"] }) },
};

/** The grammar is required lazily, which would select its CommonJS build. Only the other can be tree-shaken. */
const alias = { "@prometheus-io/lezer-promql": fileURLToPath(import.meta.resolve("@prometheus-io/lezer-promql")) };

const packedWorker: Plugin = { name: "packed-worker", writeBundle: ({ dir }) => packWorker(dir!) };

/** For `npm run dev`. The worker has more modules than Chromium will request at once, so it is served as one. */
const bundledWorker: Plugin = {
  name: "bundled-worker",
  apply: "serve",
  enforce: "pre",
  async load(id) {
    if (!id.includes("/worker.ts?worker_file")) return null;
    const rolldownOptions = { input: join(import.meta.dirname, "worker.ts"), output: { codeSplitting: false } };
    const settings = { write: false, minify: false, modulePreload: false, rolldownOptions } as const;
    const built = await build({ configFile: false, logLevel: "warn", build: settings });
    const [chunk] = (built as Rolldown.RolldownOutput).output;
    bundledFiles = new Set(chunk.moduleIds);
    return chunk.code;
  },
  configureServer({ watcher, environments: { client } }) {
    watcher.add(["../sim", "../protocols"].map((folder) => join(import.meta.dirname, folder)));
    watcher.on("change", (file) => {
      if (!bundledFiles.has(file.replaceAll("\\", "/"))) return;
      client.moduleGraph.invalidateAll();
      client.hot.send({ type: "full-reload" });
    });
  },
};
let bundledFiles = new Set<string>();

export default defineConfig({
  root: import.meta.dirname,
  base: "./",
  resolve: { alias },
  plugins: [policy, sharedCode, packedWorker, bundledWorker],
  build: { outDir: "../.dist/viewer", emptyOutDir: true, target: "es2022", cssTarget: ["chrome123", "firefox125", "safari17.5"], chunkSizeWarningLimit: 5000,
    sourcemap: "hidden", modulePreload: false },
  worker: { format: "es" },
});
