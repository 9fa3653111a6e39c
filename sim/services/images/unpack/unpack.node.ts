/**
 * Unpacks an image into the cache in two passes. The first applies the layers to a tree in memory, and stages each
 * file's content under a number. The second writes that tree to disk. Both write only inside a draft folder, and the
 * result is renamed into the cache when complete.
 *
 * Omitted: devices and FIFOs are skipped, and sparse files are refused. Owners are recorded, not applied.
 * A `Refusal` is an error that rejects the image because of its content.
 */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import type { Header } from "tar-stream";
import type { Description, Entry } from "../description.ts";
import { openArchive, type Archive } from "./archive.node.ts";
import { Refusal, shown } from "./refusal.ts";
import { decompressed, readTar, type Bytes } from "./streams.node.ts";
import { Tree, type Attributes, type TreeNode } from "./tree.ts";
import { isUnpacked } from "../cache.ts";
import { hashOfListing } from "../../../guests/programs/cache.ts";

const MAX_ENTRIES = 2_000_000;
const MAX_ID = 2 ** 32 - 2;

/** A PAX extended header overrides the fields of the basic tar header. */
function attributesOf(header: Header): Attributes {
  const pax = Object(header.pax) as { readonly [key: string]: string | undefined };
  const inRangeOrZero = (value: unknown, max: number): number => {
    const number = Math.floor(Number(value));
    return number >= 0 && number <= max ? number : 0;
  };
  return {
    uid: inRangeOrZero(pax["uid"] ?? header.uid, MAX_ID),
    gid: inRangeOrZero(pax["gid"] ?? header.gid, MAX_ID),
    mode: header.mode & 0o7777,
    mtimeSeconds: inRangeOrZero(pax["mtime"] ?? header.mtime.getTime() / 1000, 2 ** 33),
  };
}

/** Reads layers into a tree, and their files' contents into numbered files. */
class Staging {
  readonly tree = new Tree();
  readonly #folder: string;
  #count = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  async addLayer({ extent, digest }: Archive["layers"][number]): Promise<void> {
    const hash = createHash("sha256");
    async function* hashed(): Bytes {
      for await (const chunk of decompressed(extent)) {
        hash.update(chunk);
        yield chunk;
      }
    }

    this.tree.startLayer();
    await readTar(hashed(), (header, content) => this.#addEntry(header, content));
    const actual = `sha256:${hash.digest("hex")}`;
    if (actual !== digest) throw new Refusal(`it is damaged: its digest is ${actual}, and must be ${shown(digest)}`);
  }

  async #addEntry(header: Header, content: Bytes): Promise<void> {
    const { tree } = this;
    const { name, type } = header;
    const target = header.linkname ?? "";
    const attributes = attributesOf(header);
    this.#count += 1;
    if (this.#count > MAX_ENTRIES) throw new Refusal("the image has over 2,000,000 files");

    // A whiteout is an entry that deletes files of earlier layers.
    if (tree.applyWhiteout(name)) return;
    if (type === "directory") return tree.add(name, { type: "folder", children: new Map() }, attributes);
    if (type === "symlink") return tree.add(name, { type: "link", target }, { ...attributes, mode: 0o777 });
    if (type === "link") return tree.addHardLink(name, target);

    if (type === null || Object.keys(Object(header.pax)).some((key) => key.startsWith("GNU.sparse."))) {
      throw new Refusal(`${shown(name)} is a sparse file, or of an unknown type`);
    }
    // A device or FIFO is skipped, but it still replaces what was at its path.
    if (type !== "file" && type !== "contiguous-file") return tree.remove(name);

    const blob = `${this.#folder}/${this.#count}`;
    tree.add(name, { type: "file", blob }, attributes);
    const file = fs.openSync(blob, "wx", 0o600);
    try {
      for await (const chunk of content) fs.writeFileSync(file, chunk);
    } finally {
      fs.closeSync(file);
    }
  }
}

/**
 * The mode on disk. The current user can always read and remove the file. Setuid, setgid and sticky bits are
 * dropped.
 */
function realMode({ type, attributes: { mode } }: TreeNode): number {
  return (mode & 0o777) | (type === "folder" ? 0o700 : 0o600);
}

/**
 * Writes the tree below `root`. Each folder is newly created, so no path passes through a link. Returns the size,
 * and the entries whose owner or mode on disk is not the image's.
 */
function writeTree(tree: Tree, root: string): Pick<Description, "entries" | "bytes"> {
  const entries: Entry[] = [];
  let bytes = 0;
  const write = (node: TreeNode, path: string): void => {
    const { uid, gid, mode, mtimeSeconds } = node.attributes;
    const diskPath = root + path;
    if (uid !== 0 || gid !== 0 || mode !== realMode(node)) entries.push({ path: path || "/", uid, gid, mode });

    if (node.type === "link") fs.symlinkSync(node.target, diskPath);
    else if (node.type === "file") {
      const { nlink, size } = fs.statSync(node.blob);
      // The first link to a staged file counts its size. Further hard links do not.
      if (nlink === 1) bytes += size;
      fs.linkSync(node.blob, diskPath);
    } else {
      fs.mkdirSync(diskPath);
      for (const [name, child] of node.children) write(child, `${path}/${name}`);
    }

    if (node.type !== "link") fs.chmodSync(diskPath, realMode(node));
    fs.lutimesSync(diskPath, mtimeSeconds, mtimeSeconds);
  };
  write(tree.root, "");
  return { entries, bytes };
}

/**
 * Rethrows an error about the archive's content as a Refusal. An error with a `syscall` is the machine's, and is
 * kept.
 */
async function asRefusal<T>(prefix: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Error) || "syscall" in error) throw error;
    throw new Refusal(prefix + (error instanceof Refusal ? error.message : `it is damaged (${error.message})`));
  }
}

async function unpackIntoDraft(
  archive: Archive,
  draft: string,
  onLayer: (number: number, count: number) => void,
): Promise<void> {
  const { digest, configuration, layers } = archive;
  const staging = new Staging(draft);
  for (const [at, layer] of layers.entries()) {
    onLayer(at + 1, layers.length);
    await asRefusal(`layer ${at + 1} of ${layers.length}: `, staging.addLayer(layer));
  }

  fs.mkdirSync(`${draft}/image`);
  const files = writeTree(staging.tree, `${draft}/image/root`);
  const description: Description = { digest, configuration, ...files, listing: hashOfListing(`${draft}/image/root`) };
  fs.writeFileSync(`${draft}/image/image.json`, JSON.stringify(description));
}

/** Returns the image's digest, whose hexadecimal part names its folder in `cache`. Throws a Refusal. */
export async function unpackImage(
  path: string,
  cache: string,
  onLayer: (number: number, count: number) => void = () => {},
): Promise<string> {
  const draft = fs.mkdtempSync(`${cache}/draft-${process.pid}-`);
  try {
    const archive = await asRefusal("", openArchive(path, draft));
    const folder = `${cache}/${archive.digest.slice("sha256:".length)}`;
    // `isUnpacked` is false if a cached file has been removed or truncated.
    if (fs.existsSync(folder) && !isUnpacked(folder)) fs.rmSync(folder, { recursive: true, force: true });
    if (fs.existsSync(folder)) return archive.digest;

    await unpackIntoDraft(archive, draft, onLayer);
    // Another process may have unpacked the same image in the meantime.
    await fs.promises.rename(`${draft}/image`, folder).catch((error: unknown) => {
      if (!fs.existsSync(folder)) throw error;
    });
    return archive.digest;
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
}
