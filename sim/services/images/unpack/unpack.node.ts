/** Unpacks an image into the cache. Nothing is written outside a draft folder, which is renamed once it is complete. */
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

function attributesOf(header: Header): Attributes {
  const pax = Object(header.pax) as { readonly [key: string]: string | undefined };
  const within = (value: unknown, max: number): number => {
    const number = Math.floor(Number(value));
    return number >= 0 && number <= max ? number : 0;
  };
  return {
    uid: within(pax["uid"] ?? header.uid, MAX_ID),
    gid: within(pax["gid"] ?? header.gid, MAX_ID),
    mode: header.mode & 0o7777,
    mtimeSeconds: within(pax["mtime"] ?? header.mtime.getTime() / 1000, 2 ** 33),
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
    const [target, attributes] = [header.linkname ?? "", attributesOf(header)];
    if ((this.#count += 1) > MAX_ENTRIES) throw new Refusal("the image has over 2,000,000 files");
    if (tree.applyWhiteout(name)) return;
    if (type === "directory") return tree.add(name, { type: "folder", children: new Map() }, attributes);
    if (type === "symlink") return tree.add(name, { type: "link", target }, { ...attributes, mode: 0o777 });
    if (type === "link") return tree.addHardLink(name, target);
    if (type === null || Object.keys(Object(header.pax)).some((key) => key.startsWith("GNU.sparse.")))
      throw new Refusal(`${shown(name)} is a sparse file, or of an unknown type`);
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

/** The real user can read and remove everything. Owners and the remaining bits are only recorded. */
function realMode({ type, attributes: { mode } }: TreeNode): number {
  return (mode & 0o777) | (type === "folder" ? 0o700 : 0o600);
}

/** Each folder is new, so no path passes through a link. */
function writeTree(tree: Tree, root: string): Pick<Description, "entries" | "bytes"> {
  const entries: Entry[] = [];
  let bytes = 0;
  const write = (node: TreeNode, path: string): void => {
    const { uid, gid, mode, mtimeSeconds } = node.attributes;
    const real = root + path;
    if (uid !== 0 || gid !== 0 || mode !== realMode(node)) entries.push({ path: path || "/", uid, gid, mode });
    if (node.type === "link") fs.symlinkSync(node.target, real);
    else if (node.type === "file") {
      const { nlink, size } = fs.statSync(node.blob);
      if (nlink === 1) bytes += size;
      fs.linkSync(node.blob, real);
    } else {
      fs.mkdirSync(real);
      for (const [name, child] of node.children) write(child, `${path}/${name}`);
    }
    if (node.type !== "link") fs.chmodSync(real, realMode(node));
    fs.lutimesSync(real, mtimeSeconds, mtimeSeconds);
  };
  write(tree.root, "");
  return { entries, bytes };
}

/** The libraries' errors about their input have no `syscall`. */
async function refusing<T>(prefix: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Error) || "syscall" in error) throw error;
    throw new Refusal(prefix + (error instanceof Refusal ? error.message : `it is damaged (${error.message})`));
  }
}

async function fill(archive: Archive, draft: string, onLayer: (number: number, count: number) => void): Promise<void> {
  const { digest, configuration, layers } = archive;
  const staging = new Staging(draft);
  for (const [at, layer] of layers.entries()) {
    onLayer(at + 1, layers.length);
    await refusing(`layer ${at + 1} of ${layers.length}: `, staging.addLayer(layer));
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
    const archive = await refusing("", openArchive(path, draft));
    const folder = `${cache}/${archive.digest.slice("sha256:".length)}`;
    if (fs.existsSync(folder) && !isUnpacked(folder)) fs.rmSync(folder, { recursive: true, force: true });
    if (fs.existsSync(folder)) return archive.digest;
    await fill(archive, draft, onLayer);
    // Another process may have been first.
    await fs.promises.rename(`${draft}/image`, folder).catch((error: unknown) => {
      if (!fs.existsSync(folder)) throw error;
    });
    return archive.digest;
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
}
