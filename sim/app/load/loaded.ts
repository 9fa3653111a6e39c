/** A scenario with the user's modules. The command line, the library and the browser all load one through this. */
import { protocols } from "../../../protocols/index.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { CPU_LIMIT, type ProgramSettings } from "../../runtime/program-settings.ts";
import { slugOf } from "../../text/slug.ts";
import type { InvariantsModule } from "./invariants-module.node.ts";
import type { ModelModule } from "./model-module.node.ts";
import type { ProtocolModule } from "./module.node.ts";
import type { Model } from "../../check/index.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import { load, type Changes, type Registry, type Source } from "../../scenario/load.ts";
import { attachInvariants } from "../../scenario/protocol/own-invariants.ts";
import { withModel } from "../../scenario/protocol/own-model.ts";
import type { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Digests } from "../../services/host/images/digests.ts";

type Limit = Pick<ProgramSettings, "cpuLimitMs">;

export interface LoadedScenario extends Limit {
  readonly scenario: Scenario;
  /** Set if the protocol is a user's module. */
  readonly module: ProtocolModule | undefined;
  /** The further protocol modules that the cells of its experiment name. */
  readonly otherModules?: readonly ProtocolModule[] | undefined;
  /** Set if the scenario has a user's model. */
  readonly model?: ModelModule | undefined;
  readonly invariants?: InvariantsModule | undefined;
  readonly registry: Registry;
  /** The same scenario with its protocol's module evaluated again; undefined for a bundled protocol. */
  readonly renew?: (() => Scenario) | undefined;
  /** The same scenario with other copies of its modules. */
  readonly parseWith?: ((registry: Registry) => Scenario) | undefined;
  readonly slug: string | undefined;
  /** A digest of the scenario, its overrides and the files that it names, as the user gave them. */
  readonly inputDigest?: (() => string) | undefined;
  /** The folder in which the scenario's files and modules are looked up. */
  readonly folder: string;
  /** Set if it has images, and `images` was given. */
  readonly digests?: Digests | undefined;
  /** The settings that a first run of its suite has added. */
  readonly measured?: readonly Override[] | undefined;
}

export type OwnModules = Pick<LoadedScenario, "module" | "otherModules" | "model" | "invariants">;

/** The user's modules as a plan carries them to its workers. */
export function plannedModules(modules: OwnModules): Pick<CampaignPlan, keyof OwnModules> {
  const { module, otherModules = [], model, invariants } = modules;
  return {
    module: module?.bundled,
    ...(otherModules.length > 0 && { otherModules: otherModules.map((other) => other.bundled) }),
    model: model?.bundled,
    invariants: invariants?.bundled,
  };
}

export const protocolModulesOf = ({ module, otherModules = [] }: OwnModules): ProtocolModule[] =>
  module === undefined ? [] : [module, ...otherModules];

/** A forbidden call, such as `Date.now()`, as an input error at its line. Undefined for any other error. */
export function located(error: unknown, modules: Partial<OwnModules>): InputError | undefined {
  if (!isForbidden(error)) return undefined;
  const { module, otherModules = [], invariants } = modules;
  const thrower = otherModules.find((other) => other.isSourceOf?.(error)) ?? module;
  return invariants?.locate(error) ?? thrower?.locate(error);
}

const bundled = Object.values(protocols);

/** The bundled protocols and the user's, each with the user's model and invariants. */
export const registryWith = (userProtocols: Registry, model?: Model, invariants?: readonly Invariant[]): Registry =>
  attachInvariants(withModel({ ...protocols, ...userProtocols }, model), invariants, bundled);

/** A module is listed under its path, so two modules may give their protocols the same name. */
export function registryOf(modules: OwnModules & Limit): Registry {
  const { model, invariants, cpuLimitMs } = modules;
  const userProtocols = protocolModulesOf(modules).map(
    (module) => [module.bundled.name, { ...module.protocol, [CPU_LIMIT]: cpuLimitMs } as AnyProtocol] as const,
  );
  return registryWith(Object.fromEntries(userProtocols), model?.model, invariants?.list);
}

/** Loads a text that a user wrote, so that it is valid for every caller or for none. Throws an InputError. */
export const loadText = (source: Omit<Source, "bundled">, changes?: Changes): Scenario =>
  load({ ...source, bundled }, changes);

/** The start of the names of a campaign's files. */
export function slugFor({ scenario, slug }: LoadedScenario): string {
  const mutant = scenario.mutant === undefined ? "" : `-${slugOf(scenario.mutant)}`;
  return `${slug ?? slugOf(scenario.name)}${mutant}`;
}
