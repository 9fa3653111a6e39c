/**
 * Finds an image's configuration and layers in a docker-archive or an OCI layout, each as a tar file or a folder.
 * The archive is untrusted: malformed content throws a Refusal.
 *
 * An `Extent` is a range of bytes in a real file. In OCI's terms, a descriptor points to a blob by its digest, an index
 * lists manifests, and a manifest names one image's configuration and layers.
 *
 * Omitted: archives with several images, digests other than SHA-256, and platforms other than this machine's.
 */
import { createHash } from "node:crypto";
import { createWriteStream, realpathSync, statSync } from "node:fs";
import { posix } from "node:path";
import { pipeline } from "node:stream/promises";
import { Refusal, shown } from "./refusal.ts";
import { bytesOf, collect, compressionOf, decompressed, readTar, type Extent } from "./streams.node.ts";

/** Looks up a file of the archive by name. Undefined if there is none. */
type Members = (name: string) => Extent | undefined;
type Json = { readonly [key: string]: unknown };

export interface Archive {
  /** The digest of the configuration, which Docker calls the image's ID. */
  readonly digest: string;
  readonly configuration: Json;
  /** The layers, each with the digest of its uncompressed bytes. */
  readonly layers: readonly { readonly extent: Extent; readonly digest: string }[];
}

interface Manifest {
  readonly configuration: string;
  readonly layers: readonly string[];
}

const MAX_JSON_BYTES = 16 << 20;
const MAX_NESTING = 8;
const DIGEST = /^sha256:[\da-f]{64}$/;
/** This machine's architecture, by its name in OCI. */
const ARCHITECTURE = process.arch === "x64" ? "amd64" : process.arch;

const fieldsOf = (value: unknown): Json => Object(value) as Json;
const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const wholeFile = (path: string): Extent => ({ path, start: 0, size: statSync(path).size });

