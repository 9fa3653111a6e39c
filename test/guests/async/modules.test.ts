import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { read, ROOT } from "../../house/source.ts";
import { folders, load, moduleOf, simulate, simulateProject } from "./support.ts";

const folderWith = folders();

test("a project's modules and files load as in real Node.js", () => {
  const root = folderWith({
    "src/main.mjs": `import fs from "node:fs";
      import { createRequire } from "node:module";
      import { join } from "node:path";
      import legacy, { optional } from "legacy";
      import { count, early } from "./state.mjs";
      for (const name of fs.readdirSync(new URL("routes", import.meta.url)))
        console.log(name, (await import(new URL("routes/" + name, import.meta.url))).default);
      console.log(count, early, legacy.default, optional, createRequire(import.meta.url)("../settings.json"));
      console.log(fs.readFileSync("data/seed.txt", "utf8"), import.meta.dirname === join(process.cwd(), "src"));`,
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

const printed = (root: string, entry: string): string[] =>
  execFileSync(process.execPath, [entry], { cwd: root, encoding: "utf8" }).trimEnd().split("\n");

test("sloppy CommonJS, and code that a bundler would refuse, load as in real Node.js", () => {
  const root = folderWith({
    "tsconfig.json": '{ "compilerOptions": { "strict": true } }',
    "main.js": `if (process.version) {
        console.log(first() + second());
        function first() { return "o"; }
        function second() { return "k"; }
      }
      leaked = 1;
      console.log(first(), globalThis.leaked, require("./sloppy"), require("old"), require("glob"));
      if (process.env.LOCAL) require("./local-settings");
      import("./awaits.mjs").then((module) => console.log(module.default));`,
    "sloppy.js": "const package = 010; with ({ a: 1 }) module.exports = a + package;",
    "awaits.mjs": 'import old from "old"; export default await old;',
    "node_modules/old/index.js": "var static = 2; const a = 1; exports.never = () => (a = 2); module.exports = static;",
    "node_modules/glob/index.js":
      'try { require("./build/x-" + process.arch); } catch (e) { module.exports = e.code; }',
  });
  expect(simulateProject(root, "main.js")).toEqual(printed(root, "main.js"));
});

test("packages can resolve and intercept modules, and find their caller, as in real Node.js", () => {
  const root = folderWith({
    "main.js": `const Module = require("module");
      const { sep } = require("path");
      const show = (path) => console.log(path.replace(__dirname, "").replaceAll(sep, "/"));
      const lib = __dirname + "/lib";
      show(Module._resolveFilename("./word", { id: "x", filename: lib + "/x.js", paths: [] }));
      show(require.resolve("inner", { paths: ["lib"] }));
      show(module.paths[0]);
      const { _resolveFilename, _load } = Module;
      Module._resolveFilename = (name, ...rest) => _resolveFilename(name.replace("@lib", lib), ...rest);
      Module._load = (name, ...rest) => (name === "fake" ? "faked" : _load(name, ...rest));
      const original = Module.prototype.require;
      Module.prototype.require = function (name) { console.log("requires", name); return original.call(this, name); };
      console.log(require("@lib/word"), require("fake"), module instanceof Module, Module._cache === require.cache);
      module.paths.push(lib);
      console.log(require("wo" + "rd".slice(0)));
      require("caller")().forEach(show);`,
    "lib/word.js": 'module.exports = "ok";',
    "lib/node_modules/inner/index.js": "",
    "node_modules/caller/index.js": `module.exports = () => {
        const before = Error.prepareStackTrace;
        Error.prepareStackTrace = (_, frames) => frames.slice(0, 2).map((frame) => frame.getFileName());
        const { stack } = new Error();
        Error.prepareStackTrace = before;
        return [...stack, typeof new Error().stack];
      };`,
  });
  expect(simulateProject(root, "main.js")).toEqual(printed(root, "main.js"));
});

test("TypeScript in a CommonJS project behaves as the output of tsc", () => {
  const compilerOptions = { module: "commonjs", experimentalDecorators: true, outDir: "out", noCheck: true };
  const root = folderWith({
    "tsconfig.json": JSON.stringify({ compilerOptions }),
    "main.ts": `console.log("first");
      import { Team, limit } from "./index";
      console.log(Team.name, limit);
      import "./late"; console.log("between"); export * from "./last";
      require("./team").limit = 12;
      console.log(limit);`,
    "late.ts":
      'console.log("late"); import * as os from "os"; if (os.EOL) console.log(1); else console.log(2); import "./x";',
    "x.ts": 'console.log("x");',
    "last.ts": 'console.log("last"); export const last = 1;',
    "index.ts": 'export { Team, Named, limit } from "./team";',
    "team.ts": `import { Player } from "./player";
      const Table = (..._: unknown[]): any => () => {};
      export interface Named { name: string }
      export const limit = 11;
      @Table(Player) export class Team {}`,
    "player.ts": 'import { Team, limit } from "./team"; console.log(Team, limit); export class Player {}',
  });
  execFileSync(process.execPath, [join(ROOT, "node_modules/typescript/bin/tsc")], { cwd: root });
  expect(simulateProject(root, "main.ts")).toEqual(printed(root, "out/main.js"));
});

test("`import * as` of a function can be called, as without esModuleInterop", () => {
  const root = folderWith({
    "main.ts": `import * as create from "old"; import same from "old";
      console.log(create(), same(), create.version, new create() instanceof same);`,
    "node_modules/old/index.js": "module.exports = function () { return 1; }; module.exports.version = 2;",
  });
  expect(simulateProject(root, "main.ts")).toEqual(["1 1 2 true"]);
});

test("a folder that is not listed is reported, and so are the files that a listing leaves out", () => {
  const root = folderWith({
    "main.cjs": 'const fs = require("fs"); console.log(fs.existsSync("sql"), fs.readdirSync("steps").join());',
    "sql/1.sql": "",
    "steps/1.sql": "",
    "steps/2.sql": "",
    "steps/3.js": "",
  });
  expect(simulateProject(root, "main.cjs")).toEqual([
    expect.stringMatching(/^\/app\/sql is in the project .* `files`/),
    expect.stringMatching(/^\/app\/steps\/1\.sql and 1 more are in the project .* `files`/),
    "false 3.js",
  ]);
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

// The simulated version is 20 on every host, so the list is a recorded one.
test("every function of Node.js 20's modules is simulated or refused", () => {
  const names = read("test/guests/async/node-20-functions.txt").replace(/^#.*/, "").trim().split(/\s+/);
  const members = names.map((name) => name.split("."));
  const source = moduleOf(`for (const [name, key] of ${JSON.stringify(members)})
    if (typeof process.getBuiltinModule(name)[key] !== "function") console.log(name + "." + key);`);
  expect(members.length).toBeGreaterThan(600);
  expect(simulate(load(join(folderWith({ "node.ts": source }), "node.ts"))).lines).toEqual([]);
});
