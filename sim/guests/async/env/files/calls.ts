/**
 * The synchronous calls of `node:fs`, without their `Sync` suffix. The other forms are derived from them. Each call
 * validates its arguments against the tree in `tree.ts`, and then calls `record`. That applies the change, and appends
 * it to the journal, the log from which the files are rebuilt after a restart.
 *
 * Not modelled: symbolic links, owners and groups, access times, and a umask other than 022. Relative paths always
 * start at `/app`. Modification times are not journalled, so they do not survive a restart.
 */
import { Buffer, toBuffer } from "../library/buffer.ts";
import { codedError, fileError, invalidType, outOfRange } from "../errors.ts";
import { host, refuse } from "../host.ts";
import { onReset, perBoot } from "../reset.ts";
import { inodeAt, record, recordWrite, requireSpace, sync } from "./journal.ts";
import { Dir, Dirent, statsOf } from "./stats.ts";
import { below, children, nextInode, usualMode, type Inode } from "./tree.ts";
import { output } from "../library/output.ts";
import { path as paths } from "../library/path.ts";

export const constants = {
  ...{ F_OK: 0, R_OK: 4, W_OK: 2, X_OK: 1, COPYFILE_EXCL: 1, S_IFMT: 0o170000, S_IFREG: 0o100000, S_IFDIR: 0o40000 },
  ...{ O_RDONLY: 0, O_WRONLY: 1, O_RDWR: 2, O_CREAT: 64, O_EXCL: 128, O_TRUNC: 512, O_APPEND: 1024 },
  ...{ S_IRWXU: 0o700, S_IRUSR: 0o400, S_IWUSR: 0o200, S_IXUSR: 0o100, S_IRWXG: 0o70, S_IRGRP: 0o40, S_IWGRP: 0o20 },
  ...{ S_IXGRP: 0o10, S_IRWXO: 7, S_IROTH: 4, S_IWOTH: 2, S_IXOTH: 1, S_IFLNK: 0o120000, COPYFILE_FICLONE: 2 },
  ...{ O_NOCTTY: 256, O_NONBLOCK: 2048, O_NOFOLLOW: 131_072, O_NOATIME: 262_144 },
  ...{ O_DSYNC: 4096, O_DIRECTORY: 65_536, O_SYNC: 1_052_672 },
};
const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_DSYNC } = constants;
/** The bits of the flags that hold `O_RDONLY`, `O_WRONLY` or `O_RDWR`. */
const O_ACCMODE = 3;
/** The permission bits that each access mode needs: r--, -w- and rw-. */
const PERMISSIONS_BY_ACCESS_MODE = [4, 2, 6];
const UMASK = 0o22;
const FIRST_DESCRIPTOR = 20;

interface OpenFile {
  readonly inode: Inode;
  readonly flags: number;
  position: number;
}

const files = perBoot(new Map<number, OpenFile>());

/** While an asynchronous call runs, its fsyncs are collected here, and its callback waits for them. */
export const deferred: { syncs: Inode[] | undefined } = { syncs: undefined };
onReset(() => (deferred.syncs = undefined));

function syncInode(inode: Inode): void {
  if (deferred.syncs === undefined) sync(inode);
  else deferred.syncs.push(inode);
}

function pathText(path: any): string {
  if (typeof path === "string") return path;
  if (path instanceof Uint8Array) return toBuffer(path).toString();
  if (path?.protocol === "file:") return decodeURIComponent(path.pathname);
  throw invalidType("path", "of type string or an instance of Buffer or URL", path);
}

const absolute = (path: unknown): string => paths.resolve("/app", pathText(path));

/** `ENOTDIR` if a file is in the way, and otherwise `ENOENT`. */
function missingPathCode(absolutePath: string): "ENOENT" | "ENOTDIR" {
  const parent = inodeAt(paths.dirname(absolutePath));
  if (parent === undefined) return missingPathCode(paths.dirname(absolutePath));
  return parent.isDirectory ? "ENOENT" : "ENOTDIR";
}

/** The inode at a path, or else the error of `syscall`. `dest` appears only in that error. */
function find(path: unknown, syscall: string, dest?: unknown): Inode {
  const inode = pathText(path) === "" ? undefined : inodeAt(absolute(path));
  if (inode !== undefined) return inode;
  throw fileError(
    missingPathCode(absolute(path)),
    syscall,
    pathText(path),
    dest === undefined ? undefined : pathText(dest),
  );
}

