/** The `test` that runs a project's own suite, if possible in one of its services. */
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

const RUNNER = /\b(pytest|rspec|phpunit|jest|vitest|mocha|go test|node --test|(npm|pnpm|yarn)( run)? (test|e2e))\b/;
const RUNNER_NAME = /^((e2e|integration|acceptance)[-_])?tests?$|^(e2e|sut)$/;
const LANGUAGE_IMAGE = /^(python|node|ruby|php|nginx|golang)$/;
const ON_MACHINE =
  "No service is built from the suite's files, so it runs with this machine's programs. Install its packages first.";
const NOT_END_TO_END =
  "The project has no end-to-end suite by name. Check that `client` runs tests that use the services.";

/** Undefined unless `path` is in `folder`. */
function below(folder: string, path: string): string | undefined {
  const found = relative(folder, path).replaceAll(sep, "/");
  return /^\.\.(\/|$)/.test(found) ? undefined : found;
}

/** Where the container has a folder of the project. */
function targetOf(folder: string, { mounts }: Container): string | undefined {
  const mount = mounts.findLast(({ source }) => below(source, folder) !== undefined);
  return mount && posix.join(mount.target, below(mount.source, folder) as string);
}

const hasPorts = ({ service }: Container): boolean => listOf(service.fields["ports"]).length > 0;

/** One that has the suite's files comes first, then one whose build context has them, and a server before a worker. */
function containerFor({ folder, language }: Suite, all: readonly Container[]): Container | undefined {
  const rankOf = (one: Container): number => {
    if (language !== "go" && LANGUAGE_IMAGE.test(imageName(one)) && imageName(one) !== language) return 0;
    const isInContext = one.context !== undefined && below(one.context, folder) !== undefined;
    const rank = targetOf(folder, one) !== undefined ? 4 : isInContext ? 2 : 0;
    return rank && rank + Number(hasPorts(one));
  };
  return all.filter((one) => rankOf(one) > 0).toSorted((a, b) => rankOf(b) - rankOf(a))[0];
}

export const preparationOf = ({ language, folder, tags }: Suite, root: string): string[] =>
  language === "go" ? [`Compile the suite first: \`${compileCommand(pathsFrom(root).written(folder), tags)}\`.`] : [];

/** It gets its whole module, because tests read files such as ../../migrations. */
function goSuite(suite: Suite, root: string): Pick<OwnSuite, "test" | "notes"> {
  const module = moduleOf(suite.folder, root) ?? suite.folder;
  const mounts = [{ from: pathsFrom(root).written(module), to: "/suite" }];
  const workdir = posix.join("/suite", below(module, suite.folder) ?? "");
  return { test: { entrypoint: [], mounts, workdir, client: [`./${GO_PROGRAM}`] }, notes: preparationOf(suite, root) };
}

/** A Dockerfile or its .dockerignore often leaves the tests out. Their top folder also has what they import. */
function testFolders(folder: string, container: Container): string[] {
  const { context, image, mounts } = container;
  const isBound = targetOf(folder, { ...container, mounts: mounts.slice(image.mounts.length) }) !== undefined;
  const path = context === undefined || isBound ? undefined : below(context, folder);
  if (context === undefined || path === undefined) return [];
  if (targetOf(folder, container) !== undefined && !isFile(join(context, ".dockerignore"))) return [];
  const isTests = (name: string): boolean => TEST_FOLDER.test(name);
  // A mount of a package's own folder would hide its node_modules.
  if (isFile(join(folder, "package.json")))
    return namesIn(folder).flatMap((name) => (isTests(name) ? join(folder, name) : []));
  const names = path.split("/");
  return [join(context, ...names.slice(0, names.findIndex(isTests) + 1 || undefined))];
}

function scriptedSuite(suite: Suite, container: Container, root: string): Pick<OwnSuite, "test" | "notes"> {
  const { workdir, context = root, entrypoint, command, service } = container;
  const placeOf = (path: string) => targetOf(path, container) ?? posix.join(workdir, below(context, path) ?? "");
  const folders = (suite.folders ?? [suite.folder]).flatMap((folder) => testFolders(folder, container));
  const mounts = [...new Set(folders)].map((path) => ({
    from: pathsFrom(root).written(path),
    to: placeOf(path),
  }));
  // An entry script runs its arguments. Any other entry point is the server itself.
  const isWrapper = command.length > 0 && /entry|\.sh\b|tini|dumb-init/.test(entrypoint.join(" "));
  const test = {
    ...(entrypoint.length > 0 && !isWrapper && { entrypoint: [] }),
    ...(mounts.length > 0 && { mounts }),
    client: suite.command(below(workdir, placeOf(suite.folder)) ?? placeOf(suite.folder)),
  };
  return { test, notes: [`The suite runs in the image of ${service.name}, which must have the test runner.`] };
}

/** `inactive` has the services whose profiles are not active. */
export function ownSuite(
  suites: readonly Suite[],
  active: readonly Container[],
  inactive: readonly Container[],
  root: string,
  isChosen = false,
): OwnSuite | undefined {
  const wordsOf = ({ entrypoint, command }: Container): string[] => [...entrypoint, ...command];
  const runsTests = (one: Container): boolean =>
    RUNNER.test(wordsOf(one).join(" ")) ||
    (RUNNER_NAME.test(one.service.name) && /test|e2e/.test(wordsOf(one).join(" ")));
  const runner = [...active, ...inactive].find((one) => runsTests(one) && !hasPorts(one));
  if (runner !== undefined && !isChosen && active.some((one) => one !== runner)) {
    const { service, command, entrypoint } = runner;
    const ofGo = /\bgo test\b/.test(wordsOf(runner).join(" ")) && suites.find(({ language }) => language === "go");
    const words = command.length > 0 ? { client: command } : { entrypoint: [], client: entrypoint };
    const { test, notes } = ofGo ? goSuite(ofGo, root) : { test: words, notes: [] };
    return { service, isRunner: true, test: { service: service.name, ...test }, notes };
  }
  const suite = suites.find((one) => containerFor(one, active) !== undefined) ?? suites[0];
  if (suite === undefined) return undefined;
  const container = containerFor(suite, active);
  const doubts = suite.isEndToEnd ? [] : [NOT_END_TO_END];
  if (container === undefined) {
    // Such a suite can have reached the services only through their published ports.
    if (!isChosen && !active.some(hasPorts)) return undefined;
    const notes = suite.language === "go" ? preparationOf(suite, root) : [ON_MACHINE];
    return {
      suite,
      isRunner: false,
      test: { client: suite.command(below(root, suite.folder) ?? "") },
      notes: [...notes, ...doubts],
    };
  }
  const { service } = container;
  const { test, notes } = suite.language === "go" ? goSuite(suite, root) : scriptedSuite(suite, container, root);
  return { service, suite, isRunner: false, test: { service: service.name, ...test }, notes: [...notes, ...doubts] };
}
