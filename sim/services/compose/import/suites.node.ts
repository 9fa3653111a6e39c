/**
 * Finds a project's test suites by the usual names of their folders, files and npm scripts.
 * A suite is a folder of tests and the command that runs them. End-to-end suites are preferred, since unit tests
 * may never call the services. `--test` overrides the search.
 */
import { join, posix, relative, resolve, sep } from "node:path";
import { UsageError } from "../../../input/usage-error.ts";
import { isFolder } from "../files.ts";
import { posixQuoted } from "../../../platform/program.ts";
import { needsBrowser, scriptsIn } from "./browser-scripts.node.ts";
import { declaredCommands } from "./declared-commands.node.ts";
import { GO_PROGRAM, goTags } from "./go-suite.node.ts";
import { namesIn } from "./project-files.node.ts";
import { isValidShell } from "./shell-syntax.node.ts";
import { END_TO_END, withProjectCommand } from "./suite-command.node.ts";
import { notesOnNeeds } from "./suite-needs.node.ts";

export const TEST_FOLDER = /^(tests?|__tests?__|spec|e2e)$/;
/** The test script that `npm init` writes contains this. */
const PLACEHOLDER = "no test specified";
export const SKIPPED = /^(\.|node_modules$|vendor$|venv$|site-packages$)/;
/** How many folders deep it searches, and how many suites it returns. */
const MAX_DEPTH = 3;
const MAX_SUITES = 3;

export interface Suite {
  readonly language: "python" | "go" | "ruby" | "node" | "php";
  /** Absolute. It has the tests, or the package.json with their script. */
  readonly folder: string;
  /** All folders that its command runs. */
  readonly folders?: readonly string[];
  /** It is named as an end-to-end suite, or was selected with `--test`. Any other suite may have only unit tests. */
  readonly isEndToEnd: boolean;
  readonly needsBrowser?: boolean;
  /** The file that its command comes from. */
  readonly source?: string;
  /** That command as the project wrote it. */
  readonly declared?: string;
  /** All test commands that the project has for this language. */
  readonly allDeclared?: readonly string[];
  /** The variables of the declared command that the scenario's command omits. */
  readonly dropped?: readonly string[];
  /** Go's build tags. */
  readonly tags?: readonly string[];
  /** Takes the path of `folder` from the working folder, which is empty if they are the same. */
  readonly command: (path: string) => string;
}

/** The names of each language's test files, and its usual runner. */
const runners: readonly (readonly [file: RegExp, language: Suite["language"], command: Suite["command"]])[] = [
  [/^test_.*\.py$|_test\.py$/, "python", (path) => `pytest ${posixQuoted(path || ".")}`],
  [/_test\.go$/, "go", (path) => `${path && `cd ${posixQuoted(path)} && `}./${GO_PROGRAM}`],
  [/_spec\.rb$/, "ruby", (path) => `bundle exec rspec ${posixQuoted(path || ".")}`],
  [/\.test\.[cm]?js$/, "node", (path) => `node --test ${posixQuoted(path || ".")}`],
  [/Test\.php$/, "php", (path) => `vendor/bin/phpunit ${posixQuoted(path || ".")}`],
];

const scriptSuite = (folder: string, script: string): Suite => ({
  language: "node",
  folder,
  isEndToEnd: END_TO_END.test(script),
  command: (path) => `npm run${path && ` --prefix ${posixQuoted(path)}`} ${posixQuoted(script)}`,
});

/** The end-to-end scripts, `test`, and any script such as `test:ci` that the project's Makefile or CI calls. */
function scriptSuites(root: string, folder: string, names: readonly string[]): Suite[] {
  const scripts = Object.entries(scriptsIn(folder))
    // npm runs `pre…` and `post…` scripts itself, and watchers and debuggers do not exit.
    .filter(([name, command]) => !/^(pre|post)|watch|debug/.test(name) && !String(command).includes(PLACEHOLDER))
    .map(([name]) => name);
  if (scripts.length === 0) return [];

  // The words that follow `npm`, `pnpm` or `yarn` in the project's scripts, Makefile and CI.
  const called = declaredCommands(root, folder).flatMap(({ language, args }) => (language === "node" ? args : []));
  const isCalled = (name: string): boolean =>
    called.includes(name) && !/unit|lint|type|cov|setup|seed|migrat/.test(name);
  const usesBrowser = names.some((name) => /^(playwright|cypress)\.config\./.test(name));
  return scripts
    .filter((name) => {
      const isCalledVariant = /^test\b/.test(name) && isCalled(name);
      return END_TO_END.test(name) || name === "test" || isCalledVariant;
    })
    .toSorted((a, b) => Number(isCalled(b)) - Number(isCalled(a)))
    .map((name) => ({
      ...scriptSuite(folder, name),
      needsBrowser: (usesBrowser && END_TO_END.test(name)) || needsBrowser(folder, name),
    }));
}

