/**
 * `splitbrain new services --from compose.yaml`: generates a scenario and a first test for an existing project.
 * A `Plan` has the scenario's keys, either for images or for installed programs. The first test calls each service's
 * port, and the scenario uses it unless the plan has found the project's test suite.
 *
 * With `hasImages`, the services run in their images. Otherwise they are mapped to programs that are installed here.
 */
import { basename, dirname, resolve } from "node:path";
import { Document, isMap, isScalar, visit } from "yaml";
import { kindAt } from "../files.ts";
import { filesIn, readProject, USUAL_FILES } from "../project.ts";
import { isJob, validName } from "../relations.ts";
import { listOf } from "../../../explain/value.ts";
import { UsageError } from "../../../input/usage-error.ts";
import { paragraph, wrap } from "../../../text/layout.ts";
import { programName, shellQuoted } from "../../../platform/program.ts";
import { endpointOf, type Endpoint } from "./endpoints.ts";
import { firstTest } from "./first-test.node.ts";
import { imagesPlan } from "./images.ts";
import { installedPlan } from "./installed.node.ts";
import { pathsFrom, type Mapped, type Plan } from "./mapped.node.ts";
import { mayListenOn } from "./mentions.node.ts";
import { preparationOf } from "./own-suite.node.ts";
import { firstProfiles } from "./profiles.ts";
import { commandFrom, notesOnSuites, suitesIn } from "./suites.node.ts";

export interface Imported {
  /** The files to write. The scenario is the last. */
  readonly files: readonly { readonly name: string; readonly text: string; readonly isSecret?: boolean }[];
  /** What could not be mapped, and what remains to be done. */
  readonly notes: readonly string[];
  /** The notes that name something without which the scenario cannot run. */
  readonly missing: readonly string[];
  /** The command-line flags that the first run needs. */
  readonly flags: readonly string[];
}

const COMMENT_COLUMNS = 110;

/**
 * The Compose files to read. With `hasImages`, the default file comes with its override file, as in `docker compose`.
 */
function filesOf(path: string, hasImages: boolean): string[] {
  const absolute = resolve(path);
  const kind = kindAt(path);
  if (kind === undefined) throw new UsageError(`there is no file ${path}`, "--from takes a file such as compose.yaml.");
  const defaultFiles = hasImages && USUAL_FILES.includes(basename(path)) ? filesIn(dirname(absolute)) : [];
  return defaultFiles[0] === absolute ? defaultFiles : [absolute];
}

/** Generates the files `name`.yaml and `name`.sim.ts for the folder `out`. `choice` is the value of `--test`. */
export function importCompose(path: string, name: string, out: string, hasImages = false, choice?: string): Imported {
  const paths = filesOf(path, hasImages);
  // If every service has a Compose profile, none would start by default, so a profile is chosen.
  const profiles = firstProfiles(readProject({ paths }));
  const project = readProject({ paths, profiles });
  const envFileOf = (service: string): string => `${name}.${service}.env`;
  const plan = hasImages
    ? imagesPlan(project, profiles !== undefined, choice)
    : installedPlan(project, path, (service) => resolve(out, envFileOf(service)));
  const { endpoints, unused } = endpointsOf(plan);

  // `written` formats a path as a scenario file has it.
  const firstTestPath = pathsFrom(plan.root).written(resolve(out, `${name}.sim.ts`));
  const firstTestNotes = notesOnOwnTests(plan.root, choice);
  if (endpoints.size === 0) {
    firstTestNotes.unshift(`${name}.sim.ts has no port to call, so it checks nothing until you add to it.`);
  }

  const notes = [
    ...(profiles ?? []).map((profile) => `Every service has a profile, so the scenario uses \`${profile}\`.`),
    ...plan.notes,
    ...(plan.test ? [`To check only that each service responds, write \`test: ${firstTestPath}\`.`] : firstTestNotes),
    ...unused.map(
      (address) => `${name}.sim.ts does not call ${address}, because that service's files do not mention the port.`,
    ),
  ];

  const folder = pathsFrom(resolve(out)).written(plan.root);
  const scenario = {
    version: 2,
    name: `The services of ${basename(project.files[0] ?? path)}`,
    ...(folder !== "." && { folder }),
    ...plan.keys,
    ...(plan.test
      ? { date: "today", test: plan.test }
      : { test: firstTestPath, duration: "20s", workload: { clients: 2, rate: "2/s" } }),
  };

  const serviceNotes = (pick: (mapped: Mapped) => readonly string[] | undefined): string[] =>
    [...plan.services].flatMap(([service, mapped]) => pick(mapped)?.map((note) => `${service}: ${note}`) ?? []);
  const missing = serviceNotes((mapped) => mapped.missing);
  const envFiles = [...plan.services].flatMap(([service, { envText }]) =>
    envText === undefined ? [] : { name: envFileOf(service), text: envText, isSecret: true },
  );
  return {
    files: [
      { name: `${name}.sim.ts`, text: firstTest(endpoints) },
      ...envFiles,
      { name: `${name}.yaml`, text: scenarioText(scenario, notes, plan.services) },
    ],
    notes: [...notes, ...serviceNotes((mapped) => mapped.notes), ...missing],
    missing,
    flags: plan.flags ?? [],
  };
}

