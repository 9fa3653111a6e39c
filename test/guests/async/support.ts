import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll } from "vitest";
import { bundleNode } from "../../../sim/guests/async/bundle.ts";
import { computationsFor } from "../../../sim/guests/async/computations.ts";
import { openNode } from "../../../sim/guests/async/define.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import { textOfObject } from "../../../sim/scenario/object.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";

/** Returns a function that writes files into a new folder. The folders are removed after the calling file's tests. */
export function folders(): (files?: { [name: string]: string }) => string {
  const root = mkdtempSync(join(tmpdir(), "splitbrain-async-"));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  return (files = {}) => {
    const folder = mkdtempSync(join(root, "case-"));
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    return folder;
  };
}

export const load = (path: string, glue?: string): AnyProtocol => openNode(bundleNode(path, glue)).protocol;

/** A module whose main function has this body. Its first line is line 1 of the file. */
export const moduleOf = (body: string, declaration = "{ operations: [] }"): string =>
  `import { defineNode } from "splitbrain"; export default defineNode(async (node) => { ${body}\n}, ${declaration});`;

/** Runs a scenario, and collects what the nodes print. */
export function simulate(protocol: AnyProtocol, scenario: object = {}) {
  const { text } = textOfObject({ version: 2, protocol, name: "test", nodes: 1, duration: "5s", ...scenario });
  const parsed = parseScenario(text, { file: "test", protocols: () => protocol, protocolNames: [protocol.name] });
  const lines: string[] = [];
  const sink = {
    event() {},
    annotation: (annotation: any) => void (annotation.type === "log" && lines.push(annotation.text)),
  };
  const { result, history } = run(parsed, { sinks: [sink] });
  return { ...result, history, lines };
}

/** Runs a program as `node ENTRY` would in its folder, with these files on its disk. Returns what it prints. */
export function simulateProject(root: string, entry: string, files: readonly string[] = []): string[] {
  const glue = moduleOf(`process.argv[1] = "/app/${entry}"; await import("./${entry}");`);
  const { protocol, program } = openNode(bundleNode(join(root, "node.ts"), glue, { root }));
  Object.assign(program, {
    computations: computationsFor(
      program.sources,
      files.map((name) => join(root, name)),
    ),
  });
  return simulate(protocol).lines;
}