/**
 * The suite that the files `names` form, if any. `path` has the segments of their folder, from the root.
 * `isChosen`: `--test` selected the folder. For example, test_api.py in tests/e2e is an end-to-end suite there, and in
 * tests/api it belongs to the ordinary suite `tests`.
 */
function suiteOfFiles(
  root: string,
  path: readonly string[],
  names: readonly string[],
  isChosen = false,
): Suite | undefined {
  // Django's `startapp` creates this file.
  if (names.includes("tests.py") && names.includes("apps.py")) {
    const command = (app: string): string => `pytest ${posixQuoted(`${app || "."}/tests.py`)}`;
    return { language: "python", folder: join(root, ...path), command, isEndToEnd: false };
  }

  const [, language, command] = runners.find(([file]) => names.some((name) => file.test(name))) ?? [];
  if (language === undefined || command === undefined) return undefined;
  const folder = join(root, ...path);
  const tags = goTags(folder, names);
  // Go keeps such tests beside the code, as in api_integration_test.go.
  // The suite is end-to-end if a folder, a build tag or a Go file has such a name.
  const labels = [...path, ...tags, ...names.filter((name) => name.endsWith("_test.go"))];
  if (isChosen || labels.some((name) => END_TO_END.test(name))) {
    return { language, folder, command, tags, isEndToEnd: true };
  }

  // Any other suite must be in a test folder. It is that entire folder, except in Go, where a suite is one package.
  const testFolderAt = path.findIndex((name) => TEST_FOLDER.test(name));
  if (testFolderAt < 0 || path.includes("unit")) return undefined;
  if (language === "node") return undefined;
  const suiteFolder = language === "go" ? folder : join(root, ...path.slice(0, testFolderAt + 1));
  return { language, folder: suiteFolder, command, tags, isEndToEnd: false };
}

/**
 * The suites in a folder and its subfolders. The search does not descend below an end-to-end suite, except at the root.
 * `hasScript`: a parent folder has an npm test script, so JavaScript files are left to that script.
 */
function suitesBelow(root: string, path: readonly string[], hasScript: boolean): Suite[] {
  const folder = join(root, ...path);
  const names = namesIn(folder);
  const scripts = scriptSuites(root, folder, names);
  const usable = scripts.filter((suite) => !suite.needsBrowser);
  const files = hasScript ? names.filter((name) => !name.endsWith("js")) : names;
  const fileSuite = usable.length === 0 ? suiteOfFiles(root, path, files) : undefined;

  const isEndToEnd = [fileSuite, ...usable].some((suite) => suite?.isEndToEnd);
  const stopsHere = path.length >= MAX_DEPTH || (isEndToEnd && path.length > 0);
  const folders = stopsHere ? [] : names.filter((name) => !SKIPPED.test(name) && isFolder(join(folder, name)));
  const others = folders.flatMap((name) => suitesBelow(root, [...path, name], hasScript || usable.length > 0));
  return [...scripts, ...(fileSuite === undefined ? [] : [withProjectCommand(fileSuite, root)]), ...others];
}

/** The suite's command, to be run in the project's root. */
export const commandFrom = (root: string, { command, folder }: Suite): string =>
  command(relative(root, folder).replaceAll(sep, "/"));

/** One suite for each distinct command. A command may run several folders, such as all apps of a Django project. */
function distinctSuites(root: string): Suite[] {
  const suites = suitesBelow(root, [], false);
  const commands = suites.map((suite) => commandFrom(root, suite));
  return [...new Set(commands)].map((command) => {
    const same = suites.filter((_, at) => commands[at] === command);
    return { ...(same[0] as Suite), folders: same.map(({ folder }) => folder) };
  });
}

const folderOf = (root: string, { folder }: Suite): string => relative(root, folder).replaceAll(sep, "/") || ".";

