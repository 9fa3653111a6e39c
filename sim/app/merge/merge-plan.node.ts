/** From the journal of a shard back to the plan of its hunt, on a machine that may have neither the scenario nor its module. */
import { existsSync } from "node:fs";
import { bundleFile, isNodeBundle } from "../../guests/async/bundle.ts";
import { isDeployment, relocated } from "../../services/host/module.ts";
import { basename, resolve } from "node:path";
import type { CampaignPlan, PlannedModule } from "../../campaign/jobs/job.ts";
import { journalHeader } from "../../campaign/journal/journal.ts";
import type { MergedShards } from "../../campaign/journal/merge.ts";
import { commonScenario } from "../../campaign/jobs/scenario.ts";
import type { Registry } from "../../scenario/load.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { modulePathIn } from "../../scenario/services/state.ts";
import type { PlannedHunt } from "../hunt/plan.ts";
import { writeWhole } from "../files/output.node.ts";
import { registryOf } from "../load/loaded.ts";

type Checkout = Pick<MergedShards["campaign"], "module" | "folder">;

/** Services need their project: the one in this folder, or else the one that a shard ran in. */
function checkoutOf({ module, folder }: Checkout, file: string): Checkout {
  if (module === undefined || !isDeployment(module)) return { module, folder };
  const isElsewhere = existsSync(module.path) && !existsSync(resolve(folder, basename(file)));
  return isElsewhere ? { module, folder: module.path } : { module: relocated(module, resolve(folder)), folder };
}

/** What the shards were planned by. */
export async function planOfShards({ header, campaign }: { readonly header: MergedShards["header"]; readonly campaign: Pick<MergedShards["campaign"], "module" | "model" | "invariants" | "folder" | "slug" | "leftOut" | "notAsked"> }): Promise<PlannedHunt> {
  const { model, invariants, slug, leftOut, notAsked = [] } = campaign;
  const { module, folder } = checkoutOf(campaign, header.plan.file);
  const plan: CampaignPlan = { ...header.plan, module, model, invariants };
  const opened = await (await import("../load/open-modules.ts")).openModules(plan);
  const registry = registryOf(opened);
  const scenario = commonScenario(plan, header.firstSeed, registry);
  return { plan, firstSeed: header.firstSeed, scenario, loaded: { scenario, ...opened, registry, slug, folder: resolve(folder) }, registry, leftOut, notAsked, unmet: { needs: {}, asks: [] }, slug };
}

/**
 * The same plan for scenarios that are to be written to a folder. A failure's scenario names its module's file: where that is
 * not here, or is another by now, the module is written beside it.
 */
export async function planForFiles(given: PlannedHunt, folder: string): Promise<PlannedHunt> {
  const planned = withFile("invariants", withFile("model", given, folder), folder);
  const { plan, loaded, registry, slug } = planned;
  const { module } = plan;
  if (module === undefined || isDeployment(module) || (await isHere(module, loaded.folder, planned))) return planned;
  const text = isNodeBundle(module) ? bundleFile(module) : asModule(module);
  const name = `./${basename(writeWhole(resolve(folder, `${slug}.protocol.mjs`), text, "the protocol's module"))}`;
  const renamed = { ...edited(plan, ({ yaml }) => yaml.set("protocol", name)), module: { ...module, name } };
  return { ...planned, plan: renamed, loaded: { ...loaded, folder: resolve(folder) }, registry: { ...registry, [name]: registry[module.name] as Registry[string] } };
}

/** The same for the scenario's own model or invariants, which are named from wherever they lie. */
function withFile(key: "model" | "invariants", planned: PlannedHunt, folder: string): PlannedHunt {
  const { plan, loaded, slug } = planned;
  const module = plan[key];
  if (module === undefined) return planned;
  const there = resolve(loaded.folder, module.name);
  const path = existsSync(there) ? there
    : writeWhole(resolve(folder, `${slug}.${key}.mjs`), asModule(module), `the module of the ${key}`);
  return { ...planned, plan: edited(plan, (document) => document.yaml.setIn(modulePathIn(document, key), path)) };
}

function edited(plan: CampaignPlan, edit: (document: ScenarioDocument) => void): CampaignPlan {
  const withEdit = <Holder extends { readonly text: string }>(holder: Holder): Holder => {
    const document = new ScenarioDocument(holder.text, plan.file);
    edit(document);
    return { ...holder, text: document.yaml.toString({ lineWidth: 0 }) };
  };
  return { ...withEdit(plan), written: plan.written && withEdit(plan.written) };
}

async function isHere(module: PlannedModule, folder: string, { plan, firstSeed }: PlannedHunt): Promise<boolean> {
  if (!existsSync(resolve(folder, module.name))) return false;
  const { loadModuleOf } = await import("../load/module.node.ts");
  const here = await loadModuleOf(plan.file, module.name, folder).catch(() => undefined);
  const digestOf = (one: PlannedModule): unknown => journalHeader("", { ...plan, module: one }, firstSeed).plan.module?.digest;
  return here !== undefined && digestOf(here.bundled) === digestOf(module);
}

/** A bundle is the body of a function of `module`, `exports` and `require`; a file that others import has what it makes as its export. */
function asModule({ text, file }: PlannedModule): string {
  return `// Bundled from ${file} by \`splitbrain hunt\`.
import * as splitbrain from "splitbrain";
const module = { exports: {} };
(function (module, exports, require) {
${text}
})(module, module.exports, () => splitbrain);
const made = module.exports;
export default made.default ?? [made, ...Object.values(made)].find((one) => (one === made && Array.isArray(one)) || one?.onMessage !== undefined || one?.onRequest !== undefined || one?.next !== undefined || one?.specify !== undefined);
`;
}
