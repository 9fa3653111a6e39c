/** Finds the volume that holds the servers' data, in their containers or in a chart's or an operator's values. */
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

const pathsIn = (text: string): string[] =>
  text.split(",").flatMap((one) => /^\s*["']?(\/[^\s"']*)/.exec(one)?.[1] ?? []);

const isInside = (path: string, folder: string): boolean => `${path}/`.startsWith(folder.replace(/\/*$/, "/"));

function ownDirectories({ environment, command }: LocatedContainer, { setting }: DataSigns): string[] {
  const flags = Array.from(command.matchAll(/(?:--override |--)([\w.-]+)[= ]+(\S+)/g), ([, name, text]) => [
    name,
    text,
  ]);
  return [...flags, ...Object.entries(environment)].flatMap(([name, text]) =>
    setting.test(name!) ? pathsIn(text!) : [],
  );
}

function volumeOf(
  container: LocatedContainer,
  owner: Owner,
  signs: DataSigns,
  entries: readonly FileEntry[],
): FoundVolume[] {
  const { volumes, isInPod, place } = container;
  const own = ownDirectories(container, signs);
  const inFiles = entries.filter(({ syntax, name }) => /key|line/.test(syntax) && signs.setting.test(name));
  const stated = own.length > 0 ? own : inFiles.flatMap(({ text }) => pathsIn(text));
  const innermostFirst = volumes.toSorted((a, b) => b.target.length - a.target.length);
  const holding = (stated.length > 0 ? stated : signs.usual(container.image)).flatMap(
    (path) => innermostFirst.find(({ target }) => isInside(path, target)) ?? [],
  );
  // Every stated directory holds data, but only one of the usual ones does.
  const best = holding.find(({ volume }) => (volume === "persistent") === (stated.length === 0)) ?? holding[0];
  if (best !== undefined) return [{ ...best, owner }];
  const volatile = volumes.find(({ volume, target }) => volume !== "persistent" && !SCRATCH.test(target));
  const mayPersist = own.length === 0 && volumes.some(({ volume }) => volume === "persistent");
  if (!isInPod) return volatile && own.length === 0 ? [{ ...volatile, owner: "other" }] : [];
  if (mayPersist) return [];
  return [stated.length === 0 && volatile ? { ...volatile, owner } : { volume: "none", place, owner }];
}

/** Each has the section before it as its first group. */
const PERSISTENCE = /^(.*\.|)(?:persistence|persistentVolume|persistentVolumes\.data)\.enabled$/;
const STRIMZI = /^(spec\.(?:\w+\.)?)storage(?:\.volumes\.\d+)?\.type$/;
const OPERATOR = /^(.*\.)(?:storage|volumeSpec)\.(emptyDir|persistentVolumeClaim)(?:\.|$)/;

/** The section of the values that an entry gives a volume, and its kind. */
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
const TMPFS_MOUNT = /^(?=\S*\btype=tmpfs)\S*\b(?:destination|dst|target)=([^\s,]+)/;

/** A data directory in shared memory, or a flag of `docker run` or `helm` that asks for a volatile volume. */
function isVolatile(entry: FileEntry, signs: DataSigns, directories: readonly string[]): boolean {
  const { syntax, name, text } = entry;
  if (signs.setting.test(name)) return pathsIn(text).some((path) => SHARED_MEMORY.test(path));
  if (syntax !== "flag") return false;
  if (name === "set")
    return text.split(/[,\s]/).some((value) => {
      const [key = "", own = ""] = value.split("=");
      const [section, volume = "persistent"] = volumeIn({ ...entry, name: key, text: own }) ?? [];
      return volume !== "persistent" && signs.ownerOf(section!, entry.beside) !== undefined;
    });
  const target = name === "tmpfs" ? text.split(/[:\s]/)[0] : name === "mount" && TMPFS_MOUNT.exec(text)?.[1];
  return !!target && (!SCRATCH.test(target) || directories.some((path) => isInside(path, target)));
}

/** `voters` are etcd's members beside Patroni. */
export function storageOf(
  system: string,
  servers: readonly LocatedContainer[],
  voters: readonly LocatedContainer[],
  manifests: readonly Manifest[],
): Storage {
  const signs = DATA_SIGNS[system]!;
  const entries = manifests.flatMap((one) => one.entries);
  const ofServers = servers.map((one) => volumeOf(one, "server", signs, entries));
  const all = [
    ...ofServers.flat(),
    ...voters.flatMap((one) => volumeOf(one, "other", DATA_SIGNS["etcd"]!, entries)),
    ...manifests.flatMap((one) => volumesOfValues(one, signs)),
  ].sort((a, b) => LEAST_DURABLE_FIRST.indexOf(a.volume) - LEAST_DURABLE_FIRST.indexOf(b.volume));
  const [found, ...others] = all.filter(({ owner }) => owner === "server");
  const isMixed = ofServers.some(({ length }) => length === 0) || others.some(({ volume }) => volume !== found!.volume);
  const directories = entries.flatMap(({ name, text }) => (signs.setting.test(name) ? pathsIn(text) : []));
  const [hinted] = manifests.flatMap((one) =>
    one.entries.flatMap((entry) => (isVolatile(entry, signs, directories) ? one.placeOf(entry) : [])),
  );
  return {
    found: isMixed && found?.volume === "persistent" ? undefined : found,
    isMixed: isMixed && found !== undefined && found.volume !== "persistent",
    doubtful: all.find(({ owner, volume }) => owner === "other" && volume !== "persistent")?.place ?? hinted,
  };
}
