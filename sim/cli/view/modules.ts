/** Serves the user's modules to the viewer, with their source. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { unescape } from "node:querystring";
import type { CarriedModule } from "../../../viz/model/navigation/carried.ts";
import { SERVED, type Served } from "../../../viz/step/served.ts";
import { sourceIndexOf } from "../../../viz/step/sourceIndex.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import { protocolModulesOf, type LoadedScenario } from "../../app/load/loaded.ts";
import { codeDigest } from "../../app/load/project.node.ts";
import { modulePath } from "../../app/load/scenario-source.node.ts";
import { folderOfTrace, headerOf } from "../../app/load/subject.node.ts";
import type { PlannedModule } from "../../campaign/jobs/job.ts";

/** None if a browser cannot run them. */
export function modulesOf(loaded: LoadedScenario): CarriedModule[] {
  const { scenario, model, invariants } = loaded;
  if (scenario.deployment !== undefined || isAsyncNode(scenario.protocol)) return [];
  const protocolModules = protocolModulesOf(loaded).filter(({ protocol }) => !isAsyncNode(protocol));
  return [
    ...protocolModules.flatMap(({ bundled }) => carried("protocol", bundled)),
    ...carried("model", model?.bundled),
    ...carried("invariants", invariants?.bundled),
  ];
}

export function carried(
  kind: CarriedModule["kind"],
  { name, text, map }: Partial<PlannedModule> = {},
): CarriedModule[] {
  if (name === undefined || text === undefined) return [];
  if (!map) return [{ kind, name, text }];
  const sources = sourceIndexOf(map, (file) => (file.includes("node_modules/") ? undefined : unescape(file)));
  return [{ kind, name, text, sources }];
}

/** The modules that a trace ran, if all are here and unchanged. A trace may come from anyone, so they are only compiled. */
export async function modulesOfTrace(path: string, say: (text: string) => void): Promise<CarriedModule[]> {
  // A sweep's page imports this file too, and needs no bundler.
  const { bundleModule } = await import("../../app/load/module.node.ts");
  const header = headerOf(path);
  const found: CarriedModule[] = [];
  for (const { kind, name, digest } of header.origin?.modules ?? []) {
    const file = modulePath(folderOfTrace(header, path), name);
    const bundled = await bundleModule(file, kind === "invariants" ? "module of invariants" : kind).catch(
      () => undefined,
    );
    if (bundled === undefined || codeDigest(bundled) !== digest) {
      const problem = existsSync(file) ? "has changed" : "is missing";
      say(`note: ${JSON.stringify(name)} ${problem}, so the replay shows the recorded run, without What if.`);
      return [];
    }
    found.push(...carried(kind, { ...bundled, name }));
  }
  return found;
}

/** The response to a path. `usual` is the response without modules; undefined for a file of the viewer. */
export function servedText(path: string, viewer: string, served: Served | undefined, usual: string | undefined) {
  if (served === undefined || served.modules.length === 0) return usual;
  if (path === `/${SERVED.all}`) return JSON.stringify(served);
  if (path === `/${SERVED.revision}`) return JSON.stringify(served.revision);
  if (path !== "/index.html") return usual;
  return (usual ?? readFileSync(join(viewer, path), "utf8")).replace("</head>", `<meta name="${SERVED.meta}"></head>`);
}