/** The absolute path, if its folder exists. `source` is the first path of a rename or link, for the error. */
function pathInExistingFolder(path: unknown, syscall: string, source?: unknown): string {
  const absolutePath = absolute(path);
  if (inodeAt(paths.dirname(absolutePath))?.isDirectory) return absolutePath;

  const code = missingPathCode(absolutePath);
  if (source === undefined) throw fileError(code, syscall, pathText(path));
  throw fileError(code, syscall, pathText(source), pathText(path));
}

/** The open file of a descriptor. Throws `EBADF` if there is none, or if it was opened with `forbiddenAccessMode`. */
function fileOf(fd: unknown, syscall: string, forbiddenAccessMode?: number): OpenFile {
  if (typeof fd !== "number") throw invalidType("fd", "of type number", fd);
  const file = files.get(fd);
  if (file === undefined || (file.flags & O_ACCMODE) === forbiddenAccessMode) throw fileError("EBADF", syscall);
  return file;
}

/** Converts flags such as "wx+" to the bits of open(2). */
function flagsOf(flags: string | number): number {
  if (typeof flags === "number") return flags;
  const kind = /^[sx]?([rwa])[sx]?\+?$/.exec(flags)?.[1] as "r" | "w" | "a" | undefined;
  if (kind === undefined) {
    throw codedError("ERR_INVALID_ARG_VALUE", `The argument 'flags' is invalid. Received '${flags}'`, TypeError);
  }

  const oneWayAccess = kind === "r" ? constants.O_RDONLY : O_WRONLY;
  const access = flags.includes("+") ? O_RDWR : oneWayAccess;
  const creation = { r: 0, w: O_CREAT | O_TRUNC, a: O_CREAT | O_APPEND }[kind];
  return access | creation | (flags.includes("x") ? O_EXCL : 0) | (flags.includes("s") ? O_DSYNC : 0);
}

const permissionBits = (mode: string | number): number =>
  (typeof mode === "string" ? Number.parseInt(mode, 8) : mode) & 0o7777;

function create(op: "create" | "mkdir", syscall: string, path: unknown, requestedMode?: string | number | null): void {
  const absolutePath = pathInExistingFolder(path, syscall);
  const mode = permissionBits(requestedMode ?? (op === "mkdir" ? 0o777 : 0o666)) & ~UMASK;
  requirePermission(inodeAt(paths.dirname(absolutePath)) as Inode, constants.W_OK, syscall, path);
  requireSpace(syscall, pathText(path));
  record({ op, path: absolutePath, inode: nextInode(), ...(mode !== usualMode(op === "mkdir") && { mode }) });
}

/** The process owns every file, so only the owner's bits count. */
function requirePermission(inode: Inode, wanted: number, syscall: string, path: unknown): void {
  if (((inode.mode >> 6) & wanted) !== wanted) throw fileError("EACCES", syscall, pathText(path));
}

export function open(path: unknown, given?: string | number | null, mode?: string | number | null): number {
  const flags = flagsOf(given ?? "r");
  const exists = inodeAt(absolute(path)) !== undefined;
  if (exists && flags & O_CREAT && flags & O_EXCL) throw fileError("EEXIST", "open", pathText(path));
  if (!exists && flags & O_CREAT) create("create", "open", path, mode);

  const inode = find(path, "open");
  const accessMode = flags & O_ACCMODE;
  if (inode.isDirectory && accessMode !== constants.O_RDONLY) throw fileError("EISDIR", "open", pathText(path));
  // A file that this call has just created may be opened whatever its mode.
  if (exists) requirePermission(inode, PERMISSIONS_BY_ACCESS_MODE[accessMode] ?? 6, "open", path);
  if (flags & O_TRUNC && inode.size > 0) record({ op: "truncate", inode: inode.number, size: 0 });

  let fd = FIRST_DESCRIPTOR;
  while (files.has(fd)) fd += 1;
  files.set(fd, { inode, flags, position: 0 });
  return fd;
}

