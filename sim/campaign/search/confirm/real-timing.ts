/**
 * Confirms a hunt's failure with the protocol's real timing.
 *
 * A hunt shortens long durations, because that reaches their bugs cheaply. A failure with such timing is only a *lead*.
 * Suppose that it shortens a lease of 30 s to 300 ms, and an invariant fails:
 *
 * 1. The same job is repeated with the 30 s. If that fails, the failure counts.
 * 2. Otherwise a few *slower worlds* are tried. They keep the 30 s, and stretch the faults a hundredfold or have one
 *    outage of 37.5 s. If one fails, the failure counts.
 * 3. Otherwise the lead becomes a remark in the report.
 *
 * If a slower world costs too much, the long durations are scaled down until it is affordable. That changes the design,
 * because the constants in its code are not scaled. So it is done only for a mutant, and a failure counts only if the
 * unmutated protocol passes the same scenario.
 *
 * Durations are *tied* if the protocol depends on their ratios. `factor` is a duration's length in the lead divided by
 * its usual length. A failure's `walked` is the text of its scenario if the seed alone does not generate it.
 */
import { remark } from "../../../explain/remarks/remark.ts";
import { Stream } from "../../../kernel/stream.ts";
import { NS_PER_MS } from "../../../kernel/time.ts";
import { unmutated } from "../../../protocol/variants/unmutated.ts";
import { loadFor } from "../../../scenario/load.ts";
import { Dice } from "../../../scenario/random/dice.ts";
import type { Failure } from "../../jobs/job.ts";
import { fixedTiming, ifAllowed, ifValid } from "../../long-faults/scenarios.ts";
import { assumedLimitNs } from "../../../scenario/contract/assumptions.ts";
import { readData, writeData } from "../../shrink/data.ts";
import { compact, omit, type Fields, type SwarmData } from "../../swarm/data.ts";
import type { Generation } from "../../swarm/generate.ts";
import { mergeOptions, readOptions } from "../../swarm/written-options.ts";
import { generationOf, swarmScenario, type PlannedScenario } from "../../swarm/plan.ts";
import { withinMs } from "../../swarm/timeline.ts";
import { scaledTogether } from "../../timing/affordable.ts";
import { missingMs } from "../../timing/deadlines.ts";
import { factorsOf, hasOwnTiming, keepsRatios, tiedIn, withoutTied } from "../../timing/durations.ts";
import { slowerWorldsOf } from "../budget.ts";
import { fold, withEffort, type SeedOutcome } from "../fold.ts";
import { inBothForms, type Proposal } from "../proposer.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { runProposal } from "../run-proposal.ts";

export const REAL_TIMING = "realTiming";
/** The limit on the estimated events of all slower worlds of one lead. */
const BUDGET = 150_000;
/** The estimated events that a scaled-down world aims for. It is small, because shrinking repeats it many times. */
const AFFORDABLE = BUDGET / 10;
/** A run is aborted when it has this many times the events of `BUDGET`. */
const MAX_OVERRUN = 4;
/** The length of an outage, in multiples of the duration that it outlasts. */
const OUTAGE = 1.25;