function notesOnOwnTests(root: string, choice: string | undefined): string[] {
  const suites = suitesIn(root, choice);
  const suiteAdvice = suites.flatMap((suite) => {
    const command = JSON.stringify(commandFrom(root, suite));
    return [`To run the project's own tests, write \`test: { client: ${command} }\`.`, ...preparationOf(suite, root)];
  });
  return [...suiteAdvice, ...notesOnSuites(root, suites)];
}

/** The endpoints that the first test calls, by host name, and the addresses that probably have no listener. */
function endpointsOf({ called }: Plan): { endpoints: Map<string, Endpoint>; unused: string[] } {
  const services = called.map(({ service }) => service);
  const endpoints = new Map<string, Endpoint>();
  const unused: string[] = [];
  for (const container of called.filter(({ service }) => !isJob(service, services))) {
    const name = validName(container.service.name);
    const endpoint = endpointOf(container, called);
    if (endpoint === undefined) continue;
    if (endpoint.isChecked === true || mayListenOn(endpoint.port, container)) endpoints.set(name, endpoint);
    else unused.push(`${name}:${endpoint.port}`);
  }
  return { endpoints, unused };
}

/** The scenario as YAML. `notes` become the opening comment, and each service's notes precede its key. */
function scenarioText(scenario: object, notes: readonly string[], mapped: ReadonlyMap<string, Mapped>): string {
  const document = new Document(scenario, { aliasDuplicateObjects: false });
  const comment = (lines: readonly string[]): string | null =>
    lines.map((line) => ` ${wrap(line, COMMENT_COLUMNS, "   ")}`).join("\n") || null;
  document.commentBefore = comment(notes);

  const services = document.get("services");
  const serviceKeys = isMap(services) ? services.items.map((pair) => pair.key).filter(isScalar) : [];
  for (const key of serviceKeys) {
    const service = mapped.get(String(key.value));
    key.commentBefore = comment([...(service?.missing ?? []), ...(service?.notes ?? [])]);
  }

  visit(document, {
    Seq(_, list) {
      list.flow = true;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** The message after an import: the files written, the notes, and the commands to run next. */
export function importSteps(paths: readonly string[], { notes, missing, flags }: Imported, columns: number): string {
  const scenario = shellQuoted(paths.at(-1) as string);
  const list = (title: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [title, items.map((note) => `- ${wrap(note, columns - 2, "  ")}`).join("\n")];
  const others = notes.filter((note) => !missing.includes(note));
  return [
    paragraph(`Wrote ${listOf(paths)}.`, columns),
    ...list("The scenario has these notes as comments:", others),
    ...list("It cannot run until this machine has the following:", missing),
    "Run it without faults, and then with random ones:",
    `  ${[programName(), "run", scenario, ...flags].join(" ")}\n  ${programName()} hunt ${scenario}`,
  ].join("\n\n");
}