export function close(fd: number): void {
  fileOf(fd, "close");
  files.delete(fd);
}

/** Undefined means the file's current position, which a caller can also request with null or -1. */
const explicitPosition = (position: unknown): number | undefined =>
  (typeof position === "number" || typeof position === "bigint") && position >= 0 ? Number(position) : undefined;

/**
 * The part of `view` to read into or write from, and the position in the file. `parameters` is either
 * `offset, length, position`, or one object with those fields.
 */
function sliceOf(view: ArrayBufferView, parameters: any[]): { bytes: Buffer; at: number | undefined } {
  const isOptions = typeof parameters[0] === "object" && parameters[0] !== null;
  const [offset, length, position] = isOptions
    ? [parameters[0].offset, parameters[0].length, parameters[0].position]
    : parameters;
  const start = offset ?? 0;
  const bytes = toBuffer(view, null, "buffer");
  if (start + (length ?? 0) > bytes.length) throw outOfRange("length", `<= ${bytes.length - start}`, length);
  return { bytes: bytes.subarray(start, start + (length ?? Infinity)), at: explicitPosition(position) };
}

export function read(fd: number, view: ArrayBufferView, ...parameters: unknown[]): number {
  const file = fileOf(fd, "read", O_WRONLY);
  if (file.inode.isDirectory) throw fileError("EISDIR", "read");

  const { bytes, at } = sliceOf(view, parameters);
  const start = at ?? file.position;
  const available = file.inode.bytes.subarray(start, Math.min(file.inode.size, start + bytes.length));
  bytes.set(available);
  if (at === undefined) file.position += available.length;
  return available.length;
}

export function write(fd: number, data: any, ...parameters: any[]): number {
  const { bytes, at } =
    typeof data === "string"
      ? { bytes: toBuffer(data, parameters[1]), at: explicitPosition(parameters[0]) }
      : sliceOf(data, parameters);
  if (fd === 1 || fd === 2) {
    output[fd === 1 ? "stdout" : "stderr"].write(bytes.toString());
    return bytes.length;
  }

  const file = fileOf(fd, "write", constants.O_RDONLY);
  const start = file.flags & O_APPEND ? file.inode.size : (at ?? file.position);
  recordWrite(file.inode, start, bytes);
  if (at === undefined) file.position = start + bytes.length;
  if (file.flags & O_DSYNC) syncInode(file.inode);
  return bytes.length;
}

export const writev = (fd: number, views: ArrayBufferView[], position?: number): number =>
  write(fd, Buffer.concat(views.map((view) => toBuffer(view))), 0, undefined, position);

export function readv(fd: number, views: ArrayBufferView[], position?: number): number {
  const at = explicitPosition(position);
  return views.reduce((count, view) => count + read(fd, view, 0, undefined, at === undefined ? null : at + count), 0);
}

export const fsync = (fd: number): void => (fd === 1 || fd === 2 ? undefined : syncInode(fileOf(fd, "fsync").inode));
export const fdatasync = fsync;

export function ftruncate(fd: number, size?: number): void {
  const { inode, flags } = fileOf(fd, "ftruncate");
  if ((flags & O_ACCMODE) === constants.O_RDONLY) throw fileError("EINVAL", "ftruncate");
  record({ op: "truncate", inode: inode.number, size: Math.max(0, size ?? 0) });
}

/** Calls `use` with a descriptor: `file` itself if it is one, or else one that is open only for this call. */
function withFile<Result>(file: unknown, flags: string, use: (fd: number) => Result, mode?: number): Result {
  if (typeof file === "number") return use(file);
  const fd = open(file, flags, mode);
  try {
    return use(fd);
  } finally {
    close(fd);
  }
}

export const optionsOf = (options: any): any => (typeof options === "string" ? { encoding: options } : (options ?? {}));

export function readFile(file: unknown, options?: unknown): Buffer | string {
  const { encoding, flag = "r" } = optionsOf(options);
  return withFile(file, flag, (fd) => {
    const { inode, position } = fileOf(fd, "read");
    const bytes = Buffer.alloc(Math.max(0, inode.size - position));
    read(fd, bytes);
    return encoding && encoding !== "buffer" ? bytes.toString(encoding) : bytes;
  });
}

