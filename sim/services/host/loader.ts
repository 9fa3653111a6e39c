/**
 * Gives the scenario reader and the runs access to the files that a scenario's services name. It checks paths, reads
 * Compose projects, bundles programs and opens services. Its caches last as long as the scenario's protocol.
 *
 * A `run` service is JavaScript that is bundled for the simulated Node.js, and its `spec` is the entry file. A
 * `command` service is a real program. A release is an entry file that a `deploy` fault installs. A workspace reads
 * the files of one folder.
 */
import type { CodeFacts, Deployment, DeploymentLoader, ServiceConfig } from "../../scenario/services/config.ts";
import type { TestInterface } from "../../scenario/services/config.ts";
import type { Composed, ComposeRequest } from "../../scenario/services/composed.ts";
import { programsOfTest, serviceOfTest } from "../../scenario/services/test-commands.ts";
import { builtin } from "../../platform/machine.ts";
import { composed } from "../compose/services.ts";
import type { JobResult } from "../../guests/programs/job-cache.ts";
import { factsOf } from "./code-facts.ts";
import { problemWithTemplate } from "./commands/template.ts";
import { declaredIn, runsCommands } from "./declared.ts";
import type { OpenService, ServiceKind } from "../../guests/contract/kind.ts";
import { kinds } from "./kinds.ts";
import { testInterfaceOf } from "./test-interface.ts";
import { Workspace, type Cache } from "./workspace.ts";
import { stockInstances } from "../cause/data/stock-servers.ts";

export class Loader implements DeploymentLoader {
  /** As YYYY-MM-DD, by the real clock. */
  readonly tomorrow = new Date(new Date().getTime() + 86_400_000).toISOString().slice(0, 10);
  /** The scenario's folder. */
  readonly base: string;
  readonly cache: Cache;
  /**
   * The results of setup jobs, by the key that `jobs.ts` computes. Undefined means that those jobs cannot be cached.
   */
  readonly jobResults = new Map<string, JobResult | undefined>();
  readonly #workspaces = new Map<string, Workspace>();
  readonly #composed = new Map<string, Composed>();
  readonly #opened = new Map<string, OpenService>();

  constructor(
    base: string,
    cache: Cache = { bundles: new Map(), envFiles: new Map(), files: new Set(), images: new Map() },
  ) {
    this.base = base;
    this.cache = cache;
  }

  workspace(folder: string): Workspace {
    if (!this.#workspaces.has(folder)) {
      this.#workspaces.set(folder, new Workspace(builtin("path").resolve(this.base, folder), this.cache));
    }
    return this.#workspaces.get(folder) as Workspace;
  }

  problemWith(folder: string, path: string, mayBeFolder: boolean): string | undefined {
    return this.workspace(folder).problemWith(path, mayBeFolder);
  }

  problemWithTemplate(folder: string, path: string): string | undefined {
    return problemWithTemplate(this.workspace(folder).resolve(path), path);
  }

  interfaceOf(folder: string, test: string, wantsCluster: boolean): TestInterface | undefined {
    const workspace = this.workspace(folder);
    if (workspace.problemWith(test, false) !== undefined) return undefined;
    return testInterfaceOf(workspace.testProgram(test), wantsCluster);
  }

  compose(folder: string, request: ComposeRequest): Composed {
    const key = JSON.stringify([folder, request]);
    if (!this.#composed.has(key)) this.#composed.set(key, composed(request, this.workspace(folder).folder));
    return this.#composed.get(key) as Composed;
  }

  /** The values that may be secret: those in env files, and the Compose project's secrets. */
  secretsOf({ folder, services, test }: Deployment): readonly string[] {
    const workspace = this.workspace(folder);
    // A test that is an object is made of commands, and has env files as a service does.
    const envFileUsers = typeof test === "object" ? [...services, test, test.inherited] : services;
    // Each file is read separately, because a later one may override a value that another service uses.
    const files = envFileUsers.flatMap((user) => user?.envFile ?? []).map((path) => workspace.readEnv([path]));
    const composeSecrets = [...this.#composed.values()].flatMap(({ secrets }) => secrets);
    return [...files.flatMap((variables) => Object.values(variables)), ...composeSecrets];
  }

  /** Prepares a service for starting, once for each configuration. Its position in the file is not part of the key. */
  open(service: ServiceConfig, workspace: Workspace): OpenService {
    const key = JSON.stringify([workspace.folder, { ...service, place: undefined }]);
    if (!this.#opened.has(key)) this.#opened.set(key, (kinds[service.kind] as ServiceKind).open(service, workspace));
    return this.#opened.get(key) as OpenService;
  }

  /** The lines of `file`, if it is a source of a `run` service, a release or the test. */
  sourceOf({ folder, services, test, releases }: Deployment, file: string): readonly string[] | undefined {
    const workspace = this.workspace(folder);
    const entries = [...services.filter(({ kind }) => kind === "run").map(({ spec }) => spec as string), ...releases];
    const programs = entries.map((entry) => workspace.program(entry));
    if (typeof test === "string") programs.push(workspace.testProgram(test));

    const found = programs
      .flatMap(({ sources }) => sources.own)
      .find(({ name, text }) => text !== "" && builtin("querystring").unescape(name) === file);
    return found?.text.replace(/^\uFEFF/, "").split(/\r\n?|\n/);
  }

  /**
   * Opens every service, and returns the fault points and `sometimes` assertions in their source code. Those of `run`
   * services and releases come from their bundles. Those of real programs come from a search of the project's files.
   */
  load(deployment: Deployment): CodeFacts {
    const { folder, services, test, releases } = deployment;
    const workspace = this.workspace(folder);
    for (const service of services) this.open(service, workspace);
    const commands = programsOfTest(deployment);
    if (commands !== undefined) this.open(serviceOfTest(commands), workspace);

    const inProjectFiles = runsCommands(deployment) ? declaredIn(workspace) : undefined;
    const programs = services.filter(({ kind }) => kind === "run").map(({ spec }) => spec as string);
    const inBundles = [...programs, ...releases].map((entry) => factsOf(workspace.program(entry)));
    const testMarks = typeof test === "string" ? factsOf(workspace.testProgram(test)).sometimes : [];
    const faultPointsOf = ({ kind, spec, instances }: ServiceConfig): readonly string[] => {
      if (kind === "run") return factsOf(workspace.program(spec as string)).faultPoints;
      // A stock server has none of the project's code.
      const isUsersProgram = kind === "command" && !stockInstances(deployment).includes(instances[0]!);
      return isUsersProgram ? (inProjectFiles?.faultPoints ?? []) : [];
    };

    return {
      faultPointsOf: Object.fromEntries(services.map((service) => [service.name, faultPointsOf(service)])),
      faultPoints: [...new Set([...inBundles, inProjectFiles].flatMap((marks) => marks?.faultPoints ?? []))],
      // A real program may have fault points that the search cannot find.
      hasHiddenFaultPoints:
        inProjectFiles?.usesChannel === true || services.some(({ container }) => container !== undefined),
      sometimes: [...new Set([...inBundles.flatMap(({ sometimes }) => sometimes), ...testMarks])],
      usesDisk: inBundles.some(({ usesDisk }) => usesDisk) || services.some(({ kind }) => kind === "command"),
    };
  }
}
