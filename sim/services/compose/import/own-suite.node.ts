/**
 * Chooses how a scenario's `test` runs the project's own test suite. In order of preference:
 *
 * 1. a service that exists only to run tests, with the command that the Compose file gives it;
 * 2. the image of a service that has the suite's files, or is built from them;
 * 3. this machine's programs.
 */
import { join, posix, relative, sep } from "node:path";
import { isFile } from "../files.ts";
import type { Service } from "../project.ts";
import { listOf, type Fields } from "../values.ts";
import { imageName, type Container } from "./container.node.ts";
import { compileCommand, GO_PROGRAM, moduleOf } from "./go-suite.node.ts";
import { pathsFrom } from "./mapped.node.ts";
import { namesIn } from "./project-files.node.ts";
import { TEST_FOLDER, type Suite } from "./suites.node.ts";

export interface OwnSuite {
  /** Without one, the suite runs with this machine's programs. */
  readonly service?: Service;
  /** The service exists only to run tests. */
  readonly isRunner: boolean;
  readonly suite?: Suite;
  readonly test: Fields;
  readonly notes: readonly string[];
}

/** A command that runs tests, and the name of a service that may exist only for that. */
const RUNNER = /\b(pytest|rspec|phpunit|jest|vitest|mocha|go test|node --test|(npm|pnpm|yarn)( run)? (test|e2e))\b/;
const RUNNER_NAME = /^((e2e|integration|acceptance)[-_])?tests?$|^(e2e|sut)$/;
const LANGUAGE_IMAGE = /^(python|node|ruby|php|nginx|golang)$/;
const ON_MACHINE =
  "No service is built from the suite's files, so it runs with this machine's programs. Install its packages first.";
const NOT_END_TO_END =
  "The project has no end-to-end suite by name. Check that `client` runs tests that use the services.";

/** `path` relative to `folder`, or undefined if it is outside. */
function pathWithin(folder: string, path: string): string | undefined {
  const found = relative(folder, path).replaceAll(sep, "/");
  return /^\.\.(\/|$)/.test(found) ? undefined : found;
}

/** The path at which the container has a folder of the project, if it has it. */
function containerPathOf(folder: string, { mounts }: Container): string | undefined {
  const mount = mounts.findLast(({ source }) => pathWithin(source, folder) !== undefined);
  return mount && posix.join(mount.target, pathWithin(mount.source, folder) as string);
}

const hasPorts = ({ service }: Container): boolean => listOf(service.fields["ports"]).length > 0;

/**
 * The best container for a suite: one that has its files, or else one whose build context has them. A published port
 * breaks ties, so that a server is preferred to a worker. Rank 0 means that the container cannot run the suite.
 */
function containerFor({ folder, language }: Suite, containers: readonly Container[]): Container | undefined {
  const rankOf = (container: Container): number => {
    const image = imageName(container);
    const isOtherLanguage = LANGUAGE_IMAGE.test(image) && image !== language;
    // A Go suite is compiled beforehand, so it needs no runtime in the image.
    if (isOtherLanguage && language !== "go") return 0;

    const portBonus = Number(hasPorts(container));
    if (containerPathOf(folder, container) !== undefined) return 4 + portBonus;
    const isInContext = container.context !== undefined && pathWithin(container.context, folder) !== undefined;
    return isInContext ? 2 + portBonus : 0;
  };
  return containers.filter((container) => rankOf(container) > 0).toSorted((a, b) => rankOf(b) - rankOf(a))[0];
}

export const preparationOf = ({ language, folder, tags }: Suite, root: string): string[] =>
  language === "go" ? [`Compile the suite first: \`${compileCommand(pathsFrom(root).written(folder), tags)}\`.`] : [];

/** Mounts the suite's entire Go module, because tests read files such as ../../migrations. */
function goSuite(suite: Suite, root: string): Pick<OwnSuite, "test" | "notes"> {
  const module = moduleOf(suite.folder, root) ?? suite.folder;
  const mounts = [{ from: pathsFrom(root).written(module), to: "/suite" }];
  const workdir = posix.join("/suite", pathWithin(module, suite.folder) ?? "");
  return { test: { entrypoint: [], mounts, workdir, client: [`./${GO_PROGRAM}`] }, notes: preparationOf(suite, root) };
}

/**
 * The folders to mount for the tests in `folder`, which a Dockerfile or .dockerignore often excludes from the image.
 * This is the outermost test folder, because it also has the modules that the tests import.
 */