export function writeFile(file: unknown, data: unknown, options?: unknown): void {
  const { encoding, flag = "w", flush, mode } = optionsOf(options);
  const bytes = toBuffer(data, encoding);
  const writeAll = (fd: number): void => {
    write(fd, bytes);
    if (flush) fsync(fd);
  };
  withFile(file, flag, writeAll, mode);
}

export const appendFile = (file: unknown, data: unknown, options?: unknown): void =>
  writeFile(file, data, { flag: "a", ...optionsOf(options) });

export const truncate = (path: unknown, size?: number): void => withFile(path, "r+", (fd) => ftruncate(fd, size));

export function copyFile(from: unknown, to: unknown, mode = 0): void {
  find(from, "copyfile", to);
  writeFile(to, readFile(from), { flag: mode & constants.COPYFILE_EXCL ? "wx" : "w" });
}

export function cp(from: unknown, to: unknown, options: any = {}): void {
  const { recursive, force = true, errorOnExist, filter } = options;
  const isWanted = filter?.(pathText(from), pathText(to)) ?? true;
  if (isWanted instanceof Promise) refuse("fs.cp with an asynchronous filter");
  if (!isWanted) return;
  const { isDirectory } = find(from, "lstat");
  if (isDirectory && !recursive) {
    throw codedError("ERR_FS_EISDIR", `Path is a directory: cp returned EISDIR ${pathText(from)}`);
  }
  if (isDirectory && `${absolute(to)}/`.startsWith(`${absolute(from)}/`)) {
    throw codedError("ERR_FS_CP_EINVAL", `Invalid src or dest: cp returned EINVAL ${pathText(to)}`);
  }

  mkdir(isDirectory ? to : paths.dirname(absolute(to)), { recursive: true });
  if (isDirectory) {
    for (const name of readdir(from) as string[]) {
      cp(paths.join(pathText(from), name), paths.join(pathText(to), name), options);
    }
  } else if (force || !exists(to)) copyFile(from, to);
  else if (errorOnExist) {
    throw codedError("ERR_FS_CP_EEXIST", `Target already exists: cp returned EEXIST ${pathText(to)}`);
  }
}

/** There are no symbolic links. */
export function readlink(path: unknown): never {
  find(path, "readlink");
  throw fileError("EINVAL", "readlink", pathText(path));
}

const statAs = (syscall: string) => (path: unknown, options?: { throwIfNoEntry?: boolean; bigint?: boolean }) =>
  options?.throwIfNoEntry === false && !exists(path) ? undefined : statsOf(find(path, syscall), options);

export const stat = statAs("stat");
export const lstat = statAs("lstat");
export const fstat = (fd: number, options?: object): object => statsOf(fileOf(fd, "fstat").inode, options);
export const exists = (path: unknown): boolean => Boolean(path) && inodeAt(absolute(path)) !== undefined;
export const access = (path: unknown, mode?: number): void =>
  requirePermission(find(path, "access"), mode ?? 0, "access", path);

export const realpath = (path: unknown): string => {
  find(path, "realpath");
  return absolute(path);
};

/** Lock files show that their holder is alive by updating this time. `mtime` is a date, or seconds. */
function touch(inode: Inode, mtime: unknown): void {
  inode.modifiedMs = mtime instanceof Date ? mtime.getTime() : Number(mtime) * 1000;
}

export const utimes = (path: unknown, _atime: unknown, mtime: unknown): void => touch(find(path, "utime"), mtime);
export const futimes = (fd: number, _atime: unknown, mtime: unknown): void => touch(fileOf(fd, "futime").inode, mtime);

export const lutimes = utimes;

function setMode(inode: Inode, mode: string | number): void {
  if (permissionBits(mode) !== inode.mode) record({ op: "chmod", inode: inode.number, mode: permissionBits(mode) });
}

export const chmod = (path: unknown, mode: number): void => setMode(find(path, "chmod"), mode);
export const fchmod = (fd: number, mode: number): void => setMode(fileOf(fd, "fchmod").inode, mode);

// There is one user, so owners are not stored.
export const chown = (path: unknown): void => void find(path, "chown");
export const lchown = chown;
export const fchown = (fd: number): void => void fileOf(fd, "fchown");

