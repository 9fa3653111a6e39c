// @module-tag package
import { pathToFileURL } from "node:url";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, lstatSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunResult } from "../../sim/result/result.ts";
import { isNightly, slow } from "../cases.ts";
import { textsOf } from "../readme/pages.ts";
import { plainEnvironment, printed, root, startProgram } from "./cli.ts";

const folder = mkdtempSync(join(tmpdir(), "splitbrain-package-"));
const home = join(folder, "home");
const installed = join(home, "node_modules/splitbrain");
const installedProgram = join(home, "node_modules/.bin/splitbrain");

function inHome(command: string, ...args: readonly string[]): SpawnSyncReturns<string> {
  return spawnSync(command, args, { cwd: home, env: plainEnvironment({ NO_COLOR: "1" }), encoding: "utf8" });
}

const splitbrain = (...args: readonly string[]): SpawnSyncReturns<string> => inHome(installedProgram, ...args);

/** A program of the checkout's development dependencies, which a user would have installed beside the package. */
function checkoutProgram(name: string, bin: string): string {
  const manifest = createRequire(import.meta.url).resolve(`${name}/package.json`);
  const { bin: bins } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly bin: { readonly [name: string]: string } };
  return join(dirname(manifest), bins[bin] as string);
}

const MANIFEST = '{ "name": "somebody", "private": true, "type": "module" }\n';

function packAndInstall(): void {
  const pack = spawnSync("npm", ["pack", "--pack-destination", folder], { cwd: root, env: plainEnvironment(), encoding: "utf8" });
  expect(pack.status, pack.stderr).toBe(0);
  const tarball = readdirSync(folder).find((name) => name.endsWith(".tgz")) as string;
  mkdirSync(home);
  writeFileSync(join(home, "package.json"), MANIFEST);
  const install = spawnSync("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", join(folder, tarball)], { cwd: home, env: { ...plainEnvironment(), NODE_EXTRA_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] }, encoding: "utf8" });
  expect(install.status, install.stderr).toBe(0);
}

