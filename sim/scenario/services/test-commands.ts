/**
 * Reads a `test` that is a map instead of a JavaScript module. It has either commands for its stages (`setup`,
 * `client` and `check`, or a `template`), or request templates under `operations`.
 *
 * `template` and `operations` are unrelated. `template` is the folder of an Antithesis test, whose *driver* commands
 * act as the clients. A *request template* is one request with placeholders, such as `GET http://{node}/kv/{key}`.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { programOf } from "../../runtime/program.ts";
import type { WorkloadConfig } from "../../world/config.ts";
import type { ScenarioFile, WorkloadFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import { loaderOf, TEST_MACHINE } from "./config.ts";
import type { ContainerFile } from "./container.ts";
import { isImagePath } from "./image-names.ts";
import { hasTemplates, readTemplates, REQUESTS_MODULE, type RequestsFile } from "./requests.ts";
import { surroundingsOf } from "./test-service.ts";
import type { Command, Container, Deployment, DeploymentLoader, ServiceConfig } from "./config.ts";

export interface TestFile extends ContainerFile, RequestsFile {
  readonly setup?: Command;
  readonly client?: Command;
  readonly check?: Command;
  readonly template?: string;
  readonly service?: string;
  readonly env?: { readonly [name: string]: string };
  readonly envFile?: readonly string[];
  /** Whether a client's next call may start before its last one has ended. By default, only with an open loop. */
  readonly overlap?: boolean;
}

export interface TestCommands extends Omit<TestFile, keyof RequestsFile> {
  readonly overlap: boolean;
  /** Set if the commands run in an image. */
  readonly container?: Container | undefined;
  /** The variables of `service`, which the test's own override. */
  readonly inherited?: Pick<ServiceConfig, "env" | "envFile">;
  /** Whether the scenario says when calls start: with a rate, bursts, arrivals, a think time or a script. */
  readonly isPaced: boolean;
  /** The operations that the commands may record. */
  readonly operations: readonly string[];
  readonly place?: ServiceConfig["place"];
}

/** Each running command has its own sandbox. Further calls wait. */
export const MAX_RUNNING_COMMANDS = 48;
const TEMPLATE_CLIENTS = 3;
const STAGES = ["setup", "client", "check"] as const;

/** Undefined for a test in JavaScript. */
export const commandsOf = (deployment: Deployment | undefined): TestCommands | undefined =>
  typeof deployment?.test === "object" ? deployment.test : undefined;

/** The real programs that a test starts: its commands, or those of its request templates. */
export const programsOfTest = (deployment: Deployment | undefined): TestCommands | undefined =>
  commandsOf(deployment) ?? deployment?.requests?.commands;

/** Whether the template is inside the test's container image, which is what an absolute path then means. */
export const isInImage = (template: string, container: Container | undefined): boolean =>
  container !== undefined && template.startsWith("/");

/** Reports keys that cannot be combined, and commands that are empty or missing. */
function checkTest(test: TestFile, reader: Reader): void {
  const refuse = (key: string, message: string, hint?: string): void => {
    reader.report(reader.spotOf(key, "test"), message, hint);
  };

  const hasOperations = reader.keyAt("test.operations") !== undefined;
  const misplaced = hasOperations ? [...STAGES, "template", "overlap"] : ["refused", "leader"];
  const problem = hasOperations ? "and `operations` cannot be used together" : "requires `operations`";
  for (const key of misplaced.filter((candidate) => reader.keyAt(`test.${candidate}`) !== undefined)) {
    refuse(`test.${key}`, `\`${key}\` ${problem}`);
  }

  for (const stage of STAGES) {
    if (test[stage] === undefined) continue;
    const text = [test[stage]].flat().join("");
    if (text.trim() === "") refuse(`test.${stage}`, `\`${stage}\` is empty`);
    if (text.includes("\0")) refuse(`test.${stage}`, `\`${stage}\` contains a zero byte`);
  }

  if (test.template !== undefined && test.client !== undefined) {
    refuse("test.client", "`client` and `template` cannot be used together", "the template's drivers are the clients");
  }
  if ([...STAGES, "template", "operations"].every((key) => reader.keyAt(`test.${key}`) === undefined)) {
    refuse("test", "the test has no command", "give `client`, `check` or `template`");
  }
}

