/**
 * Finds the volume that holds the servers' data, in their containers or in a Helm chart's or an operator's values.
 *
 * A system's `DataSigns` say how to find its data directory: `setting` matches the names of the settings that state it,
 * and `usual` lists an image's default directories.
 *
 * A volume's `owner` is "server" if it holds a server's data, and only such a volume is simulated. It is "other" for
 * nodes such as separate controllers. A volatile (not persistent) volume of theirs is reported as `doubtful`.
 */
import type { FileEntry } from "../../../protocol.ts";
import type { FilePlace } from "../../../configuration/findings.ts";
import type { Manifest } from "../../../scenario/presets/manifests.ts";
import type { DataVolume } from "../../../world/config.ts";
import type { LocatedContainer } from "../containers.ts";
import { DATA_SIGNS, type DataSigns, type Owner } from "./systems.ts";

interface FoundVolume {
  readonly volume: DataVolume;
  readonly place: FilePlace;
  readonly owner: Owner;
}

export interface Storage {
  /** The least durable among the servers. Absent if the files do not show it. */
  readonly found?: FoundVolume | undefined;
  /** Whether other servers have another kind. */
  readonly isMixed: boolean;
  /** A volume that is not persistent, may hold data, and is not simulated. */
  readonly doubtful?: FilePlace | undefined;
}

const LEAST_DURABLE_FIRST: readonly DataVolume[] = ["tmpfs", "none", "memory", "emptyDir", "persistent"];
/** Folders that hold no database, unless a setting says so. */
const SCRATCH = /^\/(tmp|run|dev|etc|var\/(run|tmp|log))(\/|$)/;