/** Returns the first folder that it created, if it is recursive. */
export function mkdir(path: unknown, options?: { recursive?: boolean; mode?: number }): string | undefined {
  const existing = inodeAt(absolute(path));
  if (existing?.isDirectory && options?.recursive) return undefined;
  if (existing !== undefined) throw fileError("EEXIST", "mkdir", pathText(path));

  const parent = paths.dirname(absolute(path));
  const firstCreated =
    options?.recursive && missingPathCode(absolute(path)) === "ENOENT" ? mkdir(parent, options) : undefined;
  create("mkdir", "mkdir", path, typeof options === "object" ? options?.mode : options);
  return options?.recursive ? (firstCreated ?? absolute(path)) : undefined;
}

export function mkdtemp(prefix: string): string {
  // Adding 1 and dropping the first digit pads the suffix to six base-36 digits.
  const padded = Math.floor((1 + host.random()) * 36 ** 6);
  const path = prefix + padded.toString(36).slice(1);
  mkdir(path);
  return path;
}

export function readdir(path: unknown, options?: unknown): unknown[] {
  if (!find(path, "scandir").isDirectory) throw fileError("ENOTDIR", "scandir", pathText(path));
  const { recursive, withFileTypes } = optionsOf(options);
  const folder = absolute(path);
  const names = (recursive ? below : children)(folder).map((full) => paths.relative(folder, full));
  if (!withFileTypes) return names;
  return names.map((name) => {
    const parentPath = paths.join(pathText(path), paths.dirname(name));
    return Object.assign(new Dirent(find(`${folder}/${name}`, "scandir")), {
      name: paths.basename(name),
      parentPath,
      path: parentPath,
    });
  });
}

export const opendir = (path: unknown, options?: object): Dir =>
  new Dir(path, readdir(path, { ...options, withFileTypes: true }));

export function unlink(path: unknown): void {
  if (find(path, "unlink").isDirectory) throw fileError("EISDIR", "unlink", pathText(path));
  record({ op: "remove", path: absolute(path) });
}

export function rmdir(path: unknown, options?: { recursive?: boolean }): void {
  if (!find(path, "rmdir").isDirectory) throw fileError("ENOTDIR", "rmdir", pathText(path));
  const contents = below(absolute(path));
  if (contents.length > 0 && !options?.recursive) throw fileError("ENOTEMPTY", "rmdir", pathText(path));
  if (absolute(path) === "/") throw fileError("EPERM", "rmdir", pathText(path));
  for (const full of [...contents.reverse(), absolute(path)]) record({ op: "remove", path: full });
}

export function rm(path: unknown, options?: { recursive?: boolean; force?: boolean }): void {
  if (options?.force && !exists(path)) return;
  if (!find(path, "lstat").isDirectory) return unlink(path);
  if (options?.recursive) return rmdir(path, options);
  throw codedError("ERR_FS_EISDIR", `Path is a directory: rm returned EISDIR (is a directory) ${pathText(path)}`);
}

export function rename(from: unknown, to: unknown): void {
  const source = find(from, "rename", to);
  const sourcePath = absolute(from);
  const targetPath = pathInExistingFolder(to, "rename", from);
  const target = inodeAt(targetPath);
  if (target === source) return;

  const fail = (code: Parameters<typeof fileError>[0]): Error =>
    fileError(code, "rename", pathText(from), pathText(to));
  const movesIntoItself = targetPath.startsWith(`${sourcePath}/`);
  if (movesIntoItself) throw fail("EINVAL");
  if (target !== undefined && target.isDirectory !== source.isDirectory) {
    throw fail(source.isDirectory ? "ENOTDIR" : "EISDIR");
  }
  if (target?.isDirectory && below(targetPath).length > 0) throw fail("ENOTEMPTY");

  record({ op: "rename", path: sourcePath, to: targetPath });
}

export function link(from: unknown, to: unknown): void {
  const inode = find(from, "link", to);
  if (exists(to) || inode.isDirectory) {
    throw fileError(exists(to) ? "EEXIST" : "EPERM", "link", pathText(from), pathText(to));
  }
  requireSpace("link", pathText(from), pathText(to));
  record({ op: "link", path: pathInExistingFolder(to, "link", from), inode: inode.number });
}