/** An unconfirmed failure, with its scenario (`data`) and the generator's input. */
interface Lead extends Generation {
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
  const mayScale = (plan.longFaults ?? plan.isBasic) !== undefined && fixedTiming(plan) === undefined;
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

/** The durations that the lead shortened to less than half of their usual length. */
const shortenedIn = ({ protocol, data, stated }: Lead) =>
  factorsOf(protocol, tiedIn(protocol), data.options ?? {}, stated.options).filter(({ factor }) => factor < 0.5);

/**
 * Tries a few slower worlds within the budget: the lead's cluster and other options, with faults that are sized to
 * a shortened duration. The first has the lead's seed. Returns `soFar` with those runs, or undefined if there was
 * none.
 */
function inSlowerWorlds(seed: SeedContext, lead: Lead, soFar: SeedOutcome): SeedOutcome | undefined {
  const { protocol, stated, data, failure } = lead;
  const shortened = shortenedIn(lead);
  const { scenario, backgroundEvents } = soFar.watched ?? {};
  if (shortened.length === 0 || scenario?.generated === undefined || seed.job.recorded) return undefined;

  const { timescaleMs, hasOwnPace } = scenario.generated;
  const eventsPerNs = (hasOwnPace ? soFar.events : backgroundEvents!) / scenario.world.duration;
  const eventsOf = ({ world }: PlannedScenario): number => eventsPerNs * world.duration;
  const realOptions = mergeOptions(protocol, withoutTied(protocol, data.options ?? {}), stated.options);
  const dice = new Dice(new Stream(`${seed.job.seed}/timing`));
  const isMutant = (seed.plan.mutant ?? data.options?.["mutant"] ?? unmutated(protocol)) !== undefined;

  let outcome: SeedOutcome | undefined;
  let eventsLeft = BUDGET;
  for (let turn = 0; turn < slowerWorldsOf(seed.job) && outcome?.kind !== "fail"; turn += 1) {
    const { path, usualNs, factor } = dice.pick(shortened);
    const worldSeed = turn === 0 ? seed : { ...seed, job: { ...seed.job, seed: dice.whole(1, 1_000_000) } };
    const worldsAt = (scale: number, options: Fields): SlowerWorld[] =>
      slowerWorlds(worldSeed, lead, options, timescaleMs, [
        { additional: failure.additional, scaledToMs: Math.ceil((scale * timescaleMs) / factor) },
        { kind: "outlasting", outageMs: Math.ceil((OUTAGE * scale * usualNs) / NS_PER_MS) },
      ]);

    let worlds = worldsAt(1, realOptions);
    let scale = 1;
    const leastEvents = Math.min(...worlds.map(({ quick }) => eventsOf(quick)));
    // The real ratio costs too much, so scale the long durations down. Only a mutant's failure can then count.
    if (worlds.length > 0 && leastEvents > BUDGET) {
      scale = Number((AFFORDABLE / leastEvents).toPrecision(1));
      const scaling = { fromNs: usualNs, factor: scale, timescaleNs: timescaleMs * NS_PER_MS };
      const scaled = isMutant && scale > factor ? scaledTogether(protocol, realOptions, scaling) : undefined;
      worlds = scaled === undefined ? [] : worldsAt(scale, mergeOptions(protocol, realOptions, scaled));
    }

    const world = worlds.find(({ quick }) => eventsOf(quick) <= eventsLeft);
    if (world === undefined) continue;
    eventsLeft -= eventsOf(world.quick);
    const slowerRun = runProposal(worldSeed, { ...world, mostEvents: MAX_OVERRUN * BUDGET });
    const isScaledFailure = scale !== 1 && slowerRun?.kind === "fail";
    if (isScaledFailure && !passesUnmutated(worldSeed, protocol, slowerRun.failures[0]!)) continue;
    const longFault = { name: path, delayNs: Math.round(scale * usualNs), isOption: true } as const;
    outcome = fold(outcome ?? soFar, slowerRun, { name: REAL_TIMING, cause: { longFault }, sharesTimers: scale === 1 });
  }
  return outcome;
}

/** Whether the failing scenario passes without the mutant. */
function passesUnmutated(seed: SeedContext, protocol: Lead["protocol"], { walked }: Failure): boolean {
  const data = readData(walked!) as SwarmData;
  const text = JSON.stringify({ ...data, options: omit(data.options ?? {}, ["mutant"]) });
  const control = loadFor(unmutated(protocol) ?? protocol, text);
  const outcome = runProposal(seed, { scenario: () => control, mostEvents: MAX_OVERRUN * BUDGET });
  return outcome?.kind === "pass";
}

interface SlowerWorld extends Proposal {
  readonly quick: PlannedScenario;
}

/**
 * One world for each of `changes`, with the lead's cluster and these options. It omits those whose faults are too
 * long.
 */
function slowerWorlds(
  { plan, job, protocols }: SeedContext,
  { protocol, stated, data }: Lead,
  options: Fields,
  timescaleMs: number,
  changes: readonly Partial<Generation>[],
): SlowerWorld[] {
  const setup = { ...stated, ...compact({ options, nodes: data["nodes"], roles: data["roles"] }) };
  const limitMs = assumedLimitNs(protocol, readOptions(protocol, options), timescaleMs) / NS_PER_MS;
  return changes.flatMap((change) => {
    const generation = { ...change, stated: setup, defaultOptions: true, hasRealTiming: true };
    const { quick, scenario } = inBothForms((isQuick) =>
      ifAllowed(ifValid(() => swarmScenario(plan, job, protocols, { ...generation, isQuick }))),
    );
    return quick === undefined || quick.generated!.faultsUntilMs >= limitMs ? [] : { quick, scenario };
  });
}
