/**
 * Translates a Compose service's volumes, bind mounts, secrets and configs into a scenario's `volumes` and `mounts`.
 *
 * Unlike in Docker, a tmpfs keeps its files over a restart, an `external` volume has no existing data, and volume
 * drivers are ignored unless they bind a folder. The Docker socket and the host's system folders cannot be mounted.
 */
import type { Mount } from "../../scenario/services/config.ts";
import { builtin, displayPath } from "../../platform/machine.ts";
import { cacheFolder, ensureEntry, shortHash } from "../../guests/programs/cache.ts";
import { kindAt } from "./files.ts";
import type { Grant, Volume } from "./long-form.ts";
import { unique } from "./merge.ts";
import type { Project, Service } from "./project.ts";
import { cannotSimulate, refusal, warning, type Finding } from "./support.ts";
import { fieldsOf, listOf, textOf } from "./values.ts";

/** `volumes` are paths in the container. `findings` are the warnings and errors for the user. */
export interface Storage {
  /** With absolute paths. */
  readonly mounts: Mount[];
  readonly volumes: string[];
  readonly findings: Finding[];
}

/** Bind mounts of these paths are skipped: a simulated machine has its own time zone, shared memory and randomness. */
const PROVIDED = /^\/(etc\/(localtime|timezone)|dev\/(shm|u?random|null))$/;
/** `/` itself, or a path in one of these folders. */
const HOST_SYSTEM_PATH = /^\/((proc|sys|dev|run|var\/run|var\/lib\/docker)(\/.*)?)?$/;
const ENGINE_SOCKET = /\/(docker|podman|containerd)\.sock$/;

/**
 * A service's volumes, including those of `volumes_from`. An anonymous volume that is shared that way is named after
 * its target. `seen` has the services that led here, which stops a cycle.
 */
export function volumesOf(service: Service, project: Project, seen: readonly string[] = []): Volume[] {
  const inherited = listOf(service.fields["volumes_from"]).flatMap((entry) => {
    const [name = "", mode] = String(entry).split(":");
    const other = seen.includes(name) ? undefined : project.services.get(name);
    const volumes = other === undefined ? [] : volumesOf(other, project, [...seen, service.name]);
    return volumes.map((volume) => ({ ...volume, read_only: volume.read_only || mode === "ro" }));
  });

  const isShared = [...project.services.values()].some(({ fields }) =>
    listOf(fields["volumes_from"]).some((entry) => String(entry).split(":")[0] === service.name),
  );
  const declared = (listOf(service.fields["volumes"]) as Volume[]).map((volume) =>
    isShared && volume.type === "volume" ? { ...volume, source: volume.source ?? volume.target } : volume,
  );
  return unique([...inherited, ...declared], "volumes") as Volume[];
}

export function storageOf(service: Service, project: Project): Storage {
  const storage: Storage = { mounts: [], volumes: [], findings: [] };
  const temporary = listOf(service.fields["tmpfs"]).map((entry) => String(entry).split(":")[0] as string);
  for (const volume of volumesOf(service, project)) {
    if (volume.type === "bind") addBindMount(storage, volume, service);
    else if (volume.type === "volume") addVolume(storage, volume, service, project);
    else if (volume.type === "tmpfs") temporary.push(volume.target);
    else storage.findings.push(cannotSimulate(service, "volumes", `mounts a volume of the type \`${volume.type}\``));
  }

  const tmpfsPaths = temporary.filter((path) => path !== "/dev/shm");
  if (tmpfsPaths.length > 0) {
    storage.findings.push(
      warning(service, "tmpfs", `keeps its files in ${tmpfsPaths.join(", ")} when it restarts, unlike a tmpfs`),
    );
  }

  for (const key of ["secrets", "configs"]) {
    for (const grant of listOf(service.fields[key]) as Grant[]) addGrant(storage, grant, key, service, project);
  }
  return storage;
}

function addBindMount(storage: Storage, { source = "", target, read_only, creates }: Volume, service: Service): void {
  // On Windows, `/proc` has been resolved to `C:\proc`.
  const onLinux = source.replace(/^[a-z]:/i, "").replaceAll("\\", "/");
  if (PROVIDED.test(onLinux)) return;

  const kind = kindAt(source);
  const refuse = (what: string): void => {
    storage.findings.push(cannotSimulate(service, "volumes", what));
  };
  if (ENGINE_SOCKET.test(onLinux)) return refuse(`mounts the Docker socket ${onLinux}`);
  if (HOST_SYSTEM_PATH.test(onLinux) || kind === "other") return refuse(`mounts ${onLinux} of the host`);

  // Where Docker would create a missing source as a folder (`creates`), a volume takes its place.
  if (kind !== undefined) storage.mounts.push({ from: source, to: target, readOnly: read_only });
  else if (creates) storage.volumes.push(target);
  else storage.findings.push(refusal(service, "volumes", `mounts ${displayPath(source)}, which does not exist`));
}

/** A volume starts with the image's files, even if it is `external`. Its `driver_opts` can make it a bind mount. */
function addVolume(storage: Storage, volume: Volume, service: Service, { definitions, folder }: Project): void {
  // An anonymous volume needs no definition. Its source is unset, or is its target path if `volumesOf` named it.
  const { source = "/", target } = volume;
  const definedVolumes = fieldsOf(definitions["volumes"]);
  const { o: options, device } = fieldsOf(fieldsOf(definedVolumes[source])["driver_opts"]);
  if (!source.startsWith("/") && !Object.hasOwn(definedVolumes, source)) {
    const hint = "add it to the top-level `volumes`, or start a path with ./";
    storage.findings.push(refusal(service, "volumes", `uses the volume \`${source}\`, which is not defined`, hint));
  } else if (textOf(options)?.split(",").includes("bind") === true) {
    addBindMount(storage, { ...volume, source: builtin("path").resolve(folder, String(device)) }, service);
  } else storage.volumes.push(target);
}

/** Mounts a secret or config read-only. `key` is `secrets` or `configs`. */
function addGrant(storage: Storage, { source, target }: Grant, key: string, service: Service, project: Project): void {
  const { file, content, environment } = fieldsOf(fieldsOf(project.definitions[key])[source]);
  const fromVariable = environment === undefined ? undefined : service.variables[String(environment)];
  const text = textOf(content) ?? fromVariable;
  const from = text === undefined ? textOf(file) : fileWith(text);

  const what = `needs the ${key.slice(0, -1)} \`${source}\``;
  if (from === undefined) {
    storage.findings.push(refusal(service, key, `${what}, which has no \`file\`, \`content\` or variable that is set`));
  } else if (kindAt(from) === undefined) {
    storage.findings.push(refusal(service, key, `${what}, but there is no file ${displayPath(from)}`));
  } else storage.mounts.push({ from, to: target, readOnly: true });
}

/** The path of a file with `text` in the user's private cache. Its timestamp is fixed, because programs can read it. */
export function fileWith(text: string): string {
  const { writeFileSync, chmodSync, utimesSync } = builtin("fs");
  const folder = `${cacheFolder()}/compose-${shortHash(text)}`;
  ensureEntry(folder, (draft) => {
    writeFileSync(`${draft}/content`, text);
    chmodSync(`${draft}/content`, 0o644);
    utimesSync(`${draft}/content`, 0, 0);
  });
  return `${folder}/content`;
}
