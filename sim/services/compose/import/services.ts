/** Maps a Compose project to services that run installed programs. */
import { countOf, dependenciesOf, hostsOf, isJob, validName } from "../relations.ts";
import type { Container } from "./container.node.ts";
import type { Mapped, Paths } from "./mapped.node.ts";
import { programOf } from "./programs.node.ts";
import { serverOf } from "./servers.node.ts";

export interface Services {
  /** By their names in the Compose file. */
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

export function servicesOf(containers: readonly Container[], paths: Paths): Services {
  const found = new Map<Container, Mapped>();
  const notes: string[] = [];
  for (const container of containers) {
    const { service } = container;
    const mapping =
      countOf(service) === 0 ? "it has 0 replicas" : (serverOf(container, paths) ?? programOf(container, paths));
    if (typeof mapping === "string") notes.push(`${service.name} is left out: ${mapping}.`);
    else found.set(container, mapping);
  }

  const services = containers.map(({ service }) => service);
  const running = [...found.keys()].map(({ service }) => service);
  const aliases = hostsOf(running);
  const mapped = [...found].map(([{ service }, mapping]): [string, Mapped] => {
    const after = dependenciesOf(service).filter(({ name }) => running.some((other) => other.name === name));
    const hosts = aliases.get(service.name) ?? [];
    const unknown = Object.keys(service.fields).filter((key) => !KNOWN_KEYS.has(key) && !key.startsWith("x-"));
    const keys = {
      ...mapping.keys,
      ...(countOf(service) > 1 && { count: countOf(service) }),
      ...("command" in mapping.keys && isJob(service, services) && { once: true }),
      ...(after.length > 0 && { after: after.map(({ name }) => validName(name)) }),
      ...(hosts.length > 0 && { hosts }),
    };
    const unmapped = unknown.length > 0 ? [`Not mapped: ${unknown.join(", ")}.`] : [];
    return [service.name, { ...mapping, keys, notes: [...mapping.notes, ...unmapped] }];
  });
  return { mapped: new Map(mapped), notes };
}
