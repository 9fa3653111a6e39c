import { relative } from "node:path";

/** A path as a person would write it: relative where it lies below the current folder. */
export function displayPath(path: string): string {
  const short = relative(process.cwd(), path);
  return short !== "" && !short.startsWith("..") ? short : path;
}
