/** Maps a Compose project to a scenario's services: their names, instances and order. */
import { TEST_MACHINE } from "../../../scenario/services/config.ts";
import { nameProblem } from "../../../scenario/values/node-name.ts";
import type { Container } from "./container.ts";
import type { Mapped, Paths } from "./mapped.ts";
import { programOf } from "./programs.ts";
import { serverOf } from "./servers.ts";
import { fieldsOf, isMap, listOf, textOf, type Fields } from "./values.ts";

export interface Services {
  readonly mapped: ReadonlyMap<string, Mapped>;
  /** About the services that are left out. */
  readonly notes: readonly string[];
}

/** Keys that are mapped, or that mean nothing without containers. */
const KNOWN_KEYS = new Set(
  `build command container_name depends_on deploy entrypoint env_file environment expose healthcheck hostname image init
  labels links logging networks platform ports profiles pull_policy restart scale stdin_open tty user volumes
  working_dir develop`.split(/\s+/),
);
const RESERVED = [TEST_MACHINE, "localhost", "operator", "emitter"];

export function servicesOf(containers: ReadonlyMap<string, Container>, paths: Paths): Services {
  const found = new Map<string, Mapped>();
  const notes: string[] = [];
  for (const [name, container] of containers) {
    const one =
      countOf(container.service) === 0
        ? "it has 0 replicas"
        : (serverOf(container, paths) ?? programOf(container, paths));
    if (typeof one === "string") notes.push(`${name} is left out: ${one}.`);
    else found.set(name, one);
  }
  const all = [...containers.values()].map(({ service }) => service);
  const hostNames = new Set([...found.keys()].map((name) => validName(name).toLowerCase()));
  const mapped = [...found].map(([name, one]): [string, Mapped] => {
    const { service } = containers.get(name) as Container;
    const isJob = "command" in one.keys && all.some((other) => waitsForExit(other, name));
    const after = dependenciesOf(service).filter((other) => found.has(other));
    const hosts = aliasesOf(name, service, all).filter((host) => !hostNames.has(host));
    for (const host of hosts) hostNames.add(host);
    const unknown = Object.keys(service).filter((key) => !KNOWN_KEYS.has(key) && !key.startsWith("x-"));
    const keys = {
      ...one.keys,
      ...(countOf(service) > 1 && { count: countOf(service) }),
      ...(isJob && { once: true }),
      ...(after.length > 0 && { after: after.map(validName) }),
      ...(hosts.length > 0 && { hosts }),
    };
    const unmapped = unknown.length > 0 ? [`Not mapped: ${unknown.join(", ")}.`] : [];
    return [validName(name), { keys, notes: [...one.notes, ...unmapped], endpoint: isJob ? undefined : one.endpoint }];
  });
  return { mapped: new Map(mapped), notes };
}

/** A service that is renamed keeps its name as a host name. */
function validName(name: string): string {
  const isValid = (one: string): boolean => nameProblem(one, []) === undefined && !RESERVED.includes(one.toLowerCase());
  const plain = name.replace(/[^A-Za-z\d]+/g, "-");
  return [name, plain, `${plain}-service`].find(isValid) ?? `service-${plain}`;
}

const countOf = ({ deploy, scale }: Fields): number => Number(fieldsOf(deploy)["replicas"] ?? scale ?? 1);

const linksOf = ({ links }: Fields): string[][] => listOf(links).map((link) => String(link).split(":"));

function dependenciesOf(service: Fields): string[] {
  const written = service["depends_on"];
  const names = isMap(written) ? Object.keys(written) : listOf(written).map(String);
  return [...new Set([...names, ...linksOf(service).map(([name = ""]) => name)])];
}

const waitsForExit = (service: Fields, name: string): boolean =>
  fieldsOf(fieldsOf(service["depends_on"])[name])["condition"] === "service_completed_successfully";

function aliasesOf(name: string, service: Fields, all: readonly Fields[]): string[] {
  const inNetworks = Object.values(fieldsOf(service["networks"])).flatMap((one) => listOf(fieldsOf(one)["aliases"]));
  const inLinks = all.flatMap(linksOf).flatMap(([target, alias]) => (target === name ? [alias] : []));
  const names = [name, service["container_name"], service["hostname"], ...inNetworks, ...inLinks];
  const hosts = names.flatMap((one) => textOf(one)?.toLowerCase() ?? []);
  return [...new Set(hosts)].filter((host) => host !== "" && !RESERVED.includes(host));
}
