import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { describeEvent } from "../../../sim/explain/event.ts";
import { findProgram } from "../../../sim/services/servers/programs.ts";
import { Loader } from "../../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../../sim/services/host/protocol.ts";
import type { RunOptions } from "../../../sim/run/run.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { outsiders } from "../../../sim/world/endpoints.ts";
import { ROOT } from "../../house/source.ts";
import { folders } from "../../guests/async/support.ts";

/** Without PostgreSQL and Redis it is skipped, or fails if SPLITBRAIN_REQUIRE_PROGRAMS=1. */
export function serverTest(name: string, body: () => Promise<void> | void, options = {}): void {
  test(name, options, async ({ skip }) => {
    try {
      found ??= [findProgram("postgres"), findProgram("redis")];
    } catch (error) {
      if (process.env["SPLITBRAIN_REQUIRE_PROGRAMS"] === "1") throw error;
      skip((error as Error).message);
    }
    await body();
  });
}

let found: unknown;

/** Returns a function that writes files into a new folder, where they can import our packages. */
export function projects(): (files?: { [name: string]: string }) => string {
  const create = folders();
  return (files) => {
    const folder = create(files);
    symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
    return folder;
  };
}

/** For an example whose client library is not among our packages. */
export function installPackages(folder: string): void {
  execFileSync("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: folder });
}

/** Returns a function that runs a scenario in a folder. `events` has one line for each message and emitted event. */
export function simulator(folder: string) {
  const protocol = servicesProtocol(new Loader(folder));
  return (scenario: object, options: Partial<RunOptions> = {}) => {
    const text = JSON.stringify({ version: 2, name: "test", duration: "10s", ...scenario });
    const parsed = parseScenario(text, { file: "test", protocols: () => protocol, protocolNames: [] });
    const names = { nodes: parsed.world.nodes, clients: outsiders(parsed.world) };
    const [lines, events]: [string[], string[]] = [[], []];
    const sink = {
      event: (event: TraceEvent) => void (/send|emit/.test(event.kind) && events.push(describeEvent(event, names))),
      annotation: (annotation: any) =>
        void (annotation.type === "log" && annotation.level !== "debug" && lines.push(annotation.text)),
    };
    const { result } = run(parsed, { sinks: [sink], ...options });
    const problems = result.expectations.flatMap(({ verdict, detail }) => (verdict === "pass" ? [] : [detail]));
    return { ...result, lines, events, problems };
  };
}
