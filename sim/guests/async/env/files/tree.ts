/**
 * The file system's contents in memory, as an overlay. The lower layer ("base") is the project's files, which are read
 * from the host on first use. The upper layer is the result of applying the journal, which is the log of every `Change`
 * that the service has made. Collections in `perBoot` are emptied before each boot.
 *
 * Directories hold no entries: `names` maps each absolute path to its inode, and a listing scans that map. There are
 * only regular files and directories, and an inode is never freed.
 */
import { host } from "../host.ts";
import { Buffer } from "../library/buffer.ts";
import { bytesOf, type Payload } from "../payload.ts";
import { onReset, perBoot } from "../reset.ts";
import { nowMs } from "../scheduling/clock.ts";

export interface Inode {
  readonly number: number;
  readonly isDirectory: boolean;
  /** Has room beyond `size`, which is filled with zeros. */
  bytes: Buffer;
  size: number;
  modifiedMs: number;
  /** The permission bits. */
  mode: number;
  /** The path of a file of the project. It is cleared once the journal has a `base` entry for it. */
  base?: string | undefined;
}

export type Change =
  | { readonly op: "create" | "mkdir" | "link"; readonly path: string; readonly inode: number; readonly mode?: number }
  | { readonly op: "remove"; readonly path: string }
  | { readonly op: "rename"; readonly path: string; readonly to: string }
  | ({ readonly op: "write"; readonly inode: number; readonly at: number } & Payload)
  | { readonly op: "truncate"; readonly inode: number; readonly size: number }
  | { readonly op: "chmod"; readonly inode: number; readonly mode: number }
  /** Precedes the first change of a file of the project. */
  | { readonly op: "base"; readonly path: string };

/** The limit also keeps a damaged journal entry from allocating a huge buffer. */
const MAX_FILE_BYTES = 2 ** 28;

/** By absolute path. A file of the project is added when it is first looked up. */
const names = perBoot(new Map<string, Inode>());
/** Paths that no longer lead to the project's files, and those that have been reported as missing. */
const hidden = perBoot(new Set<string>());
export const inodes = perBoot(new Map<number, Inode>());
let lastInode = 0;
onReset(() => (lastInode = 0));

export const nextInode = (): number => lastInode + 1;
export const usualMode = (isDirectory: boolean): number => (isDirectory ? 0o755 : 0o644);

function addInode(number: number, isDirectory: boolean, mode = usualMode(isDirectory)): Inode {
  const inode = { number, isDirectory, bytes: Buffer.alloc(0), size: 0, modifiedMs: nowMs(), mode };
  inodes.set(number, inode);
  return inode;
}

/** Warns once about files that the project has but the service's `files` option does not include. */
function reportUnlisted(paths: readonly string[]): void {
  const [subject, them] = paths.length === 1 ? ["is", "it"] : [`and ${paths.length - 1} more are`, "them"];
  const advice = `list ${them} in the service's \`files\``;
  host.log("warn", `${paths[0]} ${subject} in the project but not on the node's disk; ${advice}`);
  for (const path of paths) hidden.add(path);
}

/** The inode of a file of the project. Its number is a hash of its path, and so the same in every boot. */
function baseInode(path: string): Inode | undefined {
  const kind = host.baseKind(path);
  // "unlisted": the project has the file, but the service's `files` option does not include it.
  if (kind === "unlisted") reportUnlisted([path]);
  if (kind !== "file" && kind !== "folder") return undefined;

  // A polynomial hash. Adding 2 ** 32 keeps it apart from the numbers of created files, which count from 1.
  const pathHash = [...path].reduce((sum, letter) => (sum * 131 + letter.charCodeAt(0)) % (2 ** 45 - 55), 0);
  const number = 2 ** 32 + pathHash;
  const bytes = Buffer.from(new Uint8Array(kind === "file" ? host.baseBytes(path) : []).buffer);
  const existing = inodes.get(number);
  if (existing !== undefined) return existing;
  return Object.assign(addInode(number, kind === "folder"), { bytes, size: bytes.length, base: path });
}

