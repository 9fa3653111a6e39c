/**
 * Reads the manual from the repository: the Markdown files at its top and in `FOLDERS`, and whatever those link to. A
 * linked source file, picture or folder gets a generated page, so that the link also works on the site. A "staged" path
 * is a file's path in the VitePress project.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { GLOSSARY, glossaryPage } from "./glossary.ts";
import { homePage } from "./home.ts";
import { folderPage, isPicture, stagedPath } from "./paths.ts";
import { linkedPaths, type Pages } from "./sidebar.ts";

export interface Manual {
  /** The Markdown files as written, by their paths in the repository. */
  readonly pages: Pages;
  /** The input of VitePress, by staged path. */
  readonly files: ReadonlyMap<string, string | Uint8Array>;
  /** The names of the bundled scenarios, such as `raft/steady`. */
  readonly scenarios: readonly string[];
}

const FOLDERS = ["sim", "protocols", "scenarios", "viz", "test"];
const HIGHLIGHTED = /\.(ts|js|json|yaml|yml|sql|sh|c)$/;
/** The pages whose text is transformed for the site. */
const REWRITES: Readonly<Record<string, (text: string) => string>> = {
  "README.md": homePage,
  [GLOSSARY]: glossaryPage,
};

export function readManual(root: string): Manual {
  const topLevel = namesIn(root, "").filter((name) => !name.endsWith("/") || FOLDERS.includes(name.slice(0, -1)));
  const paths = topLevel.flatMap((name) => filesAt(root, name));
  const pages = new Map(paths.filter((path) => path.endsWith(".md")).map((path) => [path, textOf(root, path)]));
  const files = new Map<string, string | Uint8Array>(
    [...pages].map(([path, text]) => [stagedPath(path), REWRITES[path]?.(text) ?? text]),
  );
  const scenarios = paths.flatMap((path) => /^scenarios\/(.*)\.yaml$/.exec(path)?.[1] ?? []);

  // Generate a page for each link to something other than Markdown. A broken link gets none.
  for (const path of new Set([...pages].flatMap(([page, text]) => linkedPaths(page, text)))) {
    const stat = statSync(join(root, path), { throwIfNoEntry: false });
    if (stat === undefined || path.endsWith(".md")) continue;
    if (isPicture(path)) files.set(path, readFileSync(join(root, path)));

    const staged = stat.isDirectory() ? folderPage(path) : stagedPath(path);
    if (files.has(staged)) continue;
    const body = stat.isDirectory() ? folderBody(root, path, scenarios) : fileBody(root, path, scenarios);
    files.set(staged, `---\nsearch: false\n---\n\n# \`${path}\`\n\n${body}\n`);
  }
  return { pages, files, scenarios };
}

/** The paths of a folder's entries. Those of folders end in a slash. */
function namesIn(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !name.startsWith(".") && name !== "node_modules")
    .map((entry) => posix.join(folder, entry.name) + (entry.isDirectory() ? "/" : ""))
    .toSorted();
}

function filesAt(root: string, path: string): string[] {
  return path.endsWith("/") ? namesIn(root, path).flatMap((name) => filesAt(root, name)) : [path];
}

function textOf(root: string, path: string): string {
  return new TextDecoder().decode(readFileSync(join(root, path))).replace(/\r\n?/g, "\n");
}

const scenarioAt = (path: string, scenarios: readonly string[]): string | undefined =>
  scenarios.find((name) => path === `scenarios/${name}.yaml`);

function folderBody(root: string, folder: string, scenarios: readonly string[]): string {
  return namesIn(root, folder)
    .map((path) => `- \`${scenarioAt(path, scenarios) ?? path}\``)
    .join("\n");
}

function fileBody(root: string, path: string, scenarios: readonly string[]): string {
  if (isPicture(path)) return `![${path}](./${posix.basename(path)})`;
  const text = textOf(root, path).trimEnd();
  // The fence must be longer than any run of backticks in the text.
  const fence = "`".repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map((run) => run.length)) + 1);
  const scenario = scenarioAt(path, scenarios);
  const runCommand = scenario === undefined ? "" : `\`\`\`sh\nsplitbrain run ${scenario}\n\`\`\`\n\n`;
  return `${runCommand}${fence}${HIGHLIGHTED.exec(path)?.[1] ?? "text"}\n${text}\n${fence}`;
}
