/**
 * Builds the page and its worker together. Each script is self-contained, and both begin with the same text: the
 * modules that they share. An exported page has that text once.
 *
 * This Vite plugin makes the bundler emit three chunks: page, worker and shared. It then turns the shared chunk into
 * `const sb_shared = …`, puts that in front of the other two, and replaces their `import` with a destructuring of it.
 */
import { join } from "node:path";
import { deflateSync } from "node:zlib";
import type { Plugin, Rolldown } from "vite";
import { sourceIndexOf } from "./step/sourceIndex.ts";
import { BUNDLED_SOURCES, encodeIndex } from "./step/wire.ts";

const WORKER_URL = 'new URL("./worker.ts", import.meta.url)';
/** A minified chunk's first and last statements: `import{a as b}from"./shared.js";` and `export{c as a};`. */
const IMPORT = /^import\{([^}]*)\}from"[^"]+";/;
const EXPORT = /export\{([^}]*)\};?\s*$/;
/** The files in which a handler's code can be. */
const PROTOCOL_FILE = /(?<=\.\.\/)protocols\/(?!.*\b(?:invariants|swarm|sentences)\b).*$/;

/** The chunk as a constant. That copies its exports, so none may be reassigned. */
function asConstant({ code }: Rolldown.OutputChunk): string {
  const names = EXPORT.exec(code)![1]!.replaceAll(/([\w$]+) as ([\w$]+)/g, "$2:$1");
  return `const sb_shared=(()=>{"use strict";${code.replace(EXPORT, "")}\nreturn{${names}}})();\n`;
}

/**
 * The chunk's code, reading `sb_shared` in place of its import. Padding keeps each column, so the source map stays
 * valid.
 */
function withoutImport({ code }: Rolldown.OutputChunk): string {
  const [statement, names] = IMPORT.exec(code)!;
  return `const{${names!.replaceAll(" as ", ":")}}=sb_shared;`.padEnd(statement.length) + code.slice(statement.length);
}

/** An exported page starts the worker as a classic script, in which `import.meta` is a syntax error. Only Node.js code reads it. */
const withoutImportMeta = (code: string): string =>
  code.replaceAll("import.meta.url", (url) => '""'.padEnd(url.length));

export const sharedCode: Plugin = {
  name: "shared-code",
  apply: "build",
  enforce: "pre",
  transform(code) {
    if (!code.includes(WORKER_URL)) return null;
    const worker = this.emitFile({ type: "chunk", id: join(import.meta.dirname, "worker.ts"), name: "worker" });
    return { code: code.replace(WORKER_URL, `import.meta.ROLLUP_FILE_URL_${worker}`), map: null };
  },
  generateBundle: {
    order: "post",
    handler(_, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
      const page = chunks.find(({ name }) => name === "index")!;
      const worker = chunks.find(({ name }) => name === "worker")!;
      const [shared, ...others] = chunks.filter((chunk) => chunk !== page && chunk !== worker);
      if (shared === undefined || others.length > 0) return this.error("the page and its worker must share one chunk");
      const sharedPrefix = withoutImportMeta(asConstant(shared));
      page.code = sharedPrefix + withoutImport(page);
      worker.code = sharedPrefix + withoutImportMeta(withoutImport(worker));
      // Of the source maps, only the part that leads from the worker to the protocols is kept.
      const { files, lines } = sourceIndexOf(worker.map!.toString(), (path) => PROTOCOL_FILE.exec(path)?.[0]);
      // The shared code now precedes the worker's, so the index gets an empty entry for each of its lines.
      const prefixLines = sharedPrefix
        .split("\n")
        .slice(1)
        .map(() => []);
      const source = deflateSync(encodeIndex({ files, lines: [...prefixLines, ...lines] }), { level: 9 });
      this.emitFile({ type: "asset", fileName: worker.fileName.replace(/\.js$/, BUNDLED_SOURCES), source });
      for (const name of Object.keys(bundle)) {
        if (name.endsWith(".map") || name === shared.fileName) delete bundle[name];
      }
    },
  },
};
