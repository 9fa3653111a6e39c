/** Finds a project's own tests, by the usual names of their folders and scripts. */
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
/** That of `npm init`. */
const PLACEHOLDER = "no test specified";
export const SKIPPED = /^(\.|node_modules$|vendor$|venv$|site-packages$)/;
const MAX_DEPTH = 3;
const MAX_SUITES = 3;

export interface Suite {
  readonly language: "python" | "go" | "ruby" | "node" | "php";
  /** Absolute. It has the tests, or the package.json with their script. */
  readonly folder: string;
  /** All folders that its command runs. */
  readonly folders?: readonly string[];
  /** Its name says so. Any other suite may have only unit tests. */
  readonly isEndToEnd: boolean;
  readonly needsBrowser?: boolean;
  /** The file that its command comes from. */
  readonly source?: string;
  /** That command, and all that the project has for this language, as the project wrote them. */
  readonly declared?: string;
  readonly allDeclared?: readonly string[];
  /** The variables of that command which the scenario's lacks. */
  readonly dropped?: readonly string[];
  /** Go's build tags. */
  readonly tags?: readonly string[];
  /** Takes the path of `folder` from the working folder, which is empty if they are the same. */
  readonly command: (path: string) => string;
}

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
    .filter(([name, command]) => !/^(pre|post)|watch|debug/.test(name) && !String(command).includes(PLACEHOLDER))
    .map(([name]) => name);
  if (scripts.length === 0) return [];
  const called = declaredCommands(root, folder).flatMap(({ language, args }) => (language === "node" ? args : []));
  const isCalled = (name: string): boolean =>
    called.includes(name) && !/unit|lint|type|cov|setup|seed|migrat/.test(name);
  const usesBrowser = names.some((name) => /^(playwright|cypress)\.config\./.test(name));
  return scripts
    .filter((name) => END_TO_END.test(name) || name === "test" || (/^test\b/.test(name) && isCalled(name)))
    .toSorted((a, b) => Number(isCalled(b)) - Number(isCalled(a)))
    .map((name) => ({
      ...scriptSuite(folder, name),
      needsBrowser: (usesBrowser && END_TO_END.test(name)) || needsBrowser(folder, name),
    }));
}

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
  const labels = [...path, ...tags, ...names.filter((name) => name.endsWith("_test.go"))];
  if (isChosen || labels.some((name) => END_TO_END.test(name)))
    return { language, folder, command, tags, isEndToEnd: true };
  const top = path.findIndex((name) => TEST_FOLDER.test(name));
  if (top < 0 || path.includes("unit") || language === "node") return undefined;
  const whole = language === "go" ? folder : join(root, ...path.slice(0, top + 1));
  return { language, folder: whole, command, tags, isEndToEnd: false };
}

/** `hasScript`: a folder above has a test script, which knows the runner of its JavaScript files. */
function suitesBelow(root: string, path: readonly string[], hasScript: boolean): Suite[] {
  const folder = join(root, ...path);
  const names = namesIn(folder);
  const scripts = scriptSuites(root, folder, names);
  const usable = scripts.filter((one) => !one.needsBrowser);
  const files = hasScript ? names.filter((name) => !name.endsWith("js")) : names;
  const own = usable.length === 0 ? suiteOfFiles(root, path, files) : undefined;
  const isLast = path.length >= MAX_DEPTH || ([own, ...usable].some((one) => one?.isEndToEnd) && path.length > 0);
  const folders = isLast ? [] : names.filter((one) => !SKIPPED.test(one) && isFolder(join(folder, one)));
  const others = folders.flatMap((name) => suitesBelow(root, [...path, name], hasScript || usable.length > 0));
  return [...scripts, ...(own === undefined ? [] : [withProjectCommand(own, root)]), ...others];
}

export const commandFrom = (root: string, { command, folder }: Suite): string =>
  command(relative(root, folder).replaceAll(sep, "/"));

/** One command may run several folders, such as all apps of a Django project. */
function distinctSuites(root: string): Suite[] {
  const all = suitesBelow(root, [], false);
  const commands = all.map((suite) => commandFrom(root, suite));
  return [...new Set(commands)].map((command) => {
    const same = all.filter((_, at) => commands[at] === command);
    return { ...(same[0] as Suite), folders: same.map(({ folder }) => folder) };
  });
}

