/** Gives a suite the command with which its project runs it, in place of the language's usual runner. */
import { existsSync } from "node:fs";
import { dirname, join, posix, relative, resolve, sep } from "node:path";
import { posixQuoted } from "../../../platform/program.ts";
import { declaredCommands, DJANGO, unquoted, type DeclaredCommand } from "./declared-commands.node.ts";
import { namesIn, textIn } from "./project-files.node.ts";
import { isValidShell } from "./shell-syntax.node.ts";
import type { Suite } from "./suites.node.ts";

export const END_TO_END = /(^|[:_-])(e2e|end[_-]?to[_-]?end|integration|acceptance|smoke|system|functional)($|[:_-])/i;
const MANIFEST = /^(manage\.py|pyproject\.toml|setup\.(py|cfg)|requirements.*|Pipfile|Gemfile|composer\.json)$/;
/** The word after one of these is no path of tests. */
const TAKES_VALUE = /^(-[cmkpt]|--(ignore|rootdir|configuration|junit-?xml|settings))$/;
/** The end of what precedes an excluded name, as in `-m "not e2e"`, `--tag ~e2e` or `--ignore=tests/e2e`. */
const EXCLUDES = /(^| )(not|~|--(ignore|exclude|deselect)[\w-]*( \w+)*)$/;

const pathTo = (from: string, to: string): string => relative(from, to).replaceAll(sep, "/");
const contains = (folder: string, path: string): boolean => !/^\.\.(\/|$)/.test(pathTo(folder, path));

/** The folder of the package that a suite belongs to. */
function homeOf(folder: string, root: string): string {
  const isHome = pathTo(root, folder) === "" || namesIn(folder).some((name) => MANIFEST.test(name));
  return isHome ? folder : homeOf(dirname(folder), root);
}

function usesPytest(folder: string): boolean {
  const lists = namesIn(join(folder, "requirements")).map((name) => join("requirements", name));
  const manifests = [...namesIn(folder).filter((name) => MANIFEST.test(name) || name === "Dockerfile"), ...lists];
  if (["pytest.ini", "conftest.py"].some((name) => existsSync(join(folder, name)))) return true;
  return manifests.some((name) => textIn(join(folder, name)).includes("pytest"));
}

const textOf = ({ runner, args }: DeclaredCommand): string => [runner, ...args].join(" ");

/** Positive if the command probably uses the services, and negative if it avoids the tests that do. */
function preferenceOf({ args, usesCompose }: DeclaredCommand): number {
  const words = args.flatMap((word) => unquoted(word).match(/~|[\w-]+/g) ?? []);
  const selects = (isName: (word: string) => boolean, isExcluded: boolean): boolean =>
    words.some((word, at) => isName(word) && EXCLUDES.test(words.slice(0, at).join(" ")) === isExcluded);
  const isEndToEnd = (word: string): boolean => END_TO_END.test(word);
  if (selects(isEndToEnd, false)) return 2;
  return selects(isEndToEnd, true) || selects((word) => word === "unit", false) ? -1 : Number(usesCompose);
}

/** Undefined if the command runs other tests. */
function withCommand(suite: Suite, declared: DeclaredCommand, home: string): Suite | undefined {
  const { runner, variables, args, source } = declared;
  if (declared.language !== suite.language || !contains(declared.workdir, suite.folder)) return undefined;
  if (runner === DJANGO && !existsSync(join(home, "manage.py"))) return undefined;
  const operands = args.filter((word, at) => !word.startsWith("-") && !TAKES_VALUE.test(args[at - 1] ?? ""));
  const pathsFrom = (folder: string): string[] => operands.filter((word) => existsSync(join(folder, unquoted(word))));
  // A command at the root often runs in a container, whose working folder is the package's.
  const workdir = runner !== DJANGO && pathsFrom(declared.workdir).length > 0 ? declared.workdir : home;
  const paths = pathsFrom(workdir);
  const targets = paths.map((word) => resolve(workdir, unquoted(word)));
  if (operands.some((word) => word.includes("/") && !paths.includes(word))) return undefined;
  // Some of a suite's tests will do if the project runs those against its services.
  const mayBePart = !suite.isEndToEnd && preferenceOf(declared) > 0;
  const matches = (target: string) => contains(target, suite.folder) || (mayBePart && contains(suite.folder, target));
  if (targets.length > 0 && !targets.some(matches)) return undefined;
  const isNarrowed = suite.isEndToEnd && !targets.includes(resolve(suite.folder));
  if (isNarrowed && args.some((word) => /^["']not |^--(ignore|exclude)|^unit$/.test(word))) return undefined;
  const own = posixQuoted(pathTo(workdir, suite.folder) || ".");
  const narrowed = runner.endsWith("unittest")
    ? ["discover", own]
    : [...args.filter((word) => !paths.includes(word)), own];
  // After an interrupted call, Django would ask whether to delete the test database.
  const quiet = runner === DJANGO && !args.some((word) => /^--no-?input$/.test(word)) ? ["--noinput"] : [];
  const line = [...variables, runner, ...(isNarrowed ? narrowed : args), ...quiet].join(" ");
  if (!isValidShell(line)) return undefined;
  const command = (path: string): string => {
    const start = posix.join(path, pathTo(suite.folder, workdir));
    return start === "." ? line : `cd ${posixQuoted(start)} && ${line}`;
  };
  return { ...suite, command, source, declared: textOf(declared), dropped: declared.dropped ?? [] };
}

export function withProjectCommand(suite: Suite, root: string): Suite {
  if (suite.language === "go" || suite.language === "node") return suite;
  const home = homeOf(suite.folder, root);
  const source = pathTo(root, join(home, "manage.py"));
  const django = { source, workdir: home, language: "python", runner: DJANGO, variables: [], args: [] } as const;
  const declared = declaredCommands(root, home).filter(({ language }) => language === suite.language);
  const commands = [
    ...declared.toSorted((a, b) => preferenceOf(b) - preferenceOf(a)),
    ...([home, root].some(usesPytest) ? [] : [{ ...django, usesCompose: false }]),
  ];
  const chosen = commands.map((one) => withCommand(suite, one, home)).find(Boolean) ?? suite;
  return { ...chosen, allDeclared: declared.map(textOf) };
}
