import { execFileSync } from "node:child_process";
import { builtinModules } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folders, load, moduleOf, simulate, simulateProject } from "./support.ts";

const folderWith = folders();

test("a project's modules and files load as in real Node.js", () => {
  const root = folderWith({
    "src/main.mjs": `import fs from "node:fs";
      import { createRequire } from "node:module";
      import legacy, { optional } from "legacy";
      import { count, early } from "./state.mjs";
      for (const name of fs.readdirSync(new URL("routes", import.meta.url)))
        console.log(name, (await import(new URL("routes/" + name, import.meta.url))).default);
      console.log(count, early, legacy.default, optional, createRequire(import.meta.url)("../settings.json"));
      console.log(fs.readFileSync("data/seed.txt", "utf8"), import.meta.dirname === process.cwd() + "/src");`,
    "src/state.mjs": `import { viaCycle } from "./cycle.mjs";
      export let count = await Promise.resolve(1);
      export const early = viaCycle();
      export function add() { return (count += 1); }`,
    "src/cycle.mjs": 'import { count } from "./state.mjs"; export const viaCycle = () => count;',
    "src/routes/a.mjs": 'import { add } from "../state.mjs"; export default add();',
    "src/routes/b.cjs": "module.exports = [require.main === module, require('node:path').basename(__dirname)];",
    "settings.json": '{ "port": 1 }',
    "data/seed.txt": "seed",
    "node_modules/legacy/query.sql": "select 1",
    "node_modules/legacy/index.js": `exports.__esModule = true;
      exports.default = require("fs").readFileSync(__dirname + "/query.sql", "utf8");
      exports.load = () => require("never-loaded");
      try { require("absent"); } catch ({ code }) { exports.optional = code; }`,
  });
  const real = execFileSync(process.execPath, ["src/main.mjs"], { cwd: root, encoding: "utf8" });
  expect(simulateProject(root, "src/main.mjs", ["data"])).toEqual(real.trimEnd().split("\n"));
});

test("a package may catch a refusal while it loads, and a file that is not listed is reported", () => {
  const root = folderWith({
    "main.cjs": 'console.log(require("native"), require("fs").existsSync(".env"));',
    ".env": "A=1",
    "node_modules/native/index.js":
      'try { require("child_process").execSync("ldd"); } catch { module.exports = "js"; }',
  });
  expect(simulateProject(root, "main.cjs")).toEqual([
    expect.stringContaining("tried node:child_process.execSync"),
    expect.stringMatching(/^\/app\/\.env is in the project .* `files`/),
    "js false",
  ]);
});

test("decorator metadata without a compiler is refused with advice", () => {
  const folder = folderWith({
    "node.ts": moduleOf('await import("./service.ts");'),
    "service.ts": "const Injectable = (_: unknown) => {};\n@Injectable class Service {}",
    "base.json": '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
    "tsconfig.json": '{ "extends": "./base.json" }',
  });
  expect(() => load(join(folder, "node.ts"))).toThrow(/service\.ts:2:1: .*emitDecoratorMetadata/);
});

test.runIf(process.version.startsWith("v20."))("every function of Node.js's modules is simulated or refused", () => {
  // Undocumented ones, and those of a process that was forked, as this one is.
  const others = /^(_|assert$|binding$|context$|createTask$|lchmod|send$|disconnect$)/;
  const members = builtinModules
    .filter((name) => !/^(_|sys$|domain$|repl$|punycode$|wasi$|trace_events$)/.test(name))
    .flatMap((name) =>
      Object.entries(Object.getOwnPropertyDescriptors(process.getBuiltinModule(name)))
        .filter(([key, { value, enumerable }]) => enumerable && typeof value === "function" && !others.test(key))
        .map(([key]) => [name, key]),
    );
  const source = moduleOf(`for (const [name, key] of ${JSON.stringify(members)})
    if (typeof process.getBuiltinModule(name)[key] !== "function") console.log(name + "." + key);`);
  expect(members.length).toBeGreaterThan(600);
  expect(simulate(load(join(folderWith({ "node.ts": source }), "node.ts"))).lines).toEqual([]);
});
