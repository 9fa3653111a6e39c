/** `splitbrain new services --from compose.yaml`: a scenario and a first test for an existing project. */
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { Document, isScalar, visit, type YAMLMap } from "yaml";
import { UsageError } from "../../exit.ts";
import { paragraph, wrap } from "../../output/terminal.ts";
import { programName, shellQuoted } from "../../program.ts";
import { containerOf } from "./container.ts";
import type { Mapped, Paths } from "./mapped.ts";
import { isFolder, readProject } from "./project.ts";
import { servicesOf } from "./services.ts";

export interface Imported {
  /** The scenario comes last. */
  readonly files: readonly { readonly name: string; readonly text: string }[];
  /** What could not be mapped, and what remains to be done. */
  readonly notes: readonly string[];
}

const COMMENT_COLUMNS = 110;

export function importCompose(path: string, name: string, out: string): Imported {
  const project = readProject(path);
  const containers = new Map([...project.services].map(([key, service]) => [key, containerOf(service, project)]));
  const contexts = [...containers.values()].flatMap(({ context }) => context ?? []).filter(isFolder);
  const root = commonFolder(project.folder, contexts);
  const paths = pathsFrom(root);
  const { mapped, notes: omitted } = servicesOf(containers, paths);
  if (mapped.size === 0)
    throw new UsageError(`no service of ${path} can be mapped`, [...project.notes, ...omitted].join("\n"));

  const urls = [...mapped].flatMap(([service, { endpoint }]) =>
    endpoint === undefined ? [] : [`http://${service}:${endpoint}`],
  );
  const notes = [
    ...project.notes,
    ...omitted,
    ...(Object.keys(project.variables).length > 0
      ? ["Values from .env may be copied here. Remove any secrets before you commit this file."]
      : []),
    ...(urls.length === 0 ? [`No program has a port, so ${name}.sim.ts checks nothing until you add to it.`] : []),
  ];
  const folder = pathsFrom(resolve(out)).written(root);
  const scenario = {
    version: 1,
    name: `The services of ${basename(path)}`,
    ...(folder !== "." && { folder }),
    services: Object.fromEntries([...mapped].map(([service, { keys }]) => [service, keys])),
    test: paths.written(resolve(out, `${name}.sim.ts`)),
    duration: "20s",
    workload: { clients: 2, rate: "2/s" },
  };
  return {
    files: [
      { name: `${name}.sim.ts`, text: testText(urls) },
      { name: `${name}.yaml`, text: scenarioText(scenario, notes, mapped) },
    ],
    notes: [...notes, ...[...mapped].flatMap(([service, one]) => one.notes.map((note) => `${service}: ${note}`))],
  };
}

/** Programs see only one folder, so it must contain every build context. */
function commonFolder(folder: string, others: readonly string[]): string {
  const hasAll = others.every((other) => relative(folder, other).split(sep)[0] !== "..");
  return hasAll ? folder : commonFolder(dirname(folder), others);
}

function pathsFrom(root: string): Paths {
  const below = (path: string): string => relative(root, path).replaceAll(sep, "/");
  return {
    written: (path) => (below(path) === "" ? "." : below(path).replace(/^(?!\.\.(\/|$))/, "./")),
    seen: (path) => join("/app", below(path)).replaceAll(sep, "/"),
  };
}

function scenarioText(scenario: object, notes: readonly string[], mapped: ReadonlyMap<string, Mapped>): string {
  const document = new Document(scenario, { aliasDuplicateObjects: false });
  const comment = (lines: readonly string[]): string | null =>
    lines.map((line) => ` ${wrap(line, COMMENT_COLUMNS, "   ")}`).join("\n") || null;
  document.commentBefore = comment(notes);
  for (const { key } of (document.get("services") as YAMLMap).items)
    if (isScalar(key)) key.commentBefore = comment(mapped.get(String(key.value))?.notes ?? []);
  visit(document, { Seq: (_, list) => void (list.flow = true) });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

const testText = (urls: readonly string[]): string => `// A first test: every service responds again after the faults.
// Replace it with your own requests, and with assertions on what they must leave behind.
import assert from "node:assert/strict";

const urls: string[] = [${urls.map((url) => JSON.stringify(url)).join(", ")}];

async function statusOf(url: string): Promise<number> {
  const response = await fetch(url, { redirect: "manual", signal: AbortSignal.timeout(2000) });
  await response.arrayBuffer();
  return response.status;
}

/** One operation. An error other than a failed assertion only counts as a failed operation. */
export async function client() {
  for (const url of urls) {
    const status = await statusOf(url);
    if (status >= 500) throw new Error(\`\${url} returned \${status}\`);
  }
}

/** Runs after the workload and the faults, and is retried until it passes. */
export async function check() {
  for (const url of urls) {
    const status = await statusOf(url);
    assert.ok(status < 500, \`\${url} returned \${status}\`);
  }
}
`;

export function importSteps(paths: readonly string[], notes: readonly string[], columns: number): string {
  const scenario = shellQuoted(paths.at(-1) as string);
  const items = notes.map((note) => `- ${wrap(note, columns - 2, "  ")}`);
  return [
    paragraph(`Wrote ${paths.join(" and ")}.`, columns),
    ...(items.length > 0 ? [`The scenario has these notes as comments:\n\n${items.join("\n")}`] : []),
    "Run it without faults, and then with random ones:",
    `  ${programName()} run ${scenario}\n  ${programName()} hunt ${scenario}`,
  ].join("\n\n");
}
