/** A scenario's `compose`: the project's services as the scenario's own, and what cannot be simulated. */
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
import { isMap, mapValues, type Fields } from "./values.ts";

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

/** Translates a Compose project, with paths relative to `folder`. Throws an InputError if it cannot be read. */
export function translate(request: ComposeRequest, folder: string): Translation {
  const { files, profiles, env, without = [], unshared = [], counts = {}, replaced = [] } = request;
  const project = readProject({ paths: files.map((path) => hostPath(folder, path)), profiles, variables: env });
  const relative: Relative = (path) =>
    `./${builtin("path").relative(folder, path).replaceAll(builtin("path").sep, "/")}`.replace(
      /^\.\/(?=\.\.(\/|$))/,
      "",
    );
  const running = [...project.services.values()]
    .map((service) => ({ service, count: counts[validName(service.name)] ?? countOf(service) }))
    .filter(({ service, count }) => count !== 0 && !without.includes(service.name));
  const all = running.map(({ service }) => service);
  const hosts = hostsOf(all);
  const services = new Map<Service, Fields>();
  const findings: Finding[] = [];
  const hasImage = (service: Service): boolean => !replaced.includes(validName(service.name));
  for (const { service, count } of running) {
    const own = hasImage(service) ? containerOf(service, project, relative) : { keys: {}, findings: [] };
    const order = orderOf(service, all, project, without);
    const common = { count, hosts: hosts.get(service.name), once: isJob(service, all) || undefined };
    services.set(service, withoutEmpty({ ...own.keys, ...order.keys, ...common, ports: portsOf(service.fields) }));
    findings.push(...own.findings, ...order.findings);
  }
  const ofTest = [...project.services.values(), ...project.inactive.values()].find(({ name }) =>
    [name, validName(name)].includes(request.testService ?? ""),
  );
  if (ofTest !== undefined && !services.has(ofTest)) {
    const own = containerOf(ofTest, project, relative);
    services.set(ofTest, withoutEmpty({ ...own.keys, hosts: [ofTest.name], testOnly: true }));
    findings.push(...own.findings, ...orderOf(ofTest, all, project, without).findings);
  }
  const users = running.filter(({ service }) => hasImage(service));
  const sharing = users.map(({ service, count }) => ({ service, count, isJob: isJob(service, all) }));
  return { project, services, findings: [...findings, ...findingsOfSharing(sharing, project, unshared)] };
}

function orderOf(service: Service, all: readonly Service[], project: Project, without: readonly string[]): Translated {
  const after = new Map<string, string>();
  const findings: Finding[] = [];
  for (const { name, condition, isRequired } of dependenciesOf(service)) {
    const refuse = (reason: string, hint?: string): void =>
      void findings.push(refusal(service, "depends_on", `depends on \`${name}\`, ${reason}`, hint));
    if (!Object.hasOwn(CONDITIONS, condition))
      refuse(`with the unknown condition \`${condition}\`${didYouMean(condition, Object.keys(CONDITIONS))}`);
    else if (all.some((one) => one.name === name)) after.set(validName(name), CONDITIONS[condition] as string);
    else if (!isRequired || without.includes(name) || project.services.has(name)) continue;
    else if (project.inactive.has(name)) refuse("whose profile is not active", "add it to `compose.profiles`");
    else refuse(`which is not a service${didYouMean(name, [...project.services.keys()])}`);
  }
  return { keys: { after: Object.fromEntries(after) }, findings };
}

/** Removes empty values, because a scenario allows no empty list or map. */
function withoutEmpty(fields: Fields): Fields {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || value === null || (typeof value === "object" && Object.keys(value).length === 0);
  const cleaned = mapValues(fields, (value) => (isMap(value) ? withoutEmpty(value) : value));
  return Object.fromEntries(Object.entries(cleaned).filter(([, value]) => !isEmpty(value)));
}

export const sentenceOf = ({ service, text }: Finding): string => `${service.name} ${text}`;

/** The project's services, problems and warnings for the loader. Throws an InputError if it cannot be read. */
export function composed(request: ComposeRequest, folder: string): Composed {
  const { project, services, findings } = translate(request, folder);
  const refusals = findings
    .filter(({ severity }) => severity !== "warning")
    .map((one): Diagnostic => problemAt(one.service.placeOf(one.key), sentenceOf(one), one.hint));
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
