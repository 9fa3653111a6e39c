/** Finds and reruns the failure that a property last saved (see `app/hunt/last-failure.ts`). */
import { runJob } from "../../campaign/jobs/run-job.ts";
import { DEFAULT_HANDLER_LIMIT_MS } from "../../campaign/workers/watchdog.ts";
import { callerIn } from "../../run/places.ts";
import { load } from "../../scenario/load.ts";
import { warn } from "../../text/warn.ts";
import { LastFailure } from "../hunt/last-failure.ts";
import type { WrittenPropertyOptions } from "./options.ts";
import { planOf, type Property } from "./plan.ts";
import { failureToReport, type Found } from "./job.ts";

/** A test is known by its file, its protocol's name and the options that decide what may be generated. */
export function lastFailureOf(property: Property, written: WrittenPropertyOptions, caller: Error): LastFailure {
  const { protocol, recipes, out } = property;
  const { seed: _seed, runs: _runs, signal: _signal, progress: _progress, invariants = [], ...options } = written;
  const identity = [callerIn(caller)?.file, protocol.name, invariants.map(({ name }) => name), options];
  return new LastFailure(out, identity, { protocol, profile: recipes.profile, stated: { expect: written.expect } });
}

export async function rerunLastFailure(property: Property, lastFailure: LastFailure): Promise<Found | undefined> {
  const plan = planOf(property);
  const protocols = property.registry;
  const means = { protocols, guard: property.guardWith(DEFAULT_HANDLER_LIMIT_MS), skipsRules: true };
  const recurrence = await lastFailure.rerun((job) => runJob(plan, job, means), warn);
  if (recurrence === undefined) return undefined;

  const { outcome, shrunk } = recurrence;
  const failure = failureToReport(outcome, property)!;
  const minimal = shrunk === undefined ? undefined : { text: shrunk, steps: [] };
  const scenario = load({ text: failure.walked!, file: plan.file, protocols });
  return { scenario, failure: { ...failure, minimal }, seed: outcome.seed, isLastSaved: true };
}
