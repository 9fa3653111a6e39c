/** `splitbrain new`: a small working file to start from. */
import type { Args, Command } from "../command.ts";
import { options } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { paragraph, type Terminal } from "../output/terminal.ts";
import { programName, shellQuoted } from "../../platform/program.ts";

const kinds = ["services", "example", "node", "protocol", "extension", "system", "architecture", "crdt", "scenario", "ci", "devcontainer"] as const;
type Kind = (typeof kinds)[number];

const currentName = (kind: string): string => (kind === "workflow" ? "ci" : kind);

interface NewFile {
  readonly name: string;
  readonly text: string;
}

export const newCommand: Command = {
  name: "new",
  usage: "new <kind> [name]",
  summary: "Create a service, protocol, scenario or CI workflow from a template",
  positionals: {
    kind: { type: "string", choices: [...kinds, "workflow"], coerce: currentName, describe: `One of ${kinds.join(", ")}; workflow is the old name of ci` },
    name: { type: "string", describe: "The name to use for it and its files" },
  },
  options: {
    from: { type: "string", requiresArg: true, describe: "With services: map this Docker Compose file to a scenario" },
    images: { type: "boolean", describe: "With --from: run the project's images, and not installed programs" },
    test: { type: "string", requiresArg: true, describe: "With --images: the folder or command of the suite to run" },
    out: { ...options.out, describe: "Folder for the new files", defaultDescription: "the current folder" },
    json: options.json,
    quiet: { ...options.quiet, describe: "Do not list the new files and the next steps" },
  },
  examples: [["$0 new services shop", "Create an API, a worker and a test, with one bug to find"],
    ["$0 new services --from compose.yaml --images", "Write a scenario and a first test for your own services"],
    ["$0 new extension my-raft", "Create a Raft with a new message, timer and invariant, and a scenario"],
    ["$0 new crdt cart", "Create a replicated set with `defineCrdt`, and a scenario"],
    ["$0 new example lost-update", "Copy a service that uses a real PostgreSQL server, with one bug to find"], ["$0 new node kv", "Create an HTTP key-value service, a scenario and a test"], ["$0 new protocol ring-election", "Create a TypeScript protocol, a scenario and a property test"], ["$0 new system shop", "Create a protocol with node roles and a client program"], ["$0 new ci", "Create a GitHub Actions workflow that hunts the project's scenarios"]],

  async run(args, terminal) {
    const kind = args.text("kind") as Kind;
    if (args.isGiven("test") && !args.flag("images"))
      throw new UsageError("--test needs --from and --images", "Add `--from compose.yaml --images`.");
    if (args.isGiven("from")) return fromCompose(kind, args, terminal);
    if (args.flag("images")) throw new UsageError("--images needs --from", "Add `--from compose.yaml`.");
    const name = checkedName(args.text("name") ?? usualNames[kind]);
    const folder = args.text("out") ?? ".";
    const workflow = kind === "ci" ? (await import("../../scaffold/ci/workflow.node.ts")).projectWorkflow(folder, name) : undefined;
    const files = (await filesOf(kind, name, folder)).map((file) => ({ ...file, text: workflow?.text ?? file.text }));
    if (kind === "ci")
      files[0] = (await import("../../scaffold/ci/repository.node.ts")).atRepositoryRoot(folder, files[0]!);
    const paths = await writeNewFiles(folder, files);
    if (args.flag("json")) terminal.print(JSON.stringify({ version: 1, files: paths }, null, 2));
    else if (workflow !== undefined && !args.flag("quiet"))
      terminal.print([`Wrote ${paths[0]}.`, ...workflow.notes].map((one) => paragraph(one, terminal.columns)).join("\n"));
    else if (kind === "ci" && !args.flag("quiet")) terminal.print(await ciSteps(paths, folder, terminal.columns));
    else if (kind === "devcontainer" && !args.flag("quiet"))
      terminal.print((await import("../../scaffold/devcontainer.ts")).devcontainerSteps(paths[0] as string, folder).map((one) => (one.startsWith(" ") ? one : paragraph(one, terminal.columns))).join("\n\n"));
    else if (kind === "architecture" && !args.flag("quiet")) terminal.print(await architectureSteps(paths, terminal.columns));
    else if (kind === "example" && !args.flag("quiet")) terminal.print((await import("../../scaffold/example.node.ts")).exampleSteps(paths));
    else if (!args.flag("quiet")) terminal.print(kind === "services" ? servicesSteps(paths, await missingPackages(folder, ["vitest"])) : nextSteps(kind, paths, hasTest(kind) ? await missingPackages(folder, ["vitest"]) : []));
    return exitCodes.pass;
  },
};

