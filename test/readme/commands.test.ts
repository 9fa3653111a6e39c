/** Runs each page's commands in order, in an empty folder, and compares the output that the page quotes. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { wordsOf as shellWords } from "../../sim/services/compose/values.ts";
import { isNightly } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { read, ROOT } from "../house/source.ts";
import { blocksOf, codeInTablesOf, misquoted, textsOf, userPages } from "./pages.ts";
import { patched, TUTORIAL } from "./tutorial.ts";

const linesOf = (block: string): string[] => block.split("\n").filter((line) => line.trim() !== "");
const commandsOf = (page: string): string[] => textsOf(page, "sh").flatMap(linesOf);
const wordsOf = (line: string): string[] => shellWords(line.replace(/\s+#.*/, "").replace(/^npx /, ""));

const moduleName = (block: string): string | undefined => /^\/\/ ([\w-]+\.ts)\n/.exec(block)?.[1];

/** `view` and `worker` run until they are stopped, and have their own tests. */
function isRunnable(line: string): boolean {
  const [program, command, ...rest] = wordsOf(line);
  const hasPlaceholder = rest.some((word) => /^[A-Z_]{2,}$|^<.*>$/.test(word));
  return program === "splitbrain" && command !== "view" && command !== "worker" && !hasPlaceholder;
}

/**
 * The same command with fewer runs, if it is to pass and its output is not quoted. Each run goes to its end, so the
 * command must still exit with 0. The nightly runs it as it is written.
 */
function shortened([command = "", ...rest]: readonly string[]): string[] {
  if (command === "explain" && rest.length === 1) return [command, ...rest, "--runs", "2"];
  if (command !== "hunt" && command !== "sweep") return [command, ...rest];
  const others = rest.filter((word, index) => word !== "--runs" && rest[index - 1] !== "--runs");
  return [command, ...others, "--runs", command === "hunt" ? "2" : "1"];
}

/** On a busy machine, a short run on real processes may answer no request, and exit 3. Only that outcome is repeated. */
async function runOnProcesses(args: readonly string[], cwd: string): ReturnType<typeof splitbrain> {
  const first = await splitbrain(args, { cwd, isApart: true });
  if (first.code !== 3) return first;
  return splitbrain([...args, "--set", "duration=40s", "--set", "workload.until=39s"], { cwd, isApart: true });
}

