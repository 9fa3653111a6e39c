/**
 * Gives a suite the command that its project declares for it, in place of the language's usual runner.
 * Commands that probably use the services are tried first. A command for more tests than an end-to-end suite is
 * narrowed: for the suite tests/e2e, `pytest -x tests` becomes `pytest -x tests/e2e`.
 */
import { existsSync } from "node:fs";
import { dirname, join, posix, relative, resolve, sep } from "node:path";
import { posixQuoted } from "../../../platform/program.ts";
import { declaredCommands, DJANGO, unquoted, type DeclaredCommand } from "./declared-commands.node.ts";
import { namesIn, textIn } from "./project-files.node.ts";
import { isValidShell } from "./shell-syntax.node.ts";
import type { Suite } from "./suites.node.ts";

export const END_TO_END = /(^|[:_-])(e2e|end[_-]?to[_-]?end|integration|acceptance|smoke|system|functional)($|[:_-])/i;
/** A file that marks the folder of a package. */
const MANIFEST = /^(manage\.py|pyproject\.toml|setup\.(py|cfg)|requirements.*|Pipfile|Gemfile|composer\.json)$/;
/** Options whose value must not be taken for a path of tests. */
const TAKES_VALUE = /^(-[cmkpt]|--(ignore|rootdir|configuration|junit-?xml|settings))$/;
/** The end of what precedes an excluded name, as in `-m "not e2e"`, `--tag ~e2e` or `--ignore=tests/e2e`. */
const EXCLUDES = /(^| )(not|~|--(ignore|exclude|deselect)[\w-]*( \w+)*)$/;

const pathTo = (from: string, to: string): string => relative(from, to).replaceAll(sep, "/");
/** Whether `path` is `folder` itself, or lies below it. */
const contains = (folder: string, path: string): boolean => !/^\.\.(\/|$)/.test(pathTo(folder, path));

/** The folder of the package that a suite belongs to. */
function packageFolderOf(folder: string, root: string): string {
  const isPackageFolder = pathTo(root, folder) === "" || namesIn(folder).some((name) => MANIFEST.test(name));
  return isPackageFolder ? folder : packageFolderOf(dirname(folder), root);
}

function usesPytest(folder: string): boolean {
  const lists = namesIn(join(folder, "requirements")).map((name) => join("requirements", name));
  const manifests = [...namesIn(folder).filter((name) => MANIFEST.test(name) || name === "Dockerfile"), ...lists];
  if (["pytest.ini", "conftest.py"].some((name) => existsSync(join(folder, name)))) return true;
  return manifests.some((name) => textIn(join(folder, name)).includes("pytest"));
}

const textOf = ({ runner, args }: DeclaredCommand): string => [runner, ...args].join(" ");

/**
 * Ranks a command: 2 if it selects end-to-end tests, -1 if it excludes them or selects unit tests, and otherwise 1
 * if it runs through Compose, or else 0.
 */
function preferenceOf({ args, usesCompose }: DeclaredCommand): number {
  const words = args.flatMap((word) => unquoted(word).match(/~|[\w-]+/g) ?? []);
  // Whether the command mentions such a name: as excluded (`not e2e`) if `isExcluded`, and otherwise as selected.
  const mentions = (isName: (word: string) => boolean, isExcluded: boolean): boolean =>
    words.some((word, at) => isName(word) && EXCLUDES.test(words.slice(0, at).join(" ")) === isExcluded);
  const isEndToEnd = (word: string): boolean => END_TO_END.test(word);
  if (mentions(isEndToEnd, false)) return 2;
  const avoidsServices = mentions(isEndToEnd, true) || mentions((word) => word === "unit", false);
  if (avoidsServices) return -1;
  return Number(usesCompose);
}

/**
 * The suite with `declared` as its command. Undefined if that command runs other tests, names a path that does not
 * exist, or is not valid shell.
 */
