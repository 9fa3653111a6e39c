/** `npm run bench reach`: which known bugs a default `assertProperty` finds, and the CPU time to its first violation. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { mistakes } from "../hermes/mistakes.ts";
import { median } from "../median.ts";
import { listPapers } from "../papers/index.ts";
import { wholeNumber } from "../real-bugs/timed-hunt.ts";
import { buildMutant, persistMutants } from "./persist-mutants.ts";

const OPTIONS = {
  seeds: { type: "string", default: "1,1001,2001" },
  runs: { type: "string", default: "20,100" },
  fixed: { type: "boolean", default: false },
  checkout: { type: "string" },
} as const;

interface KnownBug {
  readonly name: string;
  /** Writes the bug's module, or its fixed form. Returns the library to test it with, if the module is that too. */
  compile(isFixed: boolean, outfile: string): Promise<string | void>;
  /** What a property needs besides, to test the fixed form. */
  readonly fixedOptions?: object;
}

interface Trial {
  readonly verdict: "violation" | "pass" | "error";
  readonly cpuSeconds: number;
  readonly message?: string;
}

function knownBugs(root: string, checkout: string, library: string): KnownBug[] {
  const ofModule = (name: string, file: string, sourceOf: (text: string, isFixed: boolean) => string): KnownBug => ({
    name,
    compile: (isFixed, outfile) => compile(sourceOf(readFileSync(file, "utf8"), isFixed), file, library, outfile),
  });

  const folder = join(root, "test/bench/reach/bugs");
  const files = readdirSync(folder).filter((file) => !file.endsWith(".fixed.ts"));
  const models = files.map((file) =>
    ofModule(basename(file, ".ts"), join(folder, file), (text, isFixed) =>
      isFixed ? fixedSource(text, join(folder, file)) : text,
    ),
  );
  const papers = listPapers(root).map((name) => ({
    ...ofModule(basename(name), join(root, "test/bench/papers", name, "protocol.ts"), (text) => text),
    fixedOptions: { options: { fixed: true } },
  }));
  const hermes = ofModule("hermes-epoch", join(root, "test/bench/hermes/hermes.ts"), (text, isFixed) =>
    isFixed ? text : text.replace(...mistakes["does not persist its epoch"]![0]!),
  );

  const mutants = persistMutants(checkout).map((mutant) => ({
    name: mutant.name,
    async compile(isFixed: boolean, outfile: string) {
      await buildMutant(checkout, isFixed ? { ...mutant, file: "" } : mutant, outfile);
      return pathToFileURL(outfile).href;
    },
  }));
  return [...models, ...papers, hermes, ...mutants];
}

/** A model has a constant `FIXED`, or a second file. */
function fixedSource(source: string, file: string): string {
  const hasConstant = source.includes("const FIXED = false");
  if (hasConstant) return source.replace("const FIXED = false", "const FIXED = true");
  return readFileSync(file.replace(/\.ts$/, ".fixed.ts"), "utf8");
}

async function compile(contents: string, file: string, library: string, outfile: string): Promise<void> {
  const toLibrary = () => ({ path: library, external: true });
  await build({
    stdin: { contents, loader: "ts", resolveDir: join(file, "..") },
    bundle: true,
    format: "esm",
    outfile,
    plugins: [{ name: "library", setup: (on) => on.onResolve({ filter: /^splitbrain$/ }, toLibrary) }],
  });
}

/** The nightly fails if a bug is found from fewer seeds than `least.json` says, or if a fixed form does not pass. */
export async function printReach(root: string, argv: string[]): Promise<void> {
  const { values, positionals } = parseArgs({ args: argv, options: OPTIONS, allowPositionals: true });
  const seeds = values.seeds.split(",").map((seed) => wholeNumber("seeds", seed));
  const sizes = values.runs.split(",").map((runs) => wholeNumber("runs", runs));
  const checkout = resolve(values.checkout ?? root);
  const builtLibrary = pathToFileURL(join(checkout, ".dist/index.js")).href;
  const bugs = knownBugs(root, checkout, builtLibrary).filter(
    ({ name }) => positionals.length === 0 || positionals.includes(name),
  );
  const unknownName = positionals.find((name) => !bugs.some((bug) => bug.name === name));
  if (unknownName !== undefined) throw new Error(`there is no known bug ${unknownName}`);

  const leastFinds = JSON.parse(readFileSync(join(root, "test/bench/reach/least.json"), "utf8"));
  const isGuard = values.seeds === OPTIONS.seeds.default;
  const folder = mkdtempSync(join(tmpdir(), "splitbrain-reach-"));
  symlinkSync(join(checkout, "node_modules"), join(folder, "node_modules"), "junction");
  const secondsToFinds: number[] = [];

  for (const bug of bugs) {
    const module = join(folder, `${bug.name}.mjs`);
    const library = (await bug.compile(values.fixed, module)) ?? builtLibrary;
    const fixed = values.fixed ? bug.fixedOptions : {};

    for (const runs of sizes) {
      const trials = seeds.map((seed) =>
        runTrial(root, folder, { library, module, options: { runs, seed, ...fixed } }),
      );
      console.log(`${bug.name.padEnd(24)} ${String(runs).padStart(4)} runs  ${trials.map(trialText).join("")}`);

      const finds = trials.filter(({ verdict }) => verdict === "violation");
      secondsToFinds.push(...finds.map(({ cpuSeconds }) => cpuSeconds));
      const hasLostReach = isGuard && finds.length < (leastFinds[bug.name]?.[runs] ?? 0);
      const isWrong = values.fixed ? trials.some(({ verdict }) => verdict !== "pass") : hasLostReach;
      if (isWrong) reportWrong(trials);
    }
  }

  rmSync(folder, { recursive: true });
  const total = `${secondsToFinds.length} of ${bugs.length * sizes.length * seeds.length} properties found a violation`;
  console.log(secondsToFinds.length === 0 ? total : `${total}, in a median of ${median(secondsToFinds).toFixed(1)} s`);
}

function runTrial(root: string, cwd: string, job: object): Trial {
  const script = join(root, "test/bench/reach/trial.mjs");
  const { stdout, stderr } = spawnSync(process.execPath, [script, JSON.stringify(job)], { cwd, encoding: "utf8" });
  return stdout === "" ? { verdict: "error", cpuSeconds: 0, message: stderr } : JSON.parse(stdout);
}

const WORDS = { violation: "FOUND", pass: "passed", error: "error" };

const trialText = ({ verdict, cpuSeconds }: Trial): string => `${WORDS[verdict]} ${cpuSeconds.toFixed(1)} s`.padEnd(16);

function reportWrong(trials: readonly Trial[]): void {
  console.log("  That is not the expected result.");
  for (const { message } of trials) {
    if (message !== undefined) console.log(`  ${message}`);
  }
  process.exitCode = 1;
}