/** Runs a block's commands and returns their output. A command exits with 0 unless its comment says `exits N`. */
async function runBlock(block: string, cwd: string, mayShorten: boolean): Promise<string> {
  let output = "";
  for (const line of linesOf(block).filter(isRunnable)) {
    const expected = Number(/# exits (\d+)/.exec(line)?.[1] ?? 0);
    const written = wordsOf(line).slice(1);
    const args = mayShorten && expected === 0 ? shortened(written) : written;
    const { code, stdout, stderr } = await (args.includes("--host")
      ? runOnProcesses(args, cwd)
      : splitbrain(args, { cwd }));
    expect.soft(code, `${line}\n${stdout}${stderr}`).toBe(expected);
    output += stdout + stderr;
  }
  return output;
}

test("a quotation with a wrong number or order is detected", () => {
  const output = "runs  12\nlost  3 of\n  40\n";
  expect(misquoted("runs 12\n…\nlost 3 of 40\n", output)).toEqual([]);
  expect(misquoted("runs 1\n", output)).toEqual(["runs 1"]);
  expect(misquoted("lost 3\nruns 12\n", output)).toEqual(["runs 12"]);
});

test("every command starts with splitbrain, except the README's npm commands", () => {
  const others = userPages.flatMap((page) => {
    const allowed =
      page === "README.md" ? /^(npx splitbrain|npm (install|run|start|test|pack)) / : /^(npx )?splitbrain /;
    return commandsOf(page).flatMap((line) => (allowed.test(line) ? [] : [`${page}: ${line}`]));
  });
  expect(others).toEqual([]);
  expect(JSON.parse(read("package.json")) as object).toMatchObject({
    scripts: { start: "node .dist/cli.js run raft/leader-isolated" },
  });
});

/** The README and the tutorials. The nightly runs the other pages. */
const IN_CI = /^(README\.md$|scenarios\/manual\/start\/)/;

/** The README's figure must have the labels of the one that its sweep wrote. To update it, copy that file. */
function expectOwnFigure(cwd: string): void {
  const labelsOf = (svg: string) => svg.match(/(?<=>)[^<>]+(?=<\/text>)/g);
  const written = readFileSync(join(cwd, ".splitbrain/compare-seed1.sweep.svg"), "utf8");
  expect(written).toContain("Flexible");
  expect(labelsOf(read("viz/picture/compare.svg"))).toEqual(labelsOf(written));
}

/** The tutorial's later pages continue in the folder of its first. */
const pagesFrom = (page: string): string[] => (page === TUTORIAL[0] ? TUTORIAL : [page]);
const firstPages = userPages.filter((page) => !TUTORIAL.slice(1).includes(page));

// A `text` block quotes the last `sh` block, unless a block in another language lies between them.
// An `sh` block with `slow` in a comment runs only in the nightly, except in the README.
// A `yaml` or `yml` block whose first line is `# NAME.yaml` or `# NAME.yml` is saved under that name for the commands after it.
// So is a block whose first line is `// NAME.ts`. In the tutorial, a `diff` block edits `store.ts`.
test.each(firstPages.filter((page) => (isNightly || IN_CI.test(page)) && commandsOf(page).some(isRunnable)))(
  "the commands in %s work as described",
  { timeout: 600_000 },
  async (page) => {
    const cwd = emptyFolder();
    // In place of the README's `npm install`, which is not run.
    if (page === "README.md") symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
    let output: string | undefined;
    const blocks = pagesFrom(page).flatMap(blocksOf);
    const runsAll = isNightly || page === "README.md";
    const readsOwnFiles = commandsOf(page).some((line) => isRunnable(line) && /\.splitbrain|--resume|merge/.test(line));
    for (const [index, { language, text }] of blocks.entries()) {
      const mayShorten = !runsAll && !readsOwnFiles && blocks[index + 1]?.language !== "text";
      const file = /^ya?ml$/.test(language) ? /^# ([\w-]+\.ya?ml)\n/.exec(text)?.[1] : moduleName(text);
      if (file !== undefined) writeFileSync(join(cwd, file), text);
      if (language === "diff" && page === TUTORIAL[0]) {
        const store = join(cwd, "store.ts");
        writeFileSync(store, patched(readFileSync(store, "utf8"), text));
      }
      if (language !== "text")
        output =
          language === "sh" && (runsAll || !/#.*\bslow\b/.test(text))
            ? await runBlock(text, cwd, mayShorten)
            : undefined;
      else if (output !== undefined) expect.soft(misquoted(text, output), output).toEqual([]);
    }
    if (page === "README.md") expectOwnFigure(cwd);
  },
);

/**
 * The commands in a page's tables. A cell has either a whole command, or a `--set` that changes the page's first `run`.
 * A command without an argument, such as `splitbrain explore`, only names that command.
 */
function commandsInTablesOf(page: string): string[] {
  const spans = codeInTablesOf(page);
  const commands = spans.filter((code) => /^splitbrain \w+ /.test(code));

  const firstRun = commandsOf(page).find((line) => line.startsWith("splitbrain run "));
  const settings = spans.filter((code) => /^--set \S+=/.test(code));
  const changedRuns = settings.map((setting) => `${firstRun} ${setting}`);

  return [...commands, ...changedRuns].filter(isRunnable);
}

const commandsInTables = userPages.flatMap((page) => commandsInTablesOf(page).map((line) => [line, page] as const));

test("the lesson's exercise is among the commands in tables", () => {
  expect(commandsInTables.filter(([, page]) => page.endsWith("/lesson.md"))).toHaveLength(4);
});

test.each(commandsInTables)("`%s`, from a table in %s, exits with 0", { timeout: 120_000 }, async (line) => {
  const { code, stdout, stderr } = await splitbrain(wordsOf(line).slice(1), { cwd: emptyFolder() });
  expect(code, stdout + stderr).toBe(0);
});