async function fromCompose(kind: Kind, args: Args, terminal: Terminal): Promise<number> {
  if (kind !== "services") throw new UsageError(`new ${kind} has no option --from`, "Use `new services --from FILE`.");
  const { importCompose, importSteps } = await import("../../services/compose/import/import.node.ts");
  const [name, folder] = [checkedName(args.text("name") ?? "services"), args.text("out") ?? "."];
  const imported = importCompose(args.text("from") as string, name, folder, args.flag("images"), args.text("test"));
  const { files, notes } = imported;
  const paths = await writeNewFiles(folder, files);
  const { hideSecretFiles } = await import("../../app/files/git-ignore.ts");
  hideSecretFiles(folder, files.flatMap((file) => (file.isSecret ? file.name : [])));
  if (args.flag("json")) terminal.print(JSON.stringify({ version: 1, files: paths, notes }, null, 2));
  else if (!args.flag("quiet")) terminal.print(importSteps(paths, imported, terminal.columns));
  return exitCodes.pass;
}

/** A test lies beside what one is to change oneself. */
const hasTest = (kind: Kind): boolean => kind === "node" || kind === "protocol" || kind === "system";

const usualNames: { readonly [K in Kind]: string } = { services: "shop", example: "lost-update", node: "my-node", protocol: "my-protocol", system: "my-system", scenario: "my-scenario", ci: "hunt",
  extension: "my-raft", architecture: "dual-write", crdt: "my-crdt", devcontainer: "devcontainer" };

async function filesOf(kind: Kind, name: string, folder: string): Promise<NewFile[]> {
  const fill = (template: string): string => template.replaceAll("NAME", name);
  if (kind === "ci") {
    const { workflowPath, workflowTemplate } = await import("../../scaffold/workflow.ts");
    return [{ name: fill(workflowPath), text: fill(workflowTemplate) }];
  }
  if (kind === "devcontainer") return [(await import("../../scaffold/devcontainer.ts")).devcontainerFile(folder)];
  if (kind === "example") return (await import("../../scaffold/example.node.ts")).exampleFiles(name);
  if (kind === "architecture") return (await import("../../scaffold/architectures.node.ts")).architectureFiles(name);
  if (kind === "extension") return (await import("../../scaffold/extension.node.ts")).extensionFiles(name);
  if (kind === "services") {
    const { servicesTemplates } = await import("../../scaffold/services.node.ts");
    return Object.entries(servicesTemplates).map(([path, template]) => ({ name: fill(path), text: fill(template) }));
  }
  if (kind === "crdt") {
    const { crdtTemplates } = await import("../../scaffold/crdt.ts");
    return Object.entries(crdtTemplates).map(([ending, template]) => ({ name: name + ending, text: fill(template) }));
  }
  if (kind === "node") {
    const { nodeScenarioTemplate, nodeTemplate, nodeTestTemplate, serviceTemplate } = await import("../../scaffold/async-node.node.ts");
    const templates = { ".ts": nodeTemplate, ".test.ts": nodeTestTemplate, "-service.mjs": serviceTemplate, ".yaml": nodeScenarioTemplate };
    return Object.entries(templates).map(([ending, template]) => ({ name: name + ending, text: fill(template) }));
  }
  const { protocolScenarioTemplate, protocolTemplate, protocolTestTemplate, scenarioTemplate } = await import("../../scaffold/protocol.ts");
  if (kind === "scenario") return [{ name: `${name}.yaml`, text: fill(scenarioTemplate) }];
  const { systemScenarioTemplate, systemTemplate } = await import("../../scaffold/system.ts");
  const [module, run] = kind === "system" ? [systemTemplate, systemScenarioTemplate] : [protocolTemplate, protocolScenarioTemplate];
  return [{ name: `${name}.ts`, text: fill(module) }, { name: `${name}.test.ts`, text: fill(protocolTestTemplate) }, { name: `${name}.yaml`, text: fill(run) }];
}

function checkedName(name: string): string {
  const bare = name.replace(/\.(ts|yaml|yml)$/, "");
  if (/^[a-z][a-z0-9-]*$/i.test(bare)) return bare;
  throw new UsageError(`'${name}' is not a valid name`, "Use letters, digits and hyphens, starting with a letter. To write to another folder, use --out.");
}