const folderOf = (root: string, { folder }: Suite): string => relative(root, folder).replaceAll(sep, "/") || ".";
const sourceOf = ({ source, folder, language }: Suite): string =>
  source ??
  (language === "node" && namesIn(folder).includes("package.json") ? "package.json" : "the names of its files");

/** What `--test` selects: the suite in a folder, or a command that runs in the project's folder. */
function chosenSuite(root: string, choice: string): Suite {
  const all = distinctSuites(root);
  const folder = resolve(root, choice);
  const known = all.find((one) => resolve(one.folder) === folder || commandFrom(root, one) === choice);
  if (known !== undefined) return { ...known, isEndToEnd: true };
  if (isFolder(folder)) {
    const own = suiteOfFiles(root, relative(root, folder).split(sep), namesIn(folder), true);
    if (own !== undefined) return withProjectCommand(own, root);
    const hint = `Suites found: ${all.map((one) => folderOf(root, one)).join(", ") || "none"}. A command works too.`;
    throw new UsageError(`--test found no tests in the folder '${choice}'`, hint);
  }
  if (!isValidShell(choice)) throw new UsageError(`--test is neither a folder nor a valid shell command: ${choice}`);
  const named = all.find((one) => one.language !== "go" && choice.split(" ").includes(folderOf(root, one)));
  const command = (path: string): string => {
    const start = posix.join(path, relative(named?.folder ?? root, root).replaceAll(sep, "/"));
    return start === "." ? choice : `cd ${posixQuoted(start)} && ${choice}`;
  };
  const language = named?.language ?? all.find((one) => one.language !== "go")?.language ?? "python";
  return { language, folder: named?.folder ?? root, isEndToEnd: true, source: "--test", command };
}

/** Says where the commands of the `chosen` suites come from, and lists the project's other suites. */
export function notesOnSuites(root: string, chosen: readonly Suite[]): string[] {
  const commands = chosen.map((suite) => commandFrom(root, suite));
  const others = distinctSuites(root)
    .filter((suite) => !commands.includes(commandFrom(root, suite)))
    .map((suite) => `\`${commandFrom(root, suite)}\`${suite.needsBrowser ? " (a front end's tests)" : ""}`);
  const found = distinctSuites(root).map((suite) => `${folderOf(root, suite)} (from ${sourceOf(suite)})`);
  const unused = [...new Set(chosen.flatMap(({ allDeclared = [] }) => allDeclared))]
    .filter((text) => !chosen.some(({ declared }) => declared === text) && !others.includes(`\`${text}\``))
    .map((text) => `\`${text}\``);
  return [
    ...chosen.flatMap(({ source }, at) => (source ? `The command \`${commands[at]}\` comes from ${source}.` : [])),
    ...chosen.flatMap(({ dropped = [] }) => (dropped.length > 0 ? `It leaves out ${dropped.join(" ")}.` : [])),
    ...chosen.flatMap((suite, at) => notesOnNeeds(root, suite.folder, commands[at] as string)),
    ...(others.length > 0 ? [`Suites left out: ${others.join(", ")}.`] : []),
    ...(found.length > 0
      ? [`Suites found: ${found.join(", ")}. To choose, pass a folder or a command to --test.`]
      : []),
    ...(unused.length > 0 ? [`The project's other test commands, which are not used: ${unused.join(", ")}.`] : []),
  ];
}

/** The end-to-end suites, or else the others. Tests in a browser are left out. */
export function suitesIn(root: string, choice?: string): Suite[] {
  if (choice !== undefined) return [chosenSuite(root, choice)];
  const all = distinctSuites(root).filter((suite) => !suite.needsBrowser);
  const endToEnd = all.filter(({ isEndToEnd }) => isEndToEnd);
  // An integration test may cover only one adapter.
  const isWhole = (one: Suite): number =>
    Number(/e2e|end[_-]?to[_-]?end/i.test([commandFrom(root, one), folderOf(root, one), one.tags].join(" ")));
  endToEnd.sort((a, b) => isWhole(b) - isWhole(a));
  return (endToEnd.length > 0 ? endToEnd : all).slice(0, MAX_SUITES);
}