describe("the package that npm pack makes, installed in an empty folder", () => {
  beforeAll(() => {
    const shared = process.env["SPLITBRAIN_TEST_INSTALLED"];
    if (shared === undefined) packAndInstall();
    else expect(spawnSync("cp", ["-a", shared, home]).status).toBe(0); // `cpSync` would duplicate hard links.
    writeFileSync(join(home, "package.json"), MANIFEST);
    expect(splitbrain("new", "protocol", "mine").status).toBe(0);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it("holds what is shipped and nothing else", () => {
    expect(readdirSync(installed).sort()).toEqual(expect.arrayContaining([".dist", "CHANGELOG.md", "LICENSE", "package.json", "scenarios"]));
    expect(readdirSync(join(installed, ".dist")).sort()).toEqual(["THIRD-PARTY-NOTICES", "assert.js", "catalogue.json.gz", "chunks", "cli.js", "history.html", "index.js", "main.js", "mutation-worker.js", "node-environment.js", "real-node.js", "schema", "sweep.html", "types", "unpack-image.js", "vendor", "viewer", "worker.js"]);
    expect(existsSync(join(installed, ".ci"))).toBe(false);
    // Of the sources there are the protocols, to learn from, and what its pages lead to.
    const others = ["sim", "viz", "test"].flatMap((name) => readdirSync(join(installed, name), { recursive: true, encoding: "utf8" }))
      .filter((name) => name.includes(".") && !/^(guests\/programs\/native|services\/servers\/examples)\//.test(name));
    expect(new Set(others.map((name) => basename(name).replace(/.*\.(png|svg)$/, "a picture").replace(/.*\.md$/, "a page")))).toEqual(new Set(["a page", "protocol.ts", "swarm.ts",
      "client.ts", "drawn.ts", "live.ts", "metric.ts", "timeline.ts", "work.ts",
      "client-side.ts", "guarantee.ts", "sentences.ts", "shape.ts", "stays-live.ts",
      "a picture", "assessment.css", "document.css", "tokens.css"]));
  });

  it("can also be installed globally, and from git, as the README says", { ...slow, timeout: 600_000 }, () => {
    const env = { ...plainEnvironment(), NODE_EXTRA_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] };
    const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    const [prefix, project] = [join(folder, "global"), join(folder, "from-git")];
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), "{}");
    const ways = [
      { cwd: root, args: ["-g", "--prefix", prefix, "."], bin: join(prefix, "bin") },
    ];
    const fromGit = ["--save-dev", "--allow-git=root", `git+${pathToFileURL(root)}`];
    // A source archive has no repository to install from.
    if (existsSync(join(root, ".git"))) ways.push({ cwd: project, args: fromGit, bin: join(project, "node_modules/.bin") });
    for (const { cwd, args, bin } of ways) {
      const install = spawnSync("npm", ["install", "--prefer-offline", "--no-audit", ...args], { cwd, env });
      expect(install.status, String(install.stderr)).toBe(0);
      expect(inHome(join(bin, "splitbrain"), "--version").stdout).toContain(version);
    }
  });

  it("takes at most 60 MB and 20 packages", () => {
    const { packages } = JSON.parse(readFileSync(join(home, "node_modules/.package-lock.json"), "utf8")) as { readonly packages: object };
    expect(Object.keys(packages).length).toBeLessThanOrEqual(20);
    // esbuild's program has two names, which are hard links.
    const files = readdirSync(join(home, "node_modules"), { recursive: true, encoding: "utf8" }).map((name) => lstatSync(join(home, "node_modules", name)));
    const bytes = [...new Map(files.map(({ ino, size }) => [ino, size])).values()].reduce((sum, size) => sum + size);
    expect(bytes).toBeLessThanOrEqual(60e6);
  });

  it("has the notices of what it bundles, and each page has those of what it contains", () => {
    const noticed = (file: string): string[] => [...readFileSync(file, "utf8").matchAll(/^-{80}\n\n(\S+) \d/gm)].map(([, name]) => name as string);
    const all = join(installed, ".dist/THIRD-PARTY-NOTICES");
    expect(noticed(all)).toEqual(expect.arrayContaining(["bullmq", "@babel/core", "yargs", "readable-stream", "d3-scale", "@lezer/lr"]));
    expect(readFileSync(all, "utf8")).toMatch(/Fantoch[^]{0,200}Vitor Enes/);
    // seedrandom has no licence file, and its alea.js has another author.
    expect(readFileSync(all, "utf8")).toMatch(/Copyright 2019 David Bau[^]*Johannes Baag/);
    expect(splitbrain("export", "raft/steady", "--out", "pages").status).toBe(0);
    const ofPage = noticed(join(home, "pages/raft-steady-seed1.html"));
    expect(ofPage).toEqual(expect.arrayContaining(["d3-scale", "@lezer/lr", "yaml"]));
    expect(ofPage).not.toContain("bullmq");
    // d3's packages share one text, which the page has once.
    const page = readFileSync(join(home, "pages/raft-steady-seed1.html"), "utf8");
    expect(page).toMatch(/^d3-array .*\n\nCopyright .* Mike Bostock\n\nPermission to use/m);
    expect(page).toMatch(/^d3-scale .*\n\nThe same text as for d3-array /m);
    for (const page of ["sweep", "history"]) expect(noticed(join(installed, `.dist/${page}.html`))).toContain("d3-scale");
  });

  it("loads its bundled libraries without any other package", () => {
    const source = `const { Instrumenter } = await import("#vendor/stryker-mutator-instrumenter");
      await import("#vendor/bullmq");
      const files = [{ name: "a.ts", content: "const a: number = b + c;", mutate: true }];
      const { mutants } = await new Instrumenter(new Proxy({}, { get: () => () => false })).instrument(files, { plugins: null, ignorers: [], excludedMutations: [] });
      console.log(mutants.map(({ replacement }) => replacement).join());`;
    const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", source], { cwd: installed, encoding: "utf8" });
    expect({ stdout, stderr }).toEqual({ stdout: "b - c\n", stderr: "" });
  });

  it("has pages that point only to files in it", () => {
    const pages = readdirSync(installed, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".md") && !name.includes("node_modules"));
    expect(pages).toEqual(expect.arrayContaining(["README.md", "CHANGELOG.md", "protocols/README.md", "scenarios/manual/reference/scenario.md", "scenarios/manual/checks/histories.md", "scenarios/manual/reference/commands.md", "test/README.md"]));
    // The pages for contributors describe the source, which only a checkout has.
    const missing = pages.filter((page) => page !== "sim/README.md" && !page.startsWith("test/")).flatMap((page) => {
      const text = readFileSync(join(installed, page), "utf8");
      const linked = [...text.matchAll(/\]\(([^)#:]+)\)|(?:src|srcset)="([^"]+)"/g)].map((match) => join(dirname(page), (match[1] ?? match[2]) as string));
      // A path of the checkout that is merely named sends its reader there, too.
      const named = [...text.matchAll(/`([\w.-]+\/[\w./-]+)`/g)].map((match) => match[1] as string).filter((path) => existsSync(join(root, path)));
      return [...linked, ...named].filter((path) => !existsSync(join(installed, path))).map((path) => `${page} points to ${path}`);
    });
    expect(missing).toEqual([]);
  });

  it("runs the flagship with the digest of the checkout, and writes into the current folder alone", () => {
    const result = JSON.parse(splitbrain("run", "raft/leader-isolated", "--json").stdout) as RunResult;
    const here = spawnSync(process.execPath, [join(root, ".dist/cli.js"), "run", "raft/leader-isolated", "--json", "--out", join(folder, "out")], { encoding: "utf8" });
    expect(result.verdict).toBe("pass");
    expect(result.digest).toBe((JSON.parse(here.stdout) as RunResult).digest);
    expect(existsSync(join(home, ".splitbrain/raft-leader-isolated-seed1.trace"))).toBe(true);
    expect(existsSync(join(installed, ".splitbrain"))).toBe(false);
  });

  it("lists the bundled scenarios and ships the schemas of its files", () => {
    const scenarios = JSON.parse(splitbrain("list", "scenarios", "--json").stdout) as readonly { readonly name: string }[];
    expect(scenarios.map((one) => one.name)).toContain("raft/leader-isolated");
    const require = createRequire(join(home, "any.js"));
    for (const schema of ["scenario", "result", "verdict"]) expect(JSON.parse(readFileSync(require.resolve(`splitbrain/schema/${schema}.json`), "utf8"))).toHaveProperty("$schema");
  });

  it("runs a protocol of the user's own in TypeScript, which its types accept", () => {
    expect(splitbrain("run", "mine.yaml", "--quiet").status).toBe(0);
    symlinkSync(join(root, "node_modules/vitest"), join(home, "node_modules/vitest"));
    const compilerOptions = { strict: true, noEmit: true, allowImportingTsExtensions: true, skipLibCheck: true, target: "es2022", module: "nodenext", types: [] };
    writeFileSync(join(home, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["mine.ts", "mine.test.ts"] }));
    const { status, stdout } = inHome(process.execPath, checkoutProgram("typescript", "tsc"), "-p", ".");
    expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
  });

  it("has declarations that pass a strict check, and that reject a misspelt field of a node's state", () => {
    const fields = { Raft: "commitIndex", MultiPaxos: "lastSlot", QuorumStore: "hints", LwwRegister: "registers" };
    const uses = Object.entries(fields).map(
      ([name, field]) => `sb.defineInvariant<sb.${name}Shown>("x", (node) => node.${field} === node.commitIdx);`,
    );
    writeFileSync(join(home, "typed.mts"), ['import * as sb from "splitbrain";', ...uses].join("\n"));
    const flags = ["--ignoreConfig", "--strict", "--noEmit", "--module", "nodenext", "typed.mts"];
    const { stdout } = inHome(process.execPath, checkoutProgram("typescript", "tsc"), ...flags);
    const error = expect.stringMatching(/^typed.mts.*Property 'commitIdx' does not exist/);
    expect(stdout.trim().split("\n")).toEqual(uses.map(() => error));
  });

  it("type-checks the guide's variant, and rejects a misspelt rule", () => {
    const variant = readFileSync(new URL("../../scenarios/extensions/commit-gossip.ts", import.meta.url), "utf8");
    writeFileSync(join(home, "variant.mts"), variant);
    writeFileSync(join(home, "misspelt.mts"), variant.replace("    onTimer: {", "    rules: { isUptoDate: () => true },\n    onTimer: {"));
    const flags = ["--ignoreConfig", "--strict", "--noEmit", "--module", "nodenext", "variant.mts", "misspelt.mts"];
    const { stdout } = inHome(process.execPath, checkoutProgram("typescript", "tsc"), ...flags);
    expect(stdout.match(/^\S+\.mts/gm)).toEqual(["misspelt.mts"]);
    expect(stdout).toContain("isUptoDate");
  });

  it("serves the viewer with a trace", async () => {
    const child = startProgram(installedProgram, ["view", "mine.yaml", "--port", "0"], home);
    const url = /http:\S+\//.exec(await printed(child, "stdout", /http:\S+\//))?.[0] as string;
    expect(await (await fetch(url)).text()).toContain("<script");
    expect((await (await fetch(new URL("trace", url))).arrayBuffer()).byteLength).toBeGreaterThan(1000);
  });

  it("is used by a vitest file of the user's, and by the one that `new` writes", () => {
    writeFileSync(
      join(home, "again.test.ts"),
      `import { check, run } from "splitbrain";
import { expect, test } from "vitest";
import mine from "./mine.ts";

test("mine is linearizable under a partition", () => {
  const value = run({ protocol: mine, nodes: 3, duration: "3s", workload: { clients: 2, rate: "50/s", operations: { read: 1, write: 1 } }, faults: [{ at: "1s", for: "500ms", isolate: "n3" }], expect: { linearizable: true } });
  expect(value.verdict).toBe("pass");
  expect(check(value.history, { consistency: "readYourWrites" }).verdict).toBe("pass");
});
`,
    );
    // test/campaign/first-protocols.test.ts checks what the full number of runs finds.
    const written = readFileSync(join(home, "mine.test.ts"), "utf8");
    // The seed of test/setup.ts does not reach another process.
    const seed = `seed: ${fc.readConfigureGlobal().seed}`;
    const seeded = written.replace("protocol, { signal }", `protocol, { ${isNightly ? "" : "runs: 10, "}${seed}, signal }`);
    expect(seeded).toContain(seed);
    writeFileSync(join(home, "mine.test.ts"), seeded);
    const { status, stdout, stderr } = inHome(process.execPath, checkoutProgram("vitest", "vitest"), "run", "--root", home, "--testTimeout=120000");
    expect(stdout + stderr).toMatch(/Tests\s+2 passed/);
    expect(status).toBe(0);
  });

  it.each(["assertProperty", "fast-check"])("fails the guide's %s test if its invariant is wrong or misspelt", slow, (form) => {
    const example = textsOf("scenarios/manual/protocols/invariants.md", "ts").find((text) => text.includes(form))!;
    const runs = isNightly ? 20 : 3;
    const seeded = example
      .replace("numRuns: 20", `numRuns: ${runs}, seed: 1, endOnFailure: true`)
      .replace("runs: 20", `runs: ${runs}`);
    const predicate = "node.lastApplied <= node.commitIndex";
    const variants = { right: predicate, wrong: "node.term < 1", typo: "!(node.lastApplied > node.commitIdx)" };
    const guide = join(home, `guide-${form}`);
    mkdirSync(guide);
    for (const [name, text] of Object.entries(variants))
      writeFileSync(join(guide, `${name}.test.ts`), seeded.replace(predicate, text));
    const { stdout, stderr } = inHome(process.execPath, checkoutProgram("vitest", "vitest"), "run", "--root", guide);
    expect(stdout).toMatch(/Tests\s+2 failed \| 1 passed/);
    expect(stderr).toMatch(/FAIL\s+wrong\.test\.ts/);
    expect(stderr).toMatch(/FAIL\s+typo\.test\.ts/);
  });
});
