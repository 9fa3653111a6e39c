/** From a scenario's name on the command line to a checked scenario, with the protocol module that it may name. */
import { digestOfInput } from "../../campaign/journal/given.ts";
import { resolve } from "node:path";
import { isMap, visit, type Node } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import type { Registry } from "../../scenario/load.ts";
import type { ImageOptions } from "../../services/images/find.ts";
import { InputError, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides, type Override } from "../../scenario/reading/overrides.ts";
import { protocolsOf } from "../../scenario/parse.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { ModelModule } from "./model-module.node.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { ModuleReference, ProtocolModule } from "./module.node.ts";
import { notAScenario } from "../../input/kinds.ts";
import { isModuleName } from "../../input/module-name.ts";
import { configurationFileError } from "./configuration-file.ts";
import { findScenario } from "./namesake.node.ts";
import { readBeside, type ScenarioSource } from "./scenario-source.node.ts";
import { modulePathIn } from "../../scenario/services/state.ts";
import { noteInput } from "./inputs.node.ts";
import type { ProgramSettings } from "../../runtime/program-settings.ts";
import { loadText, located, registryOf, type LoadedScenario } from "./loaded.ts";
import type { Changes } from "../../scenario/load.ts";
import { withOrigin } from "./project.node.ts";
import { changedFieldWarnings } from "./changed-fields.ts";
import { noteScenario } from "../secrets/known.ts";

type Limit = Pick<ProgramSettings, "cpuLimitMs">;

export interface LoadOptions extends Limit {
  readonly seed: number | undefined;
  readonly mutant: string | undefined;
  readonly overrides: readonly Override[];
  /** These two are as in `ParseContext`. */
  readonly isOneRun?: boolean | undefined;
  readonly isReal?: boolean | undefined;
  /** Receives progress notes while a protocol module is checked. */
  readonly say?: ((text: string) => void) | undefined;
  /** Without it, an image is looked for only when it first boots, so a stored scenario loads without its images. */
  readonly images?: ImageOptions | undefined;
}

/** Throws an InputError with every mistake, the module's among them, or a UsageError where there is no such scenario. */
export async function loadScenario(name: string, options: LoadOptions): Promise<LoadedScenario> {
  return loadSource(await findScenario(name), options);
}

/** The same from a text that has been read already. */
export async function loadSource(source: ScenarioSource, options: LoadOptions): Promise<LoadedScenario> {
  try {
    const loaded = await load(source, options);
    const scenario = withOrigin(loaded.scenario, loaded, source.folder);
    return { ...loaded, scenario: source.namesake ? { ...scenario, namesake: source.namesake } : scenario };
  } catch (error) {
    const named = notAScenario(error, source.text, source.file);
    if (named !== error || !(error instanceof InputError)) throw named;
    throw configurationFileError(source.text, source.file) ?? error;
  }
}

async function load(source: ScenarioSource,
  { seed, mutant, overrides, isOneRun, isReal, say, images, cpuLimitMs }: LoadOptions): Promise<LoadedScenario> {
  const contents = new Map<string, string | undefined>();
  const files = (name: string) => {
    const content = readBeside(source, name);
    contents.set(name, content);
    return content;
  };
  const parse = (known: Registry, changes?: Changes): Scenario =>
    loadText({ text: source.text, file: source.file, protocols: known, files, writtenBy: source.writtenBy },
      { overrides, seed, mutant, isOneRun, isReal, ...changes });
  const named = protocolsOf(source.text, overrides);
  const references = named.filter(isModuleName).map((name) => referenceTo(name, source, overrides));
  const services = named.includes(SERVICES) ? [await loadServices(source)] : [];
  const [module, ...otherModules] = [...services, ...(await loadModules(references, () => parse(protocols)))];
  const modelName = moduleIn("model", source, overrides);
  const model = modelName === undefined ? undefined : await loadModel(referenceTo(modelName, source, overrides));
  const invariants = await loadInvariants(source, overrides);
  const modules = { module, otherModules, model, invariants, cpuLimitMs };
  const registry = registryOf(modules);
  const parsed = parse(registry);
  noteScenario(parsed);
  const scenario = withWarnings(parsed, invariants?.warnings ?? []);
  const renew = module && (() =>
    parse(registryOf({ ...modules, module: { ...module, protocol: module.renew() } })));
  const { slug, folder } = source;
  const inputDigest = () => digestOfInput(source.text, overrides, [...contents]);
  const loaded = { ...modules, registry, renew, parseWith: parse, slug, folder, inputDigest };
  if (scenario.deployment !== undefined && images !== undefined) {
    const parseWith = (more: readonly Override[], own: number | undefined): Scenario =>
      parse(registry, { overrides: [...overrides, ...more], seed: own });
    try {
      return { ...loaded, ...(await import("./deployment.ts")).prepareDeployment(scenario, parseWith, seed, images) };
    } catch (error) {
      throw located(error, loaded) ?? error;
    }
  }
  if (module === undefined || scenario.protocolName !== references[0]?.name) return { ...loaded, scenario };
  const warning = await (await import("./outside-state.ts")).outsideState(scenario, module.files, module.renew, say);
  const warnings = [...(warning === undefined ? [] : [warning]), ...changedFieldWarnings(module)];
  return { ...loaded, scenario: withWarnings(scenario, warnings) };
}

