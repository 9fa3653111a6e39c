/** A short command loads its chunks from V8's code cache, which must change nothing but the time. */
import { spawnSync } from "node:child_process";
import { appendFileSync, cpSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { runInThisContext, Script } from "node:vm";
import { expect, test } from "vitest";
import { scriptOf, type ChunkFunction } from "../../sim/cli/loading/script-form.ts";
import { codeOf, sourceFiles } from "../house/source.ts";
import { emptyFolder, plainEnvironment, root } from "./cli.ts";

const SCENARIO = "{ version: 2, protocol: lww-register, duration: 1s, workload: { rate: 10/s } }";

/** A copy of the built program, with a cache of its own. */
function installation() {
  const folder = emptyFolder();
  for (const path of ["package.json", ".dist/cli.js", ".dist/main.js", ".dist/chunks"]) {
    cpSync(join(root, path), join(folder, path), { recursive: true });
  }
  for (const path of ["node_modules", "scenarios"]) symlinkSync(join(root, path), join(folder, path), "junction");
  writeFileSync(join(folder, "s.yaml"), SCENARIO);

  const cacheFolder = join(folder, ".dist/.cache");
  const run = (entry = "cli.js") => {
    const words = [join(folder, ".dist", entry), "run", "s.yaml"];
    const options = { cwd: folder, env: plainEnvironment(), encoding: "utf8" } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, words, options);
    return { status, stdout, stderr, trace: readFileSync(join(folder, ".splitbrain/s-seed1.trace"), "base64") };
  };
  return { folder, cacheFolder, run, cacheFile: () => join(cacheFolder, readdirSync(cacheFolder)[0]!) };
}

test("a run is the same without the cache, with a valid one, and with a damaged one", () => {
  const { run, cacheFile } = installation();
  const asModules = run("main.js");
  expect(asModules).toMatchObject({ status: 0, stderr: "" });
  expect(run()).toEqual(asModules);

  // The cache would be replaced if V8 had rejected any of it.
  const { mtimeMs } = statSync(cacheFile());
  expect(run()).toEqual(asModules);
  expect(statSync(cacheFile()).mtimeMs).toBe(mtimeMs);

  const damaged = readFileSync(cacheFile()).map((byte, position) => (position % 9973 === 9000 ? ~byte : byte));
  writeFileSync(cacheFile(), damaged);
  expect(run()).toEqual(asModules);
  expect(readFileSync(cacheFile()).equals(damaged)).toBe(false);
});

test("a file that has changed is not taken from the cache", () => {
  const { folder, run, cacheFile } = installation();
  run();
  expect(cacheFile()).toMatch(/run-\d+-\d+$/);

  appendFileSync(join(folder, ".dist/main.js"), 'process.stderr.write("patched");');
  expect(run().stderr).toBe("patched");
});

test("another release of Node.js gets its own cache, even if V8's tag is the same", () => {
  const { folder, cacheFolder, run } = installation();
  const first = run();

  const program = join(folder, ".dist/cli.js");
  const otherRelease = 'Object.defineProperty(process, "version", { value: "v20.99.0" });';
  writeFileSync(join(folder, ".dist/other.js"), `${otherRelease} await import("${pathToFileURL(program)}");`);
  expect(run("other.js")).toMatchObject({ status: 0, stdout: first.stdout });
  expect(readdirSync(cacheFolder)).toHaveLength(2);
});

test("a cache that cannot be written is no error", () => {
  const { cacheFolder, run } = installation();
  writeFileSync(cacheFolder, "a file in place of the folder");
  expect(run()).toMatchObject({ status: 0, stderr: "" });
});

test("a script has the imports and exports of its module, and leaves quoted ones alone", async () => {
  const source = `import first, {
      a as renamed,
      b
    } from "./x.js";import*as whole from"./y.js";import"./z.js";
    var quoted = \`import { a } from "./x.js"; export { a };\`;
    var values = [first, renamed, b, whole.a, (await import("./lazy.js")).b, import.meta.url, quoted];
    export { values as default, b };`;
  const loaded: string[] = [];
  const load = async (specifier: string) => {
    loaded.push(specifier);
    return { default: 0, a: 1, b: 2 };
  };

  const chunk: ChunkFunction = runInThisContext(scriptOf(source));
  expect(await chunk(load, { url: "here" })).toEqual({
    default: [0, 1, 2, 1, 2, "here", 'import { a } from "./x.js"; export { a };'],
    b: 2,
  });
  expect(loaded).toEqual(["./x.js", "./y.js", "./z.js", "./lazy.js"]);
});

test("every built chunk compiles as a script, with its lines in place", () => {
  const folder = join(root, ".dist/chunks");
  const names = readdirSync(folder).filter((name) => name.endsWith(".js"));
  expect(names.length).toBeGreaterThan(100);
  for (const name of names) {
    const source = readFileSync(join(folder, name), "utf8");
    const script = scriptOf(source);
    expect(() => new Script(script), name).not.toThrow();
    // The script's last line closes its function.
    expect(script.split("\n").length - 1, name).toBe(source.split("\n").length);
  }
});

test("no module exports a variable that it may reassign, because a script's importers would keep the old value", () => {
  expect(sourceFiles("sim", "protocols", "viz").filter((file) => /^export (let|var) /m.test(codeOf(file)))).toEqual([]);
});