function withCommand(suite: Suite, declared: DeclaredCommand, packageFolder: string): Suite | undefined {
  const { runner, variables, args, source } = declared;
  if (declared.language !== suite.language || !contains(declared.workdir, suite.folder)) return undefined;
  if (runner === DJANGO && !existsSync(join(packageFolder, "manage.py"))) return undefined;

  // Find the paths that the command names, and the folder that they are relative to.
  const operands = args.filter((word, at) => !word.startsWith("-") && !TAKES_VALUE.test(args[at - 1] ?? ""));
  const operandsExistingIn = (folder: string): string[] =>
    operands.filter((word) => existsSync(join(folder, unquoted(word))));
  // A command at the root often runs in a container, whose working folder is the package's.
  const workdir =
    runner !== DJANGO && operandsExistingIn(declared.workdir).length > 0 ? declared.workdir : packageFolder;
  const paths = operandsExistingIn(workdir);
  const targets = paths.map((word) => resolve(workdir, unquoted(word)));
  const namesMissingPath = operands.some((word) => word.includes("/") && !paths.includes(word));
  if (namesMissingPath) return undefined;

  // A command must cover the whole suite. For a suite that is not end-to-end, it may also cover only a part, if it
  // seems to use the services: it selects end-to-end tests, or runs through Compose.
  const mayBePart = !suite.isEndToEnd && preferenceOf(declared) > 0;
  const matches = (target: string) => contains(target, suite.folder) || (mayBePart && contains(suite.folder, target));
  if (targets.length > 0 && !targets.some(matches)) return undefined;

  // An end-to-end suite replaces those paths with its own folder, unless the command already names that.
  const isNarrowed = suite.isEndToEnd && !targets.includes(resolve(suite.folder));
  const mayExcludeSuite = args.some((word) => /^["']not |^--(ignore|exclude)|^unit$/.test(word));
  if (isNarrowed && mayExcludeSuite) return undefined;
  const suitePath = posixQuoted(pathTo(workdir, suite.folder) || ".");
  const narrowed = runner.endsWith("unittest")
    ? ["discover", suitePath]
    : [...args.filter((word) => !paths.includes(word)), suitePath];

  // After an interrupted call, Django would ask whether to delete the test database.
  const mayPrompt = runner === DJANGO && !args.some((word) => /^--no-?input$/.test(word));
  const quiet = mayPrompt ? ["--noinput"] : [];
  const line = [...variables, runner, ...(isNarrowed ? narrowed : args), ...quiet].join(" ");
  if (!isValidShell(line)) return undefined;

  // `path` leads to the suite's folder, and the line must run in `workdir`.
  const command = (path: string): string => {
    const start = posix.join(path, pathTo(suite.folder, workdir));
    return start === "." ? line : `cd ${posixQuoted(start)} && ${line}`;
  };
  return { ...suite, command, source, declared: textOf(declared), dropped: declared.dropped ?? [] };
}

/** The suite with the best declared command that fits it. Django's runner is the fallback where pytest is not used. */
export function withProjectCommand(suite: Suite, root: string): Suite {
  if (suite.language === "go" || suite.language === "node") return suite;

  const packageFolder = packageFolderOf(suite.folder, root);
  const source = pathTo(root, join(packageFolder, "manage.py"));
  const django = {
    source,
    workdir: packageFolder,
    language: "python",
    runner: DJANGO,
    variables: [],
    args: [],
  } as const;
  const declared = declaredCommands(root, packageFolder).filter(({ language }) => language === suite.language);
  const commands = [
    ...declared.toSorted((a, b) => preferenceOf(b) - preferenceOf(a)),
    ...([packageFolder, root].some(usesPytest) ? [] : [{ ...django, usesCompose: false }]),
  ];

  const chosen = commands.map((command) => withCommand(suite, command, packageFolder)).find(Boolean) ?? suite;
  return { ...chosen, allDeclared: declared.map(textOf) };
}
