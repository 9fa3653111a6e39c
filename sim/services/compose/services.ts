/**
 * Implements a scenario's `compose` key: translates a Compose project's services into scenario services. A `Finding`
 * reports what cannot be simulated, as a warning or as a reason to refuse the project.
 */
import { mapValues, filterEntries } from "../../data/records.ts";
import { didYouMean, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import type { Composed, ComposedService, ComposeRequest } from "../../scenario/services/composed.ts";
import { builtin } from "../../platform/machine.ts";
import { containerOf, type Relative, type Translated } from "./container.ts";
import { hostPath, problemAt } from "./files.ts";
import { portsOf } from "./ports.ts";
import { readProject, type Project, type Service } from "./project.ts";
import { countOf, dependenciesOf, hostsOf, isJob, validName } from "./relations.ts";
import { secretsOfService } from "./secrets.ts";
import { findingsOfSharing } from "./sharing.ts";
import { refusal, type Finding } from "./support.ts";
import { type Fields } from "./values.ts";
import { isRecord } from "../../data/is-record.ts";

const CONDITIONS: { readonly [word: string]: string } = {
  service_started: "started",
  service_healthy: "healthy",
  service_completed_successfully: "completed",
};

/** The Compose key for each scenario key whose name differs. */
const COMPOSE_KEYS: { readonly [key: string]: string } = {
  after: "depends_on",
  count: "deploy",
  env: "environment",
  mounts: "volumes",
  stdinOpen: "stdin_open",
  stopSignal: "stop_signal",
  workdir: "working_dir",
};

export interface Translation {
  readonly project: Project;
  /** The services that run, with their keys in a scenario. */
  readonly services: ReadonlyMap<Service, Fields>;
  readonly findings: readonly Finding[];
}

/**
 * Translates a Compose project, with paths relative to `folder`. Throws an InputError if it cannot be read. The
 * services in `without` do not run, and those in `replaced` run without their image's keys. `validName` turns a
 * Compose service's name into its name in the scenario.
 */
export function translate(request: ComposeRequest, folder: string): Translation {
  const { files, profiles, env, without = [], unshared = [], counts = {}, replaced = [] } = request;
  const project = readProject({ paths: files.map((path) => hostPath(folder, path)), profiles, variables: env });
  const relative: Relative = (path) => {
    const fromFolder = builtin("path").relative(folder, path).replaceAll(builtin("path").sep, "/");
    const leavesFolder = /^\.\.(\/|$)/.test(fromFolder);
    return leavesFolder ? fromFolder : `./${fromFolder}`;
  };

  const running = [...project.services.values()]
    .map((service) => ({ service, count: counts[validName(service.name)] ?? countOf(service) }))
    .filter(({ service, count }) => count !== 0 && !without.includes(service.name));
  const runningServices = running.map(({ service }) => service);
  const hosts = hostsOf(runningServices);

  const services = new Map<Service, Fields>();
  const findings: Finding[] = [];
  const hasImage = (service: Service): boolean => !replaced.includes(validName(service.name));
  for (const { service, count } of running) {
    const container = hasImage(service) ? containerOf(service, project, relative) : { keys: {}, findings: [] };
    const order = startOrderOf(service, runningServices, project, without);
    const common = { count, hosts: hosts.get(service.name), once: isJob(service, runningServices) || undefined };
    services.set(
      service,
      withoutEmpty({ ...container.keys, ...order.keys, ...common, ports: portsOf(service.fields) }),
    );
    findings.push(...container.findings, ...order.findings);
  }

  // The test may use the image of a service that does not run.
  const testService = [...project.services.values(), ...project.inactive.values()].find(({ name }) =>
    [name, validName(name)].includes(request.testService ?? ""),
  );
  if (testService !== undefined && !services.has(testService)) {
    const container = containerOf(testService, project, relative);
    services.set(testService, withoutEmpty({ ...container.keys, hosts: [testService.name], testOnly: true }));
    findings.push(...container.findings, ...startOrderOf(testService, runningServices, project, without).findings);
  }

  const withImages = running.filter(({ service }) => hasImage(service));
  const sharing = withImages.map(({ service, count }) => ({ service, count, isJob: isJob(service, runningServices) }));
  return { project, services, findings: [...findings, ...findingsOfSharing(sharing, project, unshared)] };
}

/** Translates `depends_on` to `after`. A dependency that is optional, excluded or scaled to 0 is dropped. */
function startOrderOf(
  service: Service,
  running: readonly Service[],
  project: Project,
  without: readonly string[],
): Translated {
  const after = new Map<string, string>();
  const findings: Finding[] = [];
  for (const { name, condition, isRequired } of dependenciesOf(service)) {
    const refuse = (reason: string, hint?: string): void => {
      findings.push(refusal(service, "depends_on", `depends on \`${name}\`, ${reason}`, hint));
    };
    // `project.services` has it, although it does not run, if it is scaled to 0.
    const mayBeAbsent = !isRequired || without.includes(name) || project.services.has(name);

    if (!Object.hasOwn(CONDITIONS, condition)) {
      refuse(`with the unknown condition \`${condition}\`${didYouMean(condition, Object.keys(CONDITIONS))}`);
    } else if (running.some((other) => other.name === name)) {
      after.set(validName(name), CONDITIONS[condition] as string);
    } else if (mayBeAbsent) continue;
    else if (project.inactive.has(name)) refuse("whose profile is not active", "add it to `compose.profiles`");
    else refuse(`which is not a service${didYouMean(name, [...project.services.keys()])}`);
  }
  return { keys: { after: Object.fromEntries(after) }, findings };
}

/** Removes empty values, because a scenario allows no empty list or map. */
function withoutEmpty(fields: Fields): Fields {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || value === null || (typeof value === "object" && Object.keys(value).length === 0);
  const cleaned = mapValues(fields, (value) => (isRecord(value) ? withoutEmpty(value) : value));
  return filterEntries(cleaned, (_, value) => !isEmpty(value));
}

export const sentenceOf = ({ service, text }: Finding): string => `${service.name} ${text}`;

/** The project's services, problems and warnings for the loader. Throws an InputError if it cannot be read. */
export function composed(request: ComposeRequest, folder: string): Composed {
  const { project, services, findings } = translate(request, folder);
  const refusals = findings
    .filter(({ severity }) => severity !== "warning")
    .map((finding): Diagnostic => problemAt(finding.service.placeOf(finding.key), sentenceOf(finding), finding.hint));
  const unset = `these variables are empty, because neither .env nor \`compose.env\` sets them: ${project.unset.join(", ")}`;

  return {
    services: [...services].map(([service, keys]): ComposedService => ({
      name: validName(service.name),
      keys,
      placeOf: (key) => service.placeOf(COMPOSE_KEYS[key ?? ""] ?? key),
    })),
    names: [...project.services.keys(), ...project.inactive.keys()],
    inactive: [...project.inactive.keys()],
    problems: [...project.problems, ...refusals],
    secrets: [...services.keys()].flatMap((service) => secretsOfService(service, project)),
    warnings: [
      ...findings.filter(({ severity }) => severity === "warning").map(sentenceOf),
      ...(project.unset.length > 0 ? [unset] : []),
    ],
  };
}
