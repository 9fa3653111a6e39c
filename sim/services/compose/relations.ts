/** How the services of a Compose project refer to each other: names, replicas and the order of starting. */
import { RESERVED_NAMES } from "../../scenario/services/config.ts";
import { nameProblem } from "../../scenario/values/node-name.ts";
import type { Service } from "./project.ts";
import { fieldsOf, isFalse, listOf, textOf } from "./values.ts";

export interface Dependency {
  readonly name: string;
  /** Compose's word, such as `service_healthy`. */
  readonly condition: string;
  readonly isRequired: boolean;
}

/** The service's name in a scenario. One that is renamed keeps its own as a host name. */
export function validName(name: string): string {
  const isValid = (candidate: string): boolean =>
    nameProblem(candidate, []) === undefined && !RESERVED_NAMES.includes(candidate.toLowerCase());
  const plain = name.replace(/[^A-Za-z\d]+/g, "-");
  return [name, plain, `${plain}-service`].find(isValid) ?? `service-${plain}`;
}

export const countOf = ({ fields }: Service): number =>
  Number(fieldsOf(fields["deploy"])["replicas"] ?? fields["scale"] ?? 1);

const linksOf = ({ fields }: Service): string[][] => listOf(fields["links"]).map((link) => String(link).split(":"));

export function dependenciesOf(service: Service): Dependency[] {
  const written = fieldsOf(service.fields["depends_on"]);
  const names = new Set([...Object.keys(written), ...linksOf(service).map(([name = ""]) => name)]);
  return [...names].map((name) => {
    const { condition, required } = fieldsOf(written[name]);
    return { name, condition: textOf(condition) ?? "service_started", isRequired: !isFalse(required) };
  });
}

/** Whether another service waits for it to exit. */
export const isJob = ({ name }: Service, services: readonly Service[]): boolean =>
  services
    .flatMap(dependenciesOf)
    .some((dependency) => dependency.name === name && dependency.condition === "service_completed_successfully");

function aliasesOf({ name, fields }: Service, services: readonly Service[]): string[] {
  const inNetworks = Object.values(fieldsOf(fields["networks"])).flatMap((network) =>
    listOf(fieldsOf(network)["aliases"]),
  );
  const inLinks = services.flatMap(linksOf).flatMap(([target, alias]) => (target === name ? [alias] : []));
  const names = [name, fields["container_name"], fields["hostname"], ...inNetworks, ...inLinks];
  const hosts = names.flatMap((alias) => textOf(alias)?.toLowerCase() ?? []);
  return [...new Set(hosts)].filter((host) => host !== "" && !RESERVED_NAMES.includes(host));
}

/** The further host names of each service. One that several services have goes to the first. */
export function hostsOf(services: readonly Service[]): Map<string, string[]> {
  const taken = new Set(services.map(({ name }) => validName(name).toLowerCase()));
  return new Map(
    services.map((service) => {
      const hosts = aliasesOf(service, services).filter((host) => !taken.has(host));
      for (const host of hosts) taken.add(host);
      return [service.name, hosts];
    }),
  );
}
