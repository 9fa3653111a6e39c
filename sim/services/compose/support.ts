/** Classifies each key of a Compose service: it is applied, ignored, ignored with a warning, or refused. */
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Service } from "./project.ts";
import { fieldsOf, isFalse, listOf, textOf } from "./values.ts";

/** A reason to refuse a service, or something that the user must know about it. */
export interface Finding {
  readonly service: Service;
  /** The Compose key that it concerns. */
  readonly key: string | undefined;
  /** `mistake` is an error in the project. `unsimulated` also refuses it, although Compose would run it. */
  readonly severity: "warning" | "mistake" | "unsimulated";
  /** The named volume that it is about. */
  readonly volume?: string;
  /** The rest of a sentence that starts with the service's name, such as "uses `gpus`". */
  readonly text: string;
  readonly hint?: string;
}

const words = (text: string): string[] => text.trim().split(/\s+/);

const APPLIED = words(`
  build command configs container_name depends_on deploy entrypoint env_file environment healthcheck hostname image links
  networks profiles restart scale secrets stop_signal user volumes volumes_from working_dir
  expose init ports stdin_open ulimits`);

/** They are about the host, the terminal, or limits and privileges, none of which a simulation has. */
const IGNORED = words(`
  annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count cpu_percent cpu_period cpu_quota
  cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset credential_spec develop device_cgroup_rules dns dns_opt dns_search
  domainname isolation label_file labels logging mac_address mem_limit mem_reservation mem_swappiness
  memswap_limit oom_kill_disable oom_score_adj pids_limit platform privileged pull_policy pull_refresh_after
  read_only runtime security_opt shm_size stop_grace_period storage_opt tty userns_mode uts`);

/** The service runs without them, and may behave differently. */
const WARNED: { readonly [key: string]: string } = {
  extra_hosts: "does not resolve its `extra_hosts`",
  external_links: "cannot reach its `external_links`",
  group_add: "runs without the groups of `group_add`",
  post_start: "runs without its `post_start` commands",
  pre_start: "runs without its `pre_start` commands",
  pre_stop: "runs without its `pre_stop` commands",
  sysctls: "runs without its `sysctls`",
};

const REFUSED: { readonly [key: string]: string } = {
  devices: "uses `devices` of the host",
  gpus: "uses `gpus`",
  models: "uses `models`",
  provider: "is run by a `provider`",
  use_api_socket: "uses the Docker socket (`use_api_socket`)",
};

/** These share something with the host or another container, unless they have one of these values. */
const PRIVATE_MODES: { readonly [key: string]: readonly string[] } = {
  network_mode: ["bridge", "default"],
  pid: [],
  ipc: ["private", "shareable", "host"],
};

const ALL_KEYS = [...APPLIED, ...IGNORED, "tmpfs", ...[WARNED, REFUSED, PRIVATE_MODES].flatMap(Object.keys)];

export const refusal = (service: Service, key: string | undefined, text: string, hint?: string): Finding => ({
  service,
  key,
  severity: "mistake",
  text,
  ...(hint !== undefined && { hint }),
});

export const warning = (service: Service, key: string, text: string): Finding => ({
  service,
  key,
  severity: "warning",
  text,
});

export const cannotSimulate = (service: Service, key: string, what: string): Finding => ({
  ...refusal(service, key, `${what}, which cannot be simulated`, "leave the service out with `compose.without`"),
  severity: "unsimulated",
});

function findingOf(service: Service, key: string, value: unknown): Finding[] {
  if (!ALL_KEYS.includes(key)) {
    return [refusal(service, key, `has \`${key}\`, which is not a key of Compose${didYouMean(key, ALL_KEYS)}`)];
  }
  // A key that is empty or false has no effect.
  if (listOf(value).length === 0 || value === "" || isFalse(value)) return [];

  if (Object.hasOwn(REFUSED, key)) return [cannotSimulate(service, key, REFUSED[key] as string)];
  if (Object.hasOwn(WARNED, key)) return [warning(service, key, WARNED[key] as string)];
  if (key === "pid" && value === "host") {
    return [warning(service, key, "sees only its own processes, despite `pid: host`")];
  }
  if (Object.hasOwn(PRIVATE_MODES, key) && !PRIVATE_MODES[key]?.includes(String(value))) {
    return [cannotSimulate(service, key, `has \`${key}: ${textOf(value)}\``)];
  }

  const addresses =
    key === "networks" ? Object.values(fieldsOf(value)).map((network) => fieldsOf(network)["ipv4_address"]) : [];
  return addresses.flatMap((address) =>
    address === undefined ? [] : warning(service, key, `is reached only by name, and not at ${textOf(address)}`),
  );
}

export const findingsOfKeys = (service: Service): Finding[] =>
  Object.entries(service.fields).flatMap(([key, value]) =>
    key.startsWith("x-") ? [] : findingOf(service, key, value),
  );
