/**
 * Rebuilds a run's scenario from its trace, so that the viewer can run it again with one change: another seed from some
 * time on ("luck"), one more fault, another option, a remedy, a fix, or no mutant. The resulting text is
 * self-contained, so `splitbrain run` accepts it too. Only the worker imports this.
 */
import { remediesOf } from "../../sim/campaign/assess/remedies.ts";
import { withoutNameLine } from "../../sim/text/name-line.ts";
import { formatDuration, formatTime } from "../../sim/text/units.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { withLuck } from "../../sim/scenario/cluster/luck.ts";
import { lengthened, timeForChecks } from "../../sim/scenario/outcome/time-for-checks.ts";
import { withoutMutant } from "../../sim/scenario/protocol/without-mutant.ts";
import type { Override } from "../../sim/scenario/reading/overrides.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { SERVICES } from "../../sim/scenario/services/config.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import type { Change, Changed, MutantShown } from "../model/wire.ts";
import { caughtBy } from "./bug.ts";
import { changedServices } from "./changedServices.ts";
import { optionsShown, settingChoices } from "./options.ts";
import { isKnown, scenarioFrom } from "../workerRun.ts";

/**
 * Without a change, it returns the scenario as it is, with the choices that the user has for changing it. `checked`
 * names the checks that the run evaluated.
 */
export function changedScenario(
  header: Pick<TraceHeader, "protocol" | "scenario" | "seed" | "source"> & { readonly program?: string },
  change: Change | undefined,
  checked: readonly string[] = [],
): Changed {
  const { protocol, scenario: name, seed } = header;
  const source = withoutNameLine(name, header.source);
  if (source.trim() === "") return { problem: "This trace does not include its scenario, so it cannot be rerun." };
  if (protocol === SERVICES) return changedServices({ scenario: name, seed, source }, change);
  if (!isKnown(protocol)) {
    return {
      problem:
        `This page cannot rerun the scenario, because it does not include the protocol ${protocol}. ` +
        "Pass the scenario's .yaml file to splitbrain view, in place of the trace.",
    };
  }

  try {
    const original = scenarioFrom(source, { name, seed, writtenBy: header.program });
    return change === undefined ? withChoices(original, name) : withChange(original, change, name, checked);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { problem: `Cannot run the scenario: ${error.diagnostics[0]?.message}.` };
  }
}

function withChoices(scenario: Scenario, name: string): Changed {
  const { source, mutant, protocol, world } = scenario;
  return {
    name,
    source,
    mutant,
    mutants: mutantsOf(scenario),
    settings: settingChoices(scenario),
    hasSchedule: world.schedule !== undefined,
    options: optionsShown(protocol, world.options as { readonly [name: string]: unknown }),
  };
}

/** `isNamed` marks the mutant that the scenario is meant to catch. */
function mutantsOf({ protocol, source }: Scenario): MutantShown[] {
  const caught = caughtBy(source, protocol)?.name;
  const mutants = Object.entries<{ readonly summary: string }>(protocol.mutants ?? {});
  return mutants.map(([name, { summary }]) => ({ name, summary, isNamed: name === caught }));
}

function withChange(original: Scenario, change: Change, originalName: string, checked: readonly string[]): Changed {
  const loaderOf =
    (source: string, name: string, overrides: readonly Override[] = []) =>
    (times: readonly Override[]): Scenario => {
      const naming = { path: "name", value: JSON.stringify(name) };
      return scenarioFrom(source, { name, seed: original.world.seed, overrides: [naming, ...overrides, ...times] });
    };
  const changedLoader = (name: string) => loaderOf(sourceAfter(change, original), name, overridesOf(change, original));

  const name = nameAfter(change, original, originalName);
  // A fix is a complete scenario, with its own times and checks.
  const times = change.type === "fix" ? undefined : timeForChecks(original, checked, changedLoader(name));
  if (times === undefined) return { name, source: changedLoader(name)([]).source };

  const baselineName = `lengthened to ${formatDuration(times.durationNs)} · ${originalName}`;
  const baseline = lengthened(original, times, loaderOf(original.source, baselineName));
  const longerName = nameAfter(change, original, baselineName);
  const { source } = lengthened(original, times, changedLoader(longerName));
  const { until } = original.world.workload;
  return {
    name: longerName,
    source,
    baseline: { name: baselineName, source: baseline.source },
    originalUntilNs: baseline.world.workload.until > until ? until : undefined,
  };
}

/** A name lists the changes, the latest first: `seed 7 from 2s · leader-isolated`. */
function nameAfter(change: Change, original: Scenario, originalName: string): string {
  let name = originalName;
  if (change.type === "luck") {
    // Reseeding at an earlier time discards the later reseedings, so they leave the name.
    const discarded = (original.luck ?? []).filter(({ fromNs }) => fromNs >= change.fromNs).length;
    for (let count = 0; count < discarded; count += 1) name = name.replace(/(?:luck|seed) \d+ from \S+ · /, "");
  }
  return `${change.name} · ${name}`;
}

/** Two kinds of change replace the scenario's text. The others are overrides. */
function sourceAfter(change: Change, original: Scenario): string {
  if (change.type === "unmutated") return withoutMutant(original.source);
  if (change.type !== "fix") return original.source;

  const fixed = original.incident?.cured ?? original.question?.changed ?? original;
  return fixed.source;
}

/** As `--set path=value` would give them. */
function overridesOf(change: Change, original: Scenario): Override[] {
  switch (change.type) {
    case "luck": {
      const reseedings = withLuck(original, change).luck ?? [];
      const items = reseedings.map(({ fromNs, seed }) => `{ from: ${formatTime(fromNs)}, seed: ${seed} }`);
      return [{ path: "luck", value: `[${items.join(", ")}]` }];
    }
    case "fault":
      return [{ path: `faults.${original.world.faults.length}`, value: change.fault }];
    case "option":
      return [{ path: `options.${change.path}`, value: change.value }];
    case "remedy": {
      const remedy = remediesOf(original).find(({ name }) => name === change.name);
      return [...(remedy?.overrides ?? [])];
    }
    case "fix":
    case "faultless":
    case "unmutated":
      return [];
  }
}