/** Writes all of the files or none; what exists already is left as it is, and refused. */
async function writeNewFiles(folder: string, files: readonly NewFile[]): Promise<string[]> {
  const { existsSync, mkdirSync } = await import("node:fs");
  const { createFiles } = await import("../../app/files/new-files.node.ts");
  const { dirname, join } = await import("node:path");
  const { withSchemaLine } = await import("../../scaffold/schema-line.node.ts");
  const paths = files.map((file) => join(folder, file.name));
  for (const path of paths) if (existsSync(path)) throw new UsageError(`${path} already exists, so no files were written`, "Choose another name: splitbrain new KIND NAME");
  try {
    for (const path of paths) mkdirSync(dirname(path), { recursive: true });
    createFiles(paths.map((path, index) => ({ path, text: withSchemaLine(path, files[index]!.text) })));
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}`);
  }
  return paths;
}

/** What the written test needs and the folder has not, as `npm install` takes it: this program from where it is. */
async function missingPackages(folder: string, wanted: readonly string[]): Promise<string[]> {
  const { existsSync, readFileSync } = await import("node:fs");
  const { dirname, join, resolve } = await import("node:path");
  const { packagePath } = await import("../../platform/package.node.ts");
  const above = (path: string): string[] => (dirname(path) === path ? [path] : [path, ...above(dirname(path))]);
  const folders = above(resolve(folder));
  const manifest = folders.map((one) => join(one, "package.json")).find((path) => existsSync(path));
  const isOwn = manifest !== undefined && (JSON.parse(readFileSync(manifest, "utf8")) as { readonly name?: string }).name === "splitbrain";
  const has = (name: string): boolean => folders.some((one) => existsSync(join(one, "node_modules", name)));
  return [...wanted.filter((name) => !has(name)), ...(isOwn || has("splitbrain") ? [] : [packagePath()])];
}

function servicesSteps(paths: readonly string[], missing: readonly string[]): string {
  const [scenario, test] = [paths.at(-1), paths.at(-2)].map((path) => shellQuoted(path as string));
  const install = missing.length > 0 ? [`  npm install --save-dev ${missing.map(shellQuoted).join(" ")}`] : [];
  const program = programName();
  return [
    ...["Wrote:", "", ...paths.map((path) => `  ${path}`), ""],
    ...["Without faults the test passes. A hunt finds the worker's bug:", "", `  ${program} run ${scenario}`,
      `  ${program} hunt ${scenario}`, ""],
    ...["The same hunt as an ordinary test:", "", ...install, `  npx vitest run ${test}`],
  ].join("\n");
}

/** For a project that has no scenario yet. */
async function ciSteps(paths: readonly string[], folder: string, columns: number): Promise<string> {
  const { notes } = (await import("../../scaffold/ci/installation.node.ts")).installation(folder);
  const noScenario = "No scenario was found, so edit its `hunt` step to name what it should test.";
  return [`Wrote ${paths[0]}.`, noScenario, ...notes].map((text) => paragraph(text, columns)).join("\n");
}

async function architectureSteps(paths: readonly string[], columns: number): Promise<string> {
  const names = (await import("../../scaffold/architectures.node.ts")).architectureExamples();
  const [broken, fixed] = paths.slice(-2).map(shellQuoted);
  const program = programName();
  return [
    ["Wrote:", "", ...paths.map((path) => `  ${path}`)].join("\n"),
    `The first design fails, and the second passes:\n\n  ${program} run ${broken}\n  ${program} run ${fixed}`,
    `Try the fixed design under random faults:\n\n  ${program} hunt ${fixed}`,
    paragraph(`These names select other examples: ${names.join(", ")}.`, columns),
  ].join("\n\n");
}

function nextSteps(kind: Kind, paths: readonly string[], missing: readonly string[]): string {
  const scenario = shellQuoted(paths.at(-1) as string);
  const test = shellQuoted(paths[1] ?? "");
  const steps = [`Wrote ${paths.length > 1 ? paths.slice(0, -1).join(", ") + " and " : ""}${paths.at(-1)}.`, "", `  ${programName()} run ${scenario}`, `  ${programName()} view ${scenario}`];
  const hunt = `  ${programName()} hunt ${shellQuoted(paths[0] as string)} --time 10s`;
  if (kind === "extension") steps.push("", "Search for a violation under random faults:", "", hunt);
  if (kind === "crdt") steps.push("", "Check the merge laws and the specification on random updates:", "", hunt);
  if (kind === "protocol" || kind === "system") steps.push("", "Check every schedule of a few operations and faults:", "", `  ${programName()} explore ${shellQuoted(paths[0] as string)}`);
  if (hasTest(kind)) steps.push("", `The test runs ${kind === "node" ? "30" : "500"} random scenarios with crashes, partitions and delays:`, "", ...(missing.length > 0 ? [`  npm install --save-dev ${missing.map(shellQuoted).join(" ")}`] : []), `  npx vitest run ${test}`);
  if (kind === "node") steps.push("", "Then turn fsync off, and let a hunt find the lost write:", "", `  ${programName()} hunt ${scenario} --set options.fsync=false`);
  else if (hasTest(kind)) steps.push("", "Then change a rule in the protocol and see which expectation fails.");
  return steps.join("\n");
}