/** Reports the test's paths that cannot be used. The last argument of `problemWith` allows a folder. */
function checkPaths(
  { template, envFile = [], container }: Pick<TestCommands, "template" | "envFile" | "container">,
  folder: string,
  loader: DeploymentLoader,
  reader: Reader,
): void {
  const report = (problem: string | undefined, ...keys: string[]): void => {
    if (problem) reader.report(reader.spotOf(...keys), problem);
  };

  if (isImagePath(container?.image ?? "")) {
    report(loader.problemWith(folder, container?.image ?? "", true), "test.image", "test");
  }
  for (const [at, { from }] of (container?.mounts ?? []).entries()) {
    report(loader.problemWith(folder, from, true), `test.mounts.${at}.from`, "test");
  }
  if (template !== undefined && !isInImage(template, container)) {
    report(loader.problemWithTemplate(folder, template), "test.template");
  }
  for (const [at, path] of envFile.entries()) {
    report(path && loader.problemWith(folder, path, false), `test.envFile.${at}`, "test.envFile");
  }
}

/**
 * The deployment's `test` and `requests`. A module's path is returned as it is, and a map as `TestCommands`. Request
 * templates go into `requests`, with `REQUESTS_MODULE` in place of a module.
 */
export function readTest(
  { test, workload, folder = "." }: ScenarioFile,
  services: readonly ServiceConfig[],
  place: ServiceConfig["place"],
  protocol: AnyProtocol | undefined,
  reader: Reader,
): Pick<Deployment, "test" | "requests"> {
  if (typeof test !== "object") return { test };
  const setsWorkload = (key: string): boolean => reader.keyAt(`workload.${key}`) !== undefined;
  checkTest(test, reader);
  if ((workload?.clients ?? 0) > MAX_RUNNING_COMMANDS) {
    reader.report(reader.spotOf("workload.clients"), `a test of commands has at most ${MAX_RUNNING_COMMANDS} clients`);
  }

  // The container and the variables for the commands: those of `test.service`, overridden by the test's own keys.
  const environment = surroundingsOf(test, services, reader);
  checkPaths({ ...test, ...environment }, folder, loaderOf(protocol) as DeploymentLoader, reader);

  const isOpenLoop = ["rate", "bursts", "arrivals"].some(setsWorkload);
  const isPaced = isOpenLoop || setsWorkload("think") || setsWorkload("script");
  const operations = programOf(protocol)?.invokes ?? [];
  const commands = { ...test, overlap: test.overlap ?? isOpenLoop, isPaced, operations, ...environment, place };
  if (!hasTemplates(test)) return { test: commands };

  const templates = readTemplates(test, reader);
  const commandTexts = Object.values(templates).flatMap(({ request }) =>
    request.type === "command" ? request.command : [],
  );
  const programs = commandTexts.length > 0 && { commands: { ...commands, client: commandTexts.join("\n") } };
  return { test: REQUESTS_MODULE, requests: { templates, ...programs } };
}

/** The defaults of `workload` that depend on the test: the number of clients, or the mix of operations. */
export function workloadFileOf({ test, workload }: ScenarioFile, reader: Reader): WorkloadFile {
  if (test === undefined) return { clients: 0 };
  if (typeof test === "object" && hasTemplates(test)) {
    // With a `cas` template, all operations get the same weight by default.
    if (test.operations?.["cas"] === undefined || workload?.operations !== undefined) return {};
    return { operations: Object.keys(test.operations).map((f) => ({ f, weight: 50 })) };
  }
  if (typeof test === "string" || reader.keyAt("workload.clients") !== undefined) return {};

  // There are at least as many clients as the script's highest client number.
  const clientNumberOf = (name = ""): number => Number(/^c(\d{1,2})$/.exec(name)?.[1] ?? 0);
  const scripted = (workload?.script ?? []).map((call) => clientNumberOf(call?.client));
  const defaultClients = test.template === undefined ? Number(test.client !== undefined) : TEMPLATE_CLIENTS;
  return { clients: scripted.reduce((most, client) => Math.max(most, client), defaultClients) };
}

/** Unless the scenario sets their pace, a call starts when its client's last one has ended. */
export function workloadOfTest(workload: WorkloadConfig, test: TestCommands | undefined): WorkloadConfig {
  if (test === undefined || test.isPaced) return workload;
  const { rate: _, ...rest } = workload;
  return { ...rest, think: { type: "constant", value: 0 } };
}

/**
 * Describes the test as a service, so that its commands run in the same way as a service's. `spec` lists the commands
 * of all stages, so that the files which they name are found.
 */
export function serviceOfTest({
  setup,
  client,
  check,
  env = {},
  envFile = [],
  container,
  place,
}: TestCommands): ServiceConfig {
  return {
    name: TEST_MACHINE,
    kind: "command",
    spec: [setup, client, check].flatMap((command) => command ?? []),
    instances: [],
    hosts: [],
    env,
    envFile,
    files: [],
    args: [],
    restart: false,
    isJob: false,
    after: [],
    isReliable: true,
    ...(container && { container }),
    ...(place && { place }),
  };
}