/** The files of an archive that is a folder. A name or link that leads outside it is refused. */
function folderMembers(path: string): Members {
  const folder = realpathSync(path);
  return (name) => {
    const file = posix.join(folder, name);
    if (name.includes("\0") || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
    if (!realpathSync(file).startsWith(`${folder}/`)) throw new Refusal(`${shown(name)} leads outside its folder`);
    return wholeFile(file);
  };
}

/** Indexes a tar file by byte offsets. A compressed one is first decompressed into `scratchFolder`. */
async function tarMembers(path: string, scratchFolder: string): Promise<Members> {
  let archive = wholeFile(path);
  if ((await compressionOf(archive)) !== undefined) {
    await pipeline(decompressed(archive), createWriteStream(`${scratchFolder}/archive`));
    archive = wholeFile(`${scratchFolder}/archive`);
  }

  const files = new Map<string, Extent>();
  // `docker save` writes a repeated layer as a link.
  const links = new Map<string, string>();
  await readTar(bytesOf(archive), ({ name, type, linkname, size, byteOffset }) => {
    const key = posix.normalize(name);
    if (type === "file") files.set(key, { path: archive.path, start: byteOffset, size });
    else if (linkname) {
      // A symbolic link is relative to its folder, and a hard link to the archive's root.
      const base = type === "symlink" ? posix.dirname(key) : ".";
      links.set(key, posix.join(base, linkname));
    }
  });
  return (name) => files.get(links.get(posix.normalize(name)) ?? posix.normalize(name));
}

function memberOf(members: Members, name: string): Extent {
  const extent = members(name);
  if (extent === undefined) throw new Refusal(`${shown(name)} is missing from it`);
  return extent;
}

/** Parses a JSON file. If its name ends in a digest, the content must match that digest. */
async function readJson(members: Members, name: string): Promise<{ value: unknown; digest: string }> {
  const extent = memberOf(members, name);
  if (extent.size > MAX_JSON_BYTES) throw new Refusal(`its ${shown(name)} has over 16 MiB`);

  const bytes = await collect(bytesOf(extent));
  const hash = createHash("sha256").update(bytes).digest("hex");
  const expectedHash = /([\da-f]{64})(\.json)?$/.exec(name)?.[1] ?? hash;
  if (expectedHash !== hash) {
    throw new Refusal(`its ${shown(name)} is damaged: the content has the digest sha256:${hash}`);
  }

  try {
    return { value: JSON.parse(String(bytes)), digest: `sha256:${hash}` };
  } catch {
    throw new Refusal(`its ${shown(name)} is not JSON`);
  }
}

/** The path in an OCI layout of the blob that a descriptor refers to. */
function blobOf(descriptor: unknown): string {
  const digest = String(fieldsOf(descriptor)["digest"]);
  if (!DIGEST.test(digest)) throw new Refusal(`${shown(digest)} is not a SHA-256 digest`);
  return `blobs/${digest.replace(":", "/")}`;
}

/** The descriptors for this platform. Among variants such as amd64/v3, the lowest runs on the most processors. */
function forThisMachine(descriptors: readonly unknown[]): unknown[] {
  const usable = descriptors.flatMap((descriptor) => {
    const { os = "linux", architecture = ARCHITECTURE, variant = "" } = fieldsOf(fieldsOf(descriptor)["platform"]);
    return os === "linux" && architecture === ARCHITECTURE ? { descriptor, variant: String(variant) } : [];
  });
  const [lowest] = usable.map(({ variant }) => variant).toSorted();
  return usable.filter(({ variant }) => variant === lowest).map(({ descriptor }) => descriptor);
}

/** The manifests for this machine, through nested indexes. This skips attestations, whose platform is `unknown`. */
async function ociManifests(members: Members, name: string, seen = new Set<string>(), depth = 0): Promise<Manifest[]> {
  if (seen.has(name) || depth > MAX_NESTING) return [];
  seen.add(name);
  const { manifests, config, layers } = fieldsOf((await readJson(members, name)).value);
  if (manifests === undefined) return [{ configuration: blobOf(config), layers: listOf(layers).map(blobOf) }];

  const found: Manifest[] = [];
  for (const descriptor of forThisMachine(listOf(manifests))) {
    found.push(...(await ociManifests(members, blobOf(descriptor), seen, depth + 1)));
  }
  return found;
}

async function manifestsOf(members: Members): Promise<Manifest[]> {
  if (members("manifest.json") !== undefined) {
    return listOf((await readJson(members, "manifest.json")).value)
      .map(fieldsOf)
      .map((entry) => ({ configuration: String(entry["Config"]), layers: listOf(entry["Layers"]).map(String) }));
  }
  if (members("index.json") !== undefined) return ociManifests(members, "index.json");
  throw new Refusal("it has neither the manifest.json of `docker save` nor the index.json of an OCI layout");
}

/** Opens an archive with exactly one image for this machine. A compressed one is decompressed into `scratchFolder`. */
export async function openArchive(path: string, scratchFolder: string): Promise<Archive> {
  const members = statSync(path).isDirectory() ? folderMembers(path) : await tarMembers(path, scratchFolder);
  const manifests = await manifestsOf(members);
  const [manifest] = manifests;
  const count = new Set(manifests.map(({ configuration }) => configuration)).size;
  if (manifest === undefined) throw new Refusal(`it has no image for linux/${ARCHITECTURE}`);
  if (count > 1) throw new Refusal(`it has ${count} images, and must have one`);

  const { value, digest } = await readJson(members, manifest.configuration);
  const configuration = fieldsOf(value);
  const platform = `${String(configuration["os"] || "linux")}/${String(configuration["architecture"] || ARCHITECTURE)}`;
  if (platform !== `linux/${ARCHITECTURE}`) {
    throw new Refusal(`it is built for ${shown(platform)}, and this machine is linux/${ARCHITECTURE}`);
  }

  const digests = listOf(fieldsOf(configuration["rootfs"])["diff_ids"]);
  if (digests.length !== manifest.layers.length) {
    throw new Refusal("its manifest and its configuration differ in the number of layers");
  }
  const layers = manifest.layers.map((name, at) => ({ extent: memberOf(members, name), digest: String(digests[at]) }));
  return { digest, configuration, layers };
}
