/** Serves the user's modules to the viewer, with their source. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unescape } from "node:querystring";
import type { CarriedModule } from "../../../viz/model/navigation/carried.ts";
import { SERVED, type Served } from "../../../viz/step/served.ts";
import { sourceIndexOf } from "../../../viz/step/sourceIndex.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";

/** None if a browser cannot run them. */
export function modulesOf({ scenario, module, model, invariants }: LoadedScenario): CarriedModule[] {
  if (scenario.deployment !== undefined || isAsyncNode(scenario.protocol)) return [];
  const byKind = { protocol: module, model, invariants };
  return (["protocol", "model", "invariants"] as const).flatMap((kind) => {
    const { name, text, map } = byKind[kind]?.bundled ?? {};
    if (name === undefined || text === undefined || !map) return [];
    const sources = sourceIndexOf(map, (file) => (file.includes("node_modules/") ? undefined : unescape(file)));
    return [{ kind, name, text, sources }];
  });
}

/** The response to a path. `usual` is the response without modules; undefined for a file of the viewer. */
export function servedText(path: string, viewer: string, served: Served | undefined, usual: string | undefined) {
  if (served === undefined || served.modules.length === 0) return usual;
  if (path === `/${SERVED.all}`) return JSON.stringify(served);
  if (path === `/${SERVED.revision}`) return JSON.stringify(served.revision);
  if (path !== "/index.html") return usual;
  return (usual ?? readFileSync(join(viewer, path), "utf8")).replace("</head>", `<meta name="${SERVED.meta}"></head>`);
}
