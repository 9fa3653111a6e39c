/**
 * Confirms a hunt's failure with the protocol's real timing.
 *
 * A hunt shortens long durations, because that reaches their bugs cheaply. A failure with such timing is only a *lead*.
 * Suppose that it shortens a lease of 30 s to 300 ms, and an invariant fails:
 *
 * 1. The same job is repeated with the 30 s. If that fails, the failure counts.
 * 2. Otherwise a few *slower worlds* are tried (`slower-worlds.ts`). They keep the 30 s, and stretch the faults a
 *    hundredfold or have one outage of 37.5 s. If one fails, the failure counts.
 * 3. Otherwise the lead becomes a remark in the report.
 *
 * A failure's `walked` is the text of its scenario, if the seed alone does not generate that.
 */
import { remark } from "../../../explain/remarks/remark.ts";
import type { Failure } from "../../jobs/job.ts";
import { fixedTiming } from "../../long-faults/scenarios.ts";
import { readData, writeData } from "../../shrink/data.ts";
import type { SwarmData } from "../../swarm/data.ts";
import type { Generation } from "../../swarm/generate.ts";
import { readOptions } from "../../swarm/written-options.ts";
import { generationOf, swarmScenario } from "../../swarm/plan.ts";
import { withinMs } from "../../swarm/timeline.ts";
import { missingMs } from "../../timing/deadlines.ts";
import { hasOwnTiming, keepsRatios } from "../../timing/durations.ts";
import { withEffort, type SeedOutcome } from "../fold.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { inSlowerWorlds, shortenedIn } from "./slower-worlds.ts";

/** An unconfirmed failure, with its scenario (`data`) and the generator's input. */
export interface Lead extends Generation {
  readonly failure: Failure;
  readonly data: SwarmData;
  /** True: its durations have their real ratios, and only its deadline was too short. */
  readonly hasRatios: boolean;
}

/** Undefined if the outcome has no failure, or one that counts as it is. */
export function leadIn({ plan, job, protocols }: SeedContext, { failures: [failure] }: SeedOutcome): Lead | undefined {
  if (plan.swarm === undefined || plan.swarm.hasRealTiming) return undefined;
  if (failure === undefined || failure.minimal !== undefined) return undefined;

  const generation = generationOf(plan, protocols);
  if (!hasOwnTiming(generation.protocol)) return undefined;

  const data: SwarmData = readData(failure.walked ?? swarmScenario(plan, job, protocols).source);
  const hasRatios = keepsRatios(generation.protocol, data.options, generation.stated.options);
  const lead = { ...generation, failure, data, hasRatios };
  return hasRatios && !isDeadlineTooShort(lead) ? undefined : lead;
}

/** Steps 2 and 3. `real` is the seed's outcome with the real timing, which has no failure. */
export function followLead(seed: SeedContext, lead: Lead, real: SeedOutcome): SeedOutcome {
  if (lead.hasRatios) return real;

  const { plan } = seed;
  const mayScale = (plan.longFaults !== undefined || plan.isBasic) && fixedTiming(plan) === undefined;
  const slower = mayScale ? inSlowerWorlds(seed, lead, real) : undefined;
  if (slower?.kind === "fail") return slower;

  const lacksLongFaults = shortenedIn(lead).length > 0 && slower === undefined;
  const figures = { name: lead.failure.name, scenario: writeData(lead.data), lacksLongFaults };
  return withEffort(slower ?? real, { remarks: [remark("timing.unconfirmed", "", figures)] });
}

/** Whether the lead missed a deadline that is shorter than the protocol's real timing needs. */
function isDeadlineTooShort({ protocol, profile, failure: { name }, data }: Lead): boolean {
  if (name !== "progress" && name !== "converged") return false;
  const options = readOptions(protocol, data.options ?? {});
  return missingMs({ protocol, profile, options }, withinMs(data.expect ?? {}, name)) > 0;
}
