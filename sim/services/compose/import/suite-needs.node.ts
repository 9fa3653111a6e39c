/** What a suite's own files say that it needs: a container engine, and variables. */
import { join, relative } from "node:path";
import { isFolder } from "../files.ts";
import { namesIn, textIn } from "./project-files.node.ts";

const SOURCE = /\.(py|go|rb|php|[cm]?[jt]s)$/;
const SKIPPED = /^(\.|node_modules$|vendor$|venv$|site-packages$)/;
const MAX_FILES = 500;
/** An import of a library that starts containers, or its path in a Go import list. */
const STARTS_CONTAINERS =
  /^.*(\b(import|from|require|use)\b|^\s*(\w+ )?").*\b(testcontainers|dockertest|dockerode)\b/im;
/** A read of an environment variable in Python, Go, PHP or Ruby (the first group), or in Node.js (the second). */
const READS_VARIABLE =
  /(?:environ(?:\.get)?|[Gg]etenv|LookupEnv|ENV(?:\.fetch)?)[[(]["']([A-Z][A-Z\d_]+)|process\.env\.([A-Z][A-Z\d_]+)/g;

function sourcesOf(folder: string): string[] {
  const paths = [folder];
  for (const path of paths) {
    if (paths.length < MAX_FILES && isFolder(path)) {
      paths.push(...namesIn(path).flatMap((name) => (SKIPPED.test(name) ? [] : join(path, name))));
    }
  }
  // pytest loads this file from the folder above, too.
  return [...paths.filter((path) => SOURCE.test(path)), join(folder, "..", "conftest.py")];
}

/**
 * Notes for a suite that starts containers, or reads variables that `command` does not set. Variables are not listed
 * for a folder with package.json, because that has the application's code too.
 */
export function notesOnNeeds(root: string, folder: string, command: string): string[] {
  const files = sourcesOf(folder).map((path) => ({ path, text: textIn(path) }));
  const starter = files.find(({ text }) => STARTS_CONTAINERS.test(text));
  const testFiles = namesIn(folder).includes("package.json") ? [] : files;
  const read = testFiles.flatMap(({ text }) =>
    [...text.matchAll(READS_VARIABLE)].map(([, name, nodeName]) => name ?? nodeName),
  );
  const unset = [...new Set(read)].filter((name) => !command.includes(`${name}=`)).slice(0, 10);
  const containers = (path: string): string =>
    `The suite starts its own containers (${relative(root, path).replaceAll("\\", "/")}). A run has no Docker ` +
    "engine, so point the tests at the scenario's services, or choose other tests with --test.";
  const variables = `The suite reads ${unset.join(", ")}, which its command does not set. Add what it needs to \`test.env\`.`;
  return [...(starter ? [containers(starter.path)] : []), ...(unset.length > 0 ? [variables] : [])];
}
