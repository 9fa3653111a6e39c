/** Finds programs on the user's PATH. */
import { builtin } from "../../platform/machine.ts";

interface Status {
  readonly size: number;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  isFile(): boolean;
  isDirectory(): boolean;
}

export function statusOf(path: string): Status | undefined {
  try {
    return builtin("fs").statSync(path);
  } catch {
    return undefined;
  }
}

export const isFile = (path: string): boolean => statusOf(path)?.isFile() === true;

/** The folders that exist. `npx` adds one for each parent of the current folder. */
export const pathFolders = (): string[] =>
  [...new Set((process.env["PATH"] ?? "").split(":"))].filter(
    (folder) => folder.startsWith("/") && statusOf(folder)?.isDirectory(),
  );

export function findIn(files: readonly string[], folders = pathFolders()): string | undefined {
  return files.flatMap((file) => folders.map((folder) => builtin("path").join(folder, file))).find(isFile);
}

export const isBelow = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);
