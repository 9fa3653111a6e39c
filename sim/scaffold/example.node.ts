/** `splitbrain new example NAME`: a copy of one of the services in sim/services/servers/examples. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { UsageError } from "../input/usage-error.ts";
import { packagePath } from "../platform/package.node.ts";
import { programName, shellQuoted } from "../platform/program.ts";
import { clusterSteps, NATS_SERVER, serverInstallation } from "./cluster-examples.node.ts";

export function exampleFiles(name: string): { readonly name: string; readonly text: string }[] {
  const folder = packagePath("sim/services/servers/examples");
  const examples = readdirSync(folder).sort();
  if (!examples.includes(name)) {
    throw new UsageError(`there is no example '${name}'`, `The examples are ${examples.join(", ")}.`);
  }
  return readdirSync(join(folder, name), { recursive: true, encoding: "utf8" })
    .filter((path) => !path.includes("node_modules") && statSync(join(folder, name, path)).isFile())
    .toSorted()
    .map((path) => ({ name: join(name, path), text: readFileSync(join(folder, name, path), "utf8") }));
}

/** The text to print after the example's files were written to `paths`: their list, and the commands to try next. */
export function exampleSteps(paths: readonly string[]): string {
  const folder = dirname(paths[0] as string);
  const written = ["Wrote:", "", ...paths.map((path) => `  ${path}`), ""];
  if (paths.includes(join(folder, "compose.yaml"))) {
    const steps = [`  cd ${shellQuoted(folder)}`, `  ${programName()} new services --from compose.yaml --images`];
    return [...written, "It is a Compose project. Import it:", "", ...steps].join("\n");
  }
  const scenario = join(folder, "scenario.yaml");
  // The first indented key of the scenario is the name of its service.
  const service = /^ +(\w+):/m.exec(readFileSync(scenario, "utf8"))?.[1];
  const hunt = `  ${programName()} hunt ${shellQuoted(scenario)}`;
  const ofCluster = clusterSteps(folder);
  if (ofCluster !== undefined) return [...written, ofCluster].join("\n");
  return [
    ...written,
    ...(basename(folder) === "consumer" ? serverInstallation(NATS_SERVER) : []).map((text) => `${text}\n`),
    ...(paths.includes(join(folder, "package.json"))
      ? ["Install its packages, and hunt for its bug:", "", `  npm install --prefix ${shellQuoted(folder)}`, hunt, ""]
      : ["Hunt for its bug:", "", hunt, ""]),
    ...["With its fix, the hunt passes:", "", `${hunt} --set services.${service}.env.FIXED=1`],
  ].join("\n");
}
