/** The same campaign once for each of a protocol's mutants. */
import { asOverrides, audited, isMet, notTried, unmetBy, type AuditedMutant, type Unmet } from "../../campaign/audit/audit.ts";
import { commonScenario } from "../../campaign/jobs/scenario.ts";
import { sharingWorkers } from "../../campaign/workers/pool.ts";
import type { Mutant } from "../../protocol.ts";
import { ownMutants } from "../../protocol/parts.ts";
import { runCampaign } from "./campaign.node.ts";
import type { PlannedHunt } from "./plan.ts";
import type { Caller } from "../caller.ts";
import type { CampaignSettings } from "./settings.ts";
import { slugOf } from "../../text/slug.ts";

export interface Audit {
  readonly mutants: readonly AuditedMutant[];
  readonly isInterrupted: boolean;
}

export type NamedMutant = readonly [name: string, mutant: Mutant];

/** The own mutants of the scenario's protocol, by their bare names. */
export function mutantsOf({ scenario, registry }: PlannedHunt): NamedMutant[] {
  const protocol = registry[scenario.protocolName];
  return protocol === undefined ? [] : Object.entries(ownMutants(protocol));
}

/**
 * Hunts each of them to its first failure, within the settings. `options`: `as needed` gives each what it needs to show;
 * `as they are` leaves those out that the scenario's own options leave nothing of. Ctrl-C ends it with what there is.
 */
export function auditMutants(planned: PlannedHunt, settings: CampaignSettings, options: "as needed" | "as they are", caller: Caller, mutants = mutantsOf(planned)): Promise<Audit> {
  return sharingWorkers(() => oneAfterTheOther(planned, settings, options, caller, mutants));
}

async function oneAfterTheOther(planned: PlannedHunt, settings: CampaignSettings, options: "as needed" | "as they are", caller: Caller, all: readonly NamedMutant[]): Promise<Audit> {
  const rows: AuditedMutant[] = [];
  for (const [index, [bare, mutant]] of all.entries()) {
    const name = `${planned.scenario.protocolName}/${bare}`;
    // Generated scenarios cover every option and operation by themselves.
    const unmet = planned.plan.swarm === undefined ? unmetBy(planned.scenario, mutant) : { needs: options === "as needed" ? (mutant.needs ?? {}) : {}, asks: [] };
    if (mutant.requires !== undefined || (options === "as they are" && !isMet(unmet))) {
      rows.push(notTried(name, mutant, unmet));
      continue;
    }
    const own = planOf(planned, bare, unmet);
    const { report, elapsedMs, ended } = await runCampaign(own, { ...settings, keepGoing: false }, labelled(caller, `${index + 1} of ${all.length} (${bare})`));
    if (ended === "interrupted") return { mutants: rows, isInterrupted: true };
    rows.push(audited(name, mutant, own.scenario.expect, report, elapsedMs));
  }
  return { mutants: rows, isInterrupted: false };
}

/** The plan with a mutant in place, whatever the scenario itself says of one. */
function planOf(planned: PlannedHunt, mutant: string, unmet: Unmet): PlannedHunt {
  const overrides = [...planned.plan.overrides, ...asOverrides(unmet, planned.scenario)];
  const plan = { ...planned.plan, mutant, overrides, written: undefined };
  const scenario = commonScenario(plan, planned.firstSeed, planned.registry);
  const slug = `${planned.loaded.slug ?? slugOf(planned.scenario.name)}-${slugOf(mutant)}`;
  return { ...planned, plan, scenario, slug, fix: undefined };
}

/** Whose runs they are stands before how they are going. */
function labelled(caller: Caller, label: string): Caller {
  return { ...caller, progress: (text) => caller.progress(text === "" ? "" : `  mutant ${label}, ${text.trim()}`) };
}