/** The absolute paths in a list that is separated by commas. */
const pathsIn = (text: string): string[] =>
  text.split(",").flatMap((item) => /^\s*["']?(\/[^\s"']*)/.exec(item)?.[1] ?? []);

const isInside = (path: string, folder: string): boolean => `${path}/`.startsWith(folder.replace(/\/*$/, "/"));

/**
 * The data directories in a container's environment and flags, such as `--dir /data`, `--dbpath=/data`, or Kafka's
 * `--override log.dirs=/data`.
 */
function directoriesSetBy({ environment, command }: LocatedContainer, { setting }: DataSigns): string[] {
  const flags = Array.from(command.matchAll(/(?:--override |--)([\w.-]+)[= ]+(\S+)/g), ([, name, text]) => [
    name,
    text,
  ]);
  return [...flags, ...Object.entries(environment)].flatMap(([name, text]) =>
    setting.test(name!) ? pathsIn(text!) : [],
  );
}

/** The volume that holds a container's data directory. Empty if the files do not show it. */
function volumeOf(
  container: LocatedContainer,
  owner: Owner,
  signs: DataSigns,
  entries: readonly FileEntry[],
): FoundVolume[] {
  const { volumes, isInPod, place } = container;
  const ofContainer = directoriesSetBy(container, signs);
  const inFiles = entries.filter(({ syntax, name }) => /key|line/.test(syntax) && signs.setting.test(name));
  const stated = ofContainer.length > 0 ? ofContainer : inFiles.flatMap(({ text }) => pathsIn(text));
  const isStated = stated.length > 0;
  const directories = isStated ? stated : signs.usual(container.image);

  const innermostFirst = volumes.toSorted((a, b) => b.target.length - a.target.length);
  const holding = directories.flatMap((path) => innermostFirst.find(({ target }) => isInside(path, target)) ?? []);
  // Every stated directory holds data, so a volatile volume among them decides.
  // Only one of the usual directories holds data, so there a persistent volume is preferred.
  const preferred = holding.find(({ volume }) => (isStated ? volume !== "persistent" : volume === "persistent"));
  const best = preferred ?? holding[0];
  if (best !== undefined) return [{ ...best, owner }];

  // No volume contains a known directory. Unless the container sets that itself, the data may be on any other volume.
  const mayBeElsewhere = ofContainer.length === 0;
  const volatile = volumes.find(({ volume, target }) => volume !== "persistent" && !SCRATCH.test(target));
  // In Docker, data outside any volume survives a restart. In a pod it does not, which is the volume "none".
  if (!isInPod) return volatile && mayBeElsewhere ? [{ ...volatile, owner: "other" }] : [];
  if (mayBeElsewhere && volumes.some(({ volume }) => volume === "persistent")) return [];
  // If no directory is stated, assume that a volatile volume holds the data. Otherwise it is in the container itself.
  return [!isStated && volatile ? { ...volatile, owner } : { volume: "none", place, owner }];
}

/** The keys that choose a volume in charts and operators. The first group of each is the section that has the key. */
// For example `master.persistence.enabled`, `spec.kafka.storage.type` and `spec.storage.emptyDir`, in this order.
const PERSISTENCE = /^(.*\.|)(?:persistence|persistentVolume|persistentVolumes\.data)\.enabled$/;
const STRIMZI = /^(spec\.(?:\w+\.)?)storage(?:\.volumes\.\d+)?\.type$/;
const OPERATOR = /^(.*\.)(?:storage|volumeSpec)\.(emptyDir|persistentVolumeClaim)(?:\.|$)/;

/**
 * If an entry chooses a volume: the section of the values that it applies to, and the kind of volume. For example,
 * `master.persistence.enabled: false` gives ["master.", "emptyDir"]. `beside` reads another key of the same document.
 */
function volumeIn({ name, text, beside }: FileEntry): readonly [section: string, DataVolume] | undefined {
  const emptyDir = (key: string): DataVolume => (beside(`${key}medium`) === "Memory" ? "memory" : "emptyDir");

  const chart = PERSISTENCE.exec(name);
  if (chart && /^(false|no|off)$/i.test(text)) return [chart[1]!, emptyDir(name.replace(/enabled$/, ""))];
  if (chart && /^(true|yes|on)$/i.test(text)) return [chart[1]!, "persistent"];

  const strimzi = STRIMZI.exec(name);
  if (strimzi && text === "ephemeral") return [strimzi[1]!, "emptyDir"];
  if (strimzi && text === "persistent-claim") return [strimzi[1]!, "persistent"];

  const operator = OPERATOR.exec(name);
  if (!operator) return undefined;
  return [operator[1]!, operator[2] === "emptyDir" ? emptyDir(operator[0].replace(/\.?$/, ".")) : "persistent"];
}

function volumesOfValues(manifest: Manifest, signs: DataSigns): FoundVolume[] {
  const keys = manifest.entries.filter(({ syntax }) => syntax === "key");
  const found = keys.flatMap((entry) => {
    const [section, volume] = volumeIn(entry) ?? [];
    const owner = volume && signs.ownerOf(section!, entry.beside);
    return owner ? { volume, owner, place: manifest.placeOf(entry) } : [];
  });

  // Spotahome's operator uses an `emptyDir` unless the resource has a claim.
  const failover = keys.find(({ name, text }) => name === "kind" && text === "RedisFailover");
  return failover && found.length === 0
    ? [{ volume: "emptyDir", owner: "server", place: manifest.placeOf(failover) }]
    : found;
}

const SHARED_MEMORY = /^\/(dev|run)\/shm(\/|$)/;
/** Captures `/data` in the value of `--mount type=tmpfs,destination=/data`. */
const TMPFS_MOUNT = /^(?=\S*\btype=tmpfs)\S*\b(?:destination|dst|target)=([^\s,]+)/;

/** A data directory in shared memory, or a flag of `docker run` or `helm` that asks for a volatile volume. */
function isVolatile(entry: FileEntry, signs: DataSigns, directories: readonly string[]): boolean {
  const { syntax, name, text } = entry;
  if (signs.setting.test(name)) return pathsIn(text).some((path) => SHARED_MEMORY.test(path));
  if (syntax !== "flag") return false;

  if (name === "set") {
    return text.split(/[,\s]/).some((value) => {
      const [key = "", setting = ""] = value.split("=");
      const [section, volume = "persistent"] = volumeIn({ ...entry, name: key, text: setting }) ?? [];
      return volume !== "persistent" && signs.ownerOf(section!, entry.beside) !== undefined;
    });
  }

  let target: string | undefined;
  if (name === "tmpfs") target = text.split(/[:\s]/)[0];
  else if (name === "mount") target = TMPFS_MOUNT.exec(text)?.[1];
  if (!target) return false;
  return !SCRATCH.test(target) || directories.some((path) => isInside(path, target));
}

/**
 * The entry point. `system` is a protocol's name, `manifests` are the user's parsed files, and `voters` are etcd's
 * members beside Patroni, whose volumes are not simulated.
 */
export function storageOf(
  system: string,
  servers: readonly LocatedContainer[],
  voters: readonly LocatedContainer[],
  manifests: readonly Manifest[],
): Storage {
  const signs = DATA_SIGNS[system]!;
  const entries = manifests.flatMap((manifest) => manifest.entries);
  const ofServers = servers.map((container) => volumeOf(container, "server", signs, entries));
  const leastDurableFirst = [
    ...ofServers.flat(),
    ...voters.flatMap((container) => volumeOf(container, "other", DATA_SIGNS["etcd"]!, entries)),
    ...manifests.flatMap((manifest) => volumesOfValues(manifest, signs)),
  ].sort((a, b) => LEAST_DURABLE_FIRST.indexOf(a.volume) - LEAST_DURABLE_FIRST.indexOf(b.volume));

  const [found, ...others] = leastDurableFirst.filter(({ owner }) => owner === "server");
  const hasUnknownServer = ofServers.some(({ length }) => length === 0);
  const isMixed = hasUnknownServer || others.some(({ volume }) => volume !== found!.volume);

  const directories = entries.flatMap(({ name, text }) => (signs.setting.test(name) ? pathsIn(text) : []));
  const [volatileHint] = manifests.flatMap((manifest) =>
    manifest.entries.flatMap((entry) => (isVolatile(entry, signs, directories) ? manifest.placeOf(entry) : [])),
  );

  return {
    // A persistent volume on some servers shows nothing about the others.
    found: isMixed && found?.volume === "persistent" ? undefined : found,
    isMixed: isMixed && found !== undefined && found.volume !== "persistent",
    doubtful:
      leastDurableFirst.find(({ owner, volume }) => owner === "other" && volume !== "persistent")?.place ??
      volatileHint,
  };
}