/** Where a suite's command comes from, for a note. */
function sourceOf({ source, folder, language }: Suite): string {
  if (source !== undefined) return source;
  const isNpmScript = language === "node" && namesIn(folder).includes("package.json");
  return isNpmScript ? "package.json" : "the names of its files";
}

/** What `--test` selects: the suite in a folder, or a command that runs in the project's folder. */
function chosenSuite(root: string, choice: string): Suite {
  const suites = distinctSuites(root);
  const folder = resolve(root, choice);
  const known = suites.find((suite) => resolve(suite.folder) === folder || commandFrom(root, suite) === choice);
  if (known !== undefined) return { ...known, isEndToEnd: true };

  if (isFolder(folder)) {
    const fileSuite = suiteOfFiles(root, relative(root, folder).split(sep), namesIn(folder), true);
    if (fileSuite !== undefined) return withProjectCommand(fileSuite, root);
    const hint = `Suites found: ${suites.map((suite) => folderOf(root, suite)).join(", ") || "none"}. A command works too.`;
    throw new UsageError(`--test found no tests in the folder '${choice}'`, hint);
  }

  if (!isValidShell(choice)) throw new UsageError(`--test is neither a folder nor a valid shell command: ${choice}`);
  // The command may name the folder of a known suite, which then gives the language.
  const named = suites.find((suite) => suite.language !== "go" && choice.split(" ").includes(folderOf(root, suite)));
  const command = (path: string): string => {
    const rootPath = posix.join(path, relative(named?.folder ?? root, root).replaceAll(sep, "/"));
    return rootPath === "." ? choice : `cd ${posixQuoted(rootPath)} && ${choice}`;
  };
  const language = named?.language ?? suites.find((suite) => suite.language !== "go")?.language ?? "python";
  return { language, folder: named?.folder ?? root, isEndToEnd: true, source: "--test", command };
}

/** Says where the commands of the `chosen` suites come from, and lists the project's other suites. */
export function notesOnSuites(root: string, chosen: readonly Suite[]): string[] {
  const commands = chosen.map((suite) => commandFrom(root, suite));
  const others = distinctSuites(root)
    .filter((suite) => !commands.includes(commandFrom(root, suite)))
    .map((suite) => `\`${commandFrom(root, suite)}\`${suite.needsBrowser ? " (a front end's tests)" : ""}`);
  const found = distinctSuites(root).map((suite) => `${folderOf(root, suite)} (from ${sourceOf(suite)})`);
  const isMentioned = (text: string): boolean =>
    chosen.some(({ declared }) => declared === text) || others.includes(`\`${text}\``);
  const unused = [...new Set(chosen.flatMap(({ allDeclared = [] }) => allDeclared))]
    .filter((text) => !isMentioned(text))
    .map((text) => `\`${text}\``);

  const notes = [
    ...chosen.flatMap(({ source }, at) => (source ? `The command \`${commands[at]}\` comes from ${source}.` : [])),
    ...chosen.flatMap(({ dropped = [] }) => (dropped.length > 0 ? `It leaves out ${dropped.join(" ")}.` : [])),
    ...chosen.flatMap((suite, at) => notesOnNeeds(root, suite.folder, commands[at] as string)),
  ];
  if (others.length > 0) notes.push(`Suites left out: ${others.join(", ")}.`);
  if (found.length > 0) {
    notes.push(`Suites found: ${found.join(", ")}. To choose, pass a folder or a command to --test.`);
  }
  if (unused.length > 0) notes.push(`The project's other test commands, which are not used: ${unused.join(", ")}.`);
  return notes;
}

/** The end-to-end suites, or else the others. Tests in a browser are left out. */
export function suitesIn(root: string, choice?: string): Suite[] {
  if (choice !== undefined) return [chosenSuite(root, choice)];
  const suites = distinctSuites(root).filter((suite) => !suite.needsBrowser);
  const endToEnd = suites.filter(({ isEndToEnd }) => isEndToEnd);
  // Suites named "e2e" come first, because an integration test may cover only one adapter.
  const fullStackRank = (suite: Suite): number =>
    Number(/e2e|end[_-]?to[_-]?end/i.test([commandFrom(root, suite), folderOf(root, suite), suite.tags].join(" ")));
  endToEnd.sort((a, b) => fullStackRank(b) - fullStackRank(a));
  return (endToEnd.length > 0 ? endToEnd : suites).slice(0, MAX_SUITES);
}