const withWarnings = (scenario: Scenario, more: readonly string[]): Scenario =>
  more.length === 0 ? scenario : { ...scenario, warnings: [...(scenario.warnings ?? []), ...more] };

async function loadInvariants(source: ScenarioSource, overrides: readonly Override[]) {
  const name = moduleIn("invariants", source, overrides);
  if (name === undefined) return undefined;
  return (await import("./invariants-module.node.ts")).loadInvariantsModule(referenceTo(name, source, overrides));
}

async function loadServices({ folder }: ScenarioSource): Promise<ProtocolModule> {
  const [{ openServices }, { Loader }] = await Promise.all([import("./services.ts"), import("../../services/host/loader.ts")]);
  return openServices(new Loader(folder));
}

/** The module that a key of the scenario names, after overrides; undefined where it names none. */
function moduleIn(key: string, source: ScenarioSource, overrides: readonly Override[]): string | undefined {
  if (!source.text.includes(key) && !overrides.some(({ path }) => path === key)) return undefined;
  const document = new ScenarioDocument(source.text, source.file);
  applyOverrides(document, overrides);
  const name: unknown = isMap(document.root) ? document.yaml.getIn(modulePathIn(document, key)) : undefined;
  return typeof name === "string" && isModuleName(name) ? name : undefined;
}

/** The same mistakes as for `check --model`, at the place where the scenario names it. */
async function loadModel({ name, folder, complain }: ModuleReference): Promise<ModelModule> {
  const { loadModelModule } = await import("./model-module.node.ts");
  try {
    return await loadModelModule(name, folder);
  } catch (error) {
    throw error instanceof UsageError ? new InputError([complain(error.message, error.hint)]) : error;
  }
}

async function loadModules(references: readonly ModuleReference[], parse: () => Scenario): Promise<ProtocolModule[]> {
  if (references.length === 0) return [];
  const { loadProtocolModule } = await import("./module.node.ts");
  const modules: ProtocolModule[] = [];
  const mistakes: Diagnostic[] = [];
  for (const reference of references) {
    try {
      modules.push(await loadProtocolModule(reference));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      mistakes.push(...error.diagnostics);
    }
  }
  if (mistakes.length > 0) throw new InputError([...mistakes, ...otherMistakes(references, parse)]);
  return modules;
}

/** What else is wrong in the scenario: all mistakes are told in one go, but that the protocol is unknown is no news. */
function otherMistakes(references: readonly ModuleReference[], parse: () => Scenario): readonly Diagnostic[] {
  const places = references.map(({ complain }) => complain(""));
  try {
    parse();
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.diagnostics.filter((one) => !places.some(({ line, column }) => one.line === line && one.column === column));
  }
}

/** Where the scenario names a module, after overrides. */
function referenceTo(name: string, source: ScenarioSource, overrides: readonly Override[]): ModuleReference {
  noteInput(resolve(source.folder, name));
  const document = new ScenarioDocument(source.text, source.file);
  applyOverrides(document, overrides);
  let value: Node | undefined;
  visit(document.yaml, { Scalar: (_, node) => (node.value === name ? ((value = node), visit.BREAK) : undefined) });
  const [from, to] = value?.range ?? [0, 0];
  const text = document.originOf(value) ?? document.source;
  return { name, folder: source.folder, complain: (message, hint) => text.diagnostic(from, to, message, hint) };
}
