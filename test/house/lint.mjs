/**
 * `npm run lint`: runs oxlint and checks the formatting of every source file, except those in unformatted.txt, which are
 * older than both tools. If you move one of those, change its line there.
 *
 * oxlint-readable.json has three more rules, for every file but those in exempt.txt. That list only shrinks: remove a
 * file from it when you rewrite the file, and never add one.
 *
 *     --list          prints the file names and exits
 *     --format        rewrites the files with the formatter (`npm run format`)
 *
 * Exit codes: 0 clean; 1 the linter or the formatter found something; 2 one of them could not run.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const SOURCE = /\.[cm]?[jt]sx?$/;
/** Windows limits a command line to 32,767 characters. */
const FILES_AT_ONCE = 500;

class Unavailable extends Error {}

/** @returns {string[]} */
function sourcesIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (!entry.isDirectory()) return SOURCE.test(path) ? [path] : [];
    return entry.name.startsWith(".") || entry.name === "node_modules" ? [] : sourcesIn(path);
  });
}

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

function runTool(name, args, files) {
  const program = here(`../../node_modules/${name}/bin/${name}`);
  if (!existsSync(program)) throw new Unavailable(`${name} is not installed: \`npm install\``);
  let worst = 0;
  for (let at = 0; at < files.length; at += FILES_AT_ONCE) {
    const words = [program, ...args, ...files.slice(at, at + FILES_AT_ONCE)];
    worst = Math.max(worst, spawnSync(process.execPath, words, { stdio: "inherit" }).status ?? 2);
  }
  return worst;
}

const format = (files, mode) => runTool("oxfmt", ["-c", here("../../.oxfmtrc.json"), mode], files);

const oxlint = (files, config) => runTool("oxlint", ["-c", here(config), "--deny-warnings"], files);

const listedIn = (list) => new Set(readFileSync(`test/house/${list}`, "utf8").split(/\r?\n/));

function lint(files) {
  const exempt = listedIn("exempt.txt");
  const readable = files.filter((file) => !exempt.has(file));
  const linted = Math.max(oxlint(files, "oxlint.json"), oxlint(readable, "oxlint-readable.json"));

  const formatted = format(files, "--list-different");
  if (formatted === 1) console.error("\nThe files above are not formatted. Run `npm run format`.");
  return Math.max(linted, formatted);
}

try {
  const { values } = parseArgs({
    options: {
      list: { type: "boolean", default: false },
      format: { type: "boolean", default: false },
    },
  });
  const old = listedIn("unformatted.txt");
  const files = sourcesIn(".").filter((file) => !old.has(file));
  if (values.list) for (const file of files) console.log(file);
  else if (files.length > 0) process.exitCode = values.format ? format(files, "--write") : lint(files);
} catch (error) {
  if (!(error instanceof Unavailable || String(Object(error).code).startsWith("ERR_PARSE_ARGS"))) throw error;
  console.error(`error: ${Object(error).message}`);
  process.exitCode = 2;
}
