/**
 * Prepares the private layer: the real folder (`disk`) that takes a program's changes to its files. The layers below it
 * are the mounts of a `Layout`, which are never written, and of which the supervisor learns through operations.
 */
import { builtin } from "../../platform/machine.ts";
import type { Launch } from "./boot.ts";
import type { Operation } from "./messages.ts";
import { isBelow } from "./search-path.ts";
import { APP, mountFlags, SHARED_MEMORY, USER_ID, type Layer, type Layout } from "./view.ts";

/** The device number 8:0, as in /proc/self/mountinfo. */
const DISK = 0x800;
/** The folders with separate device numbers. MariaDB never syncs a log that is on the same device as /dev/shm. */
const DEVICES = [
  [SHARED_MEMORY, 0x1a],
  ["/dev", 0x18],
  ["/proc", 0x16],
  ["/sys", 0x17],
] as const;

function fieldsOf({ path, source, flags, uid, gid }: Layer): string[] {
  const bits = mountFlags.reduce((sum, flag, at) => (flags.includes(flag) ? sum + 2 ** at : sum), 0);
  const device = DEVICES.find(([folder]) => isBelow(path, folder))?.[1] ?? DISK;
  return [path, source, ...[bits, uid, gid, device].map(String)];
}

export function operationsFor({ layers, entries }: Layout): Operation[] {
  const owners = entries.flatMap(({ path, uid, gid, mode }) => [path === "/" ? "" : path, uid, gid, mode].map(String));
  return [
    { kind: "map", data: layers.flatMap(fieldsOf) },
    { kind: "owners", data: owners },
  ];
}

/**
 * Creates `path` below `disk`. It replaces any link on the way, which the kernel would follow into the real
 * machine.
 */
export function makeFolder(disk: string, path: string): void {
  const { chmodSync, lstatSync, mkdirSync, rmSync } = builtin("fs");
  let real = disk;
  for (const name of path.split("/")) {
    real = builtin("path").join(real, name);
    const status = lstatSync(real, { throwIfNoEntry: false });
    if (status?.isDirectory()) continue;
    if (status !== undefined) rmSync(real);
    mkdirSync(real);
    chmodSync(real, path === "/data" && name === "data" ? 0o700 : 0o755);
  }
}

export function writeSkeleton(disk: string, { folders, links }: Layout): void {
  for (const path of new Set(folders)) makeFolder(disk, path);
  for (const [path, target] of Object.entries(links)) builtin("fs").symlinkSync(target, disk + path);
}

/** Empties the folder except for the paths in `kept`. It follows no link. */
export function removeAllBut(folder: string, kept: readonly string[]): void {
  for (const entry of builtin("fs").readdirSync(folder, { withFileTypes: true })) {
    const path = `${folder}/${entry.name}`;
    if (kept.includes(path)) continue;
    if (entry.isDirectory() && kept.some((keptPath) => isBelow(keptPath, path))) removeAllBut(path, kept);
    else builtin("fs").rmSync(path, { recursive: true });
  }
}

/** The operation that sets the user and the working folder of a boot's first process. It precedes each start. */
export function firstUserOf({ user, cwd = APP }: Pick<Launch, "user" | "cwd">): Operation {
  const { uid = USER_ID, gid = USER_ID, groups = [] } = user ?? {};
  return { kind: "user", data: [cwd, ...[uid, gid, ...groups.toSorted((a, b) => a - b)].map(String)] };
}