function testFolders(folder: string, container: Container): string[] {
  const { context, image, mounts } = container;
  // `mounts` starts with the files that the image has. The rest are the service's bind mounts.
  const bindMounts = mounts.slice(image.mounts.length);
  const isBound = containerPathOf(folder, { ...container, mounts: bindMounts }) !== undefined;
  if (context === undefined || isBound) return [];
  const path = pathWithin(context, folder);
  if (path === undefined) return [];
  const isInImage = containerPathOf(folder, container) !== undefined && !isFile(join(context, ".dockerignore"));
  if (isInImage) return [];

  const isTests = (name: string): boolean => TEST_FOLDER.test(name);
  // A mount of a package's own folder would hide its node_modules.
  if (isFile(join(folder, "package.json"))) {
    return namesIn(folder).flatMap((name) => (isTests(name) ? join(folder, name) : []));
  }
  const names = path.split("/");
  const outermost = names.findIndex(isTests);
  return [join(context, ...(outermost < 0 ? names : names.slice(0, outermost + 1)))];
}

/** The `test` keys that run a suite in an interpreted language inside the container's image. */
function scriptedSuite(suite: Suite, container: Container, root: string): Pick<OwnSuite, "test" | "notes"> {
  const { workdir, context = root, entrypoint, command, service } = container;
  const mountPointOf = (path: string) =>
    containerPathOf(path, container) ?? posix.join(workdir, pathWithin(context, path) ?? "");
  const folders = (suite.folders ?? [suite.folder]).flatMap((folder) => testFolders(folder, container));
  const mounts = [...new Set(folders)].map((path) => ({
    from: pathsFrom(root).written(path),
    to: mountPointOf(path),
  }));

  // An entry script runs its arguments. Any other entry point is the server itself.
  const isWrapper = command.length > 0 && /entry|\.sh\b|tini|dumb-init/.test(entrypoint.join(" "));
  const test = {
    // An empty `entrypoint` removes the server's, so that `client` is the entire command.
    ...(entrypoint.length > 0 && !isWrapper && { entrypoint: [] }),
    ...(mounts.length > 0 && { mounts }),
    client: suite.command(pathWithin(workdir, mountPointOf(suite.folder)) ?? mountPointOf(suite.folder)),
  };
  return { test, notes: [`The suite runs in the image of ${service.name}, which must have the test runner.`] };
}

/** `inactive` has the services whose profiles are not active. `isChosen`: the user selected the suite with `--test`. */
export function ownSuite(
  suites: readonly Suite[],
  active: readonly Container[],
  inactive: readonly Container[],
  root: string,
  isChosen = false,
): OwnSuite | undefined {
  const wordsOf = ({ entrypoint, command }: Container): string[] => [...entrypoint, ...command];
  const runsTests = (container: Container): boolean => {
    const line = wordsOf(container).join(" ");
    return RUNNER.test(line) || (RUNNER_NAME.test(container.service.name) && /test|e2e/.test(line));
  };
  const runner = [...active, ...inactive].find((container) => runsTests(container) && !hasPorts(container));
  const hasServiceToTest = active.some((container) => container !== runner);
  if (runner !== undefined && !isChosen && hasServiceToTest) {
    const { service, command, entrypoint } = runner;
    const runsGoTest = /\bgo test\b/.test(wordsOf(runner).join(" "));
    const goTests = runsGoTest && suites.find(({ language }) => language === "go");
    const commandKeys = command.length > 0 ? { client: command } : { entrypoint: [], client: entrypoint };
    const { test, notes } = goTests ? goSuite(goTests, root) : { test: commandKeys, notes: [] };
    return { service, isRunner: true, test: { service: service.name, ...test }, notes };
  }

  const suite = suites.find((candidate) => containerFor(candidate, active) !== undefined) ?? suites[0];
  if (suite === undefined) return undefined;
  const container = containerFor(suite, active);
  const caveats = suite.isEndToEnd ? [] : [NOT_END_TO_END];
  if (container === undefined) {
    // Such a suite can have reached the services only through their published ports.
    if (!isChosen && !active.some(hasPorts)) return undefined;
    const notes = suite.language === "go" ? preparationOf(suite, root) : [ON_MACHINE];
    return {
      suite,
      isRunner: false,
      test: { client: suite.command(pathWithin(root, suite.folder) ?? "") },
      notes: [...notes, ...caveats],
    };
  }

  const { service } = container;
  const { test, notes } = suite.language === "go" ? goSuite(suite, root) : scriptedSuite(suite, container, root);
  return { service, suite, isRunner: false, test: { service: service.name, ...test }, notes: [...notes, ...caveats] };
}
