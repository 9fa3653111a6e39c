/**
 * Large libraries that only `--queue`, `worker`, `mutate` and images need. They are bundled into `.dist/vendor`, so that an
 * install fetches none of their hundred packages. Only the chunks of those commands import them, as `#vendor/NAME`.
 */
import { readFileSync } from "node:fs";

const LIBRARIES = [
  "bullmq",
  "ioredis",
  "@babel/parser",
  "@babel/types",
  "@stryker-mutator/instrumenter",
  "tar-stream",
  "fzstd",
];

/** Loaded on demand for features that we do not use, or optional and loaded inside a `try`. */
const UNUSED = `pg redis @valkey/valkey-glide bullmq-otel msgpackr-extract supports-color svelte/compiler
  angular-html-parser`.split(/\s+/);

/** @param {string} library */
const fileOf = (library) => library.replace("@", "").replace("/", "-");

/** @type {import("esbuild").Plugin} */
export const vendorImports = {
  name: "vendor imports",
  setup(build) {
    const filter = new RegExp(`^(${LIBRARIES.join("|")})$`);
    build.onResolve({ filter }, ({ path }) => ({ path: `#vendor/${fileOf(path)}`, external: true }));
  },
};

/** @type {import("esbuild").Plugin} */
const entries = {
  name: "entries",
  setup(build) {
    build.onResolve({ filter: /^vendor:/ }, ({ path }) => ({
      path: path.slice("vendor:".length),
      namespace: "vendor",
    }));
    // `export *` cannot list the exports of a CommonJS module, so Node.js lists them.
    build.onLoad({ filter: /./, namespace: "vendor" }, async ({ path }) => {
      const names = Object.keys(await import(path)).filter((name) => /^(?!__|default$)\w+$/.test(name));
      const contents = `export { ${names.join(", ")} } from ${JSON.stringify(path)};`;
      return { contents, resolveDir: build.initialOptions.absWorkingDir ?? "." };
    });
  },
};

/**
 * Stryker reads its schema from a file, and passes Babel the paths of its plugins. A bundle has neither, so both become
 * imports.
 * @type {import("esbuild").Plugin}
 */
const strykerFiles = {
  name: "Stryker's files",
  setup(build) {
    build.onLoad({ filter: /[/\\]stryker-options-schema\.js$/ }, () => ({
      contents: 'export { default as strykerCoreSchema } from "../../schema/stryker-core.json";',
    }));
    build.onLoad({ filter: /instrumenter[/\\].*[/\\]ts-parser\.js$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      const contents = source.replace(/^const require = .*$/m, "").replaceAll("require.resolve(", "require(");
      if (!contents.includes("require('@babel/preset-typescript')")) throw new Error(`${path} has changed`);
      return { contents };
    });
  },
};

/**
 * @param {string} root
 * @param {string} outdir
 * @returns {import("esbuild").BuildOptions}
 */
export const vendorBuild = (root, outdir) => ({
  entryPoints: Object.fromEntries(LIBRARIES.map((library) => [fileOf(library), `vendor:${library}`])),
  absWorkingDir: root,
  outdir,
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  target: "node20.19",
  minify: true,
  keepNames: true,
  lineLimit: 200,
  external: UNUSED,
  // CommonJS packages load Node's own modules with `require`.
  banner: {
    js: 'import { createRequire as makeRequire } from "node:module"; const require = makeRequire(import.meta.url);',
  },
  plugins: [entries, strykerFiles],
  logLevel: "error",
});