export function lookup(path: string): Inode | undefined {
  if (names.has(path) || hidden.has(path)) return names.get(path);
  const inode = baseInode(path);
  if (inode !== undefined) names.set(path, inode);
  return inode;
}

/** The absolute paths in a folder, sorted. */
export function children(folder: string): string[] {
  const prefix = folder === "/" ? folder : `${folder}/`;
  const isChild = (path: string): boolean =>
    path !== "/" && path.startsWith(prefix) && !path.includes("/", prefix.length);
  const loaded = [...names.keys()].filter(isChild);
  const projectPaths = (JSON.parse(host.baseNames(folder)) as string[]).map((name) => prefix + name);
  const notLoaded = projectPaths.filter((path) => !hidden.has(path) && !names.has(path));

  const unlisted = new Set(notLoaded.filter((path) => host.baseKind(path) === "unlisted"));
  // No warning for dotfiles, or for the project's root (`/app`), which always has files that the service does not need.
  const missed = folder === "/app" ? [] : [...unlisted].filter((path) => !path.startsWith(`${prefix}.`));
  if (missed.length > 0) reportUnlisted(missed);

  return [...loaded, ...notLoaded.filter((path) => !unlisted.has(path))].sort();
}

/** Everything in a folder and below it, sorted. */
export const below = (folder: string): string[] =>
  children(folder)
    .flatMap((path) => (lookup(path)?.isDirectory ? [path, ...below(path)] : path))
    .sort();

export const linkCount = (inode: Inode): number => [...names.values()].filter((named) => named === inode).length;

/** Links a path to an inode, or removes the path. A removed path is hidden, so that no project file shows through. */
function setName(path: string, inode: Inode | undefined): void {
  if (inode !== undefined) names.set(path, inode);
  else if (names.delete(path) || host.baseKind(path) !== "") hidden.add(path);

  const folder = names.get(path.slice(0, path.lastIndexOf("/")) || "/");
  if (folder !== undefined) folder.modifiedMs = nowMs();
}

export function apply(change: Change): void {
  if (change.op === "create" || change.op === "mkdir") {
    lastInode = Math.max(lastInode, change.inode);
    setName(change.path, addInode(change.inode, change.op === "mkdir", change.mode));
  } else if (change.op === "remove") setName(change.path, undefined);
  else if (change.op === "rename") rename(change.path, change.to);
  else if (change.op === "base") Object.assign(baseInode(change.path) ?? {}, { base: undefined });
  else applyToFile(change, inodes.get(change.inode));
}

function rename(from: string, to: string): void {
  const movedPaths = lookup(from)?.isDirectory ? [from, ...below(from)] : [from];
  for (const path of movedPaths) {
    const inode = lookup(path);
    setName(path, undefined);
    if (inode !== undefined) setName(to + path.slice(from.length), inode);
  }
}

function applyToFile(change: Change, inode: Inode | undefined): void {
  if (inode === undefined) return;
  if (change.op === "link") setName(change.path, inode);
  else if (change.op === "truncate") resize(inode, change.size);
  else if (change.op === "chmod") inode.mode = change.mode;
  else if (change.op === "write") {
    const bytes = bytesOf(change);
    resize(inode, Math.max(inode.size, change.at + bytes.length));
    inode.bytes.set(bytes, change.at);
  }
}

/** Invariant: the bytes beyond `size` are zero, so a file that grows again reads as zeros there. */
function resize(inode: Inode, size: number): void {
  if (size > MAX_FILE_BYTES) throw new RangeError("a simulated file can have at most 256 MiB");
  if (size > inode.bytes.length) inode.bytes = Buffer.concat([inode.bytes], Math.max(size, 2 * inode.bytes.length));
  if (size < inode.size) inode.bytes.fill(0, size, inode.size);
  inode.size = size;
  inode.modifiedMs = nowMs();
}
