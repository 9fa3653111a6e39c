/**
 * Each test file states its tier in vitest's `@module-tag` comments. vitest reads those only after it has loaded a file,
 * so the files are selected here. The nightly's scripts import this too, and Node.js 20 cannot load TypeScript.
 */
import { readdirSync, readFileSync } from "node:fs";

/** A file runs in the part of `.ci/run` of the first of these tags that it has, and in `long` if it has none. */
export const FILE_TAGS = {
  core: "Runs in `npm test`.",
  "real-time": "Runs clusters on the wall clock, so it runs alone.",
  package: "Installs the package.",
  extended: "Runs in `.ci/run` only if that part is named.",
  browser: "Needs Chromium.",
  programs: "Needs Linux and a C compiler, a server or another program.",
};

export const CI_PARTS = [...Object.keys(FILE_TAGS), "long"];

const textOf = (/** @type {string} */ file) => readFileSync(new URL(`../${file}`, import.meta.url), "utf8");

export const testFiles = readdirSync(new URL(".", import.meta.url), { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".test.ts") && !name.includes("node_modules"))
  .map((name) => `test/${name.replaceAll("\\", "/")}`)
  .toSorted();

/** vitest reads a tag in a line comment and in a block comment. */
export const tagsIn = (/** @type {string} */ text) =>
  Array.from(text.matchAll(/^\s*(?:\/\/|\/?\*+)\s*@module-tag\s+([\w/-]+)/gm), ([, tag]) => tag);

/** @param {string} file */
export const tagsOf = (file) => tagsIn(textOf(file));

/** @param {string} file */
export function partOf(file) {
  const tags = tagsOf(file);
  return CI_PARTS.find((part) => tags.includes(part)) ?? "long";
}

/** @param {readonly string[]} parts */
export const filesOfParts = (parts) => testFiles.filter((file) => parts.includes(partOf(file)));

const RECORDED = new Map(
  Array.from(textOf("test/cpu-seconds.txt").matchAll(/(\S+) (\S+)/g), ([, file, seconds]) => [file, Number(seconds)]),
);

/** A file's CPU time in one run of `.ci/run`. It orders the files, and never selects them. */
export const cpuSecondsOf = (/** @type {string} */ file) => RECORDED.get(file);
