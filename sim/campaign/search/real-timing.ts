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
 * its usual length. `soFar` is the seed's outcome from the earlier searches, and a
 * failure's `walked` is the text of its scenario if the seed alone does not generate it.
 */
import { remark } from "../../explain/remarks/remark.ts";
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { unmutated } from "../../protocol/variants/unmutated.ts";
import { loadFor } from "../../scenario/load.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { withChecksOf } from "../checks/account.ts";
import type { Failure } from "../jobs/job.ts";
import { fixedTiming, ifAllowed, ifValid } from "../long-faults/scenarios.ts";
import { assumedLimitNs } from "../../scenario/contract/assumptions.ts";
import { readData, writeData } from "../shrink/data.ts";
import { compact, omit, type Fields, type SwarmData } from "../swarm/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { mergeOptions, readOptions } from "../swarm/written-options.ts";
import { generationOf, type PlannedScenario } from "../swarm/plan.ts";
import { withinMs } from "../swarm/timeline.ts";
import { scaledTogether } from "../timing/affordable.ts";
import { missingMs } from "../timing/deadlines.ts";
import { factorsOf, hasOwnTiming, keepsRatios, tiedIn, withoutTied } from "../timing/durations.ts";
import { attempt, withText, type Forms } from "./attempt.ts";
import { fold } from "./fold.ts";
import { followUpsAt, positionOf } from "./schedule.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";

const NAME = "realTiming";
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
}

export const realTiming: Search = {
  applies: ({ plan }) => plan.swarm !== undefined && !plan.swarm.hasRealTiming,
  run(runs, soFar) {
    const [failure] = soFar.failures;
    if (failure === undefined || failure.minimal !== undefined) return soFar;

    const plan = runs.means.property?.planOf(runs.job.seed) ?? runs.plan;
    const generation = generationOf(plan, runs.protocols);
    if (!hasOwnTiming(generation.protocol)) return soFar;

    const lead: Lead = { ...generation, failure, data: readData(failure.walked ?? runs.generate({}).source) };
    const hasRatios = keepsRatios(lead.protocol, lead.data.options, lead.stated.options);
    if (hasRatios && !isDeadlineTooShort(lead)) return soFar;

    const realOutcome = repeatWithRealTiming(runs, soFar);
    if (hasRatios || realOutcome.kind === "fail") return realOutcome;

    const mayScale = (plan.longFaults ?? runs.means.generator) !== undefined;
    const slower = mayScale && fixedTiming(plan) === undefined ? inSlowerWorlds(runs, lead, realOutcome) : undefined;
    const outcome = slower ?? realOutcome;
    if (outcome.kind === "fail") return outcome;

    const lacksLongFaults = shortenedIn(lead).length > 0 && slower === undefined;
    const figures = { name: failure.name, scenario: writeData(lead.data), lacksLongFaults };
    return { ...outcome, remarks: [...(outcome.remarks ?? []), remark("timing.unconfirmed", "", figures)] };
  },
};

/** Whether the lead missed a deadline that is shorter than the protocol's real timing needs. */
function isDeadlineTooShort({ protocol, profile, failure: { name }, data }: Lead): boolean {
  if (name !== "progress" && name !== "converged") return false;
  const options = readOptions(protocol, data.options ?? {});
  return missingMs({ protocol, profile, options }, withinMs(data.expect ?? {}, name)) > 0;
}

/**
 * Runs the whole job again with real timing. Its options are generated again, as its faults and checks depend on
 * them.
 */
function repeatWithRealTiming(runs: SeedRuns, soFar: Searched): Searched {
  const real = runs.under({ ...runs.plan, swarm: { ...runs.plan.swarm!, hasRealTiming: true } });
  const again = real.runAll();
  const counted = withChecksOf(again, NAME, again);
  if (again.kind === "fail") return again.failures[0]?.minimal ? counted : withText(counted, real.generate({}));
  // A journal is verified by repeating the seed's original run. So keep that run's digest, unless it is what failed.
  const { kind, digest, message } = soFar.kind === "fail" ? (soFar.beforeFailure ?? again) : soFar;
  return { ...counted, kind, digest, message };
}

/** The durations that the lead shortened to less than half of their usual length. */
const shortenedIn = ({ protocol, data, stated }: Lead) =>
  factorsOf(protocol, tiedIn(protocol), data.options ?? {}, stated.options).filter(({ factor }) => factor < 0.5);

/**
 * Tries a few slower worlds within the budget: the lead's cluster and other options, with faults that are sized to
 * a shortened duration. The first has the lead's seed. Returns `soFar` with those runs, or undefined if there was
 * none.
 */
function inSlowerWorlds(runs: SeedRuns, lead: Lead, soFar: Searched): Searched | undefined {
  const { protocol, stated, data, failure } = lead;
  const shortened = shortenedIn(lead);
  const { scenario, backgroundEvents } = soFar.watched ?? {};
  if (shortened.length === 0 || scenario?.generated === undefined || runs.job.recorded) return undefined;

  const { timescaleMs, hasOwnPace } = scenario.generated;
  const eventsPerNs = (hasOwnPace ? soFar.events : backgroundEvents!) / scenario.world.duration;
  const eventsOf = ({ world }: PlannedScenario): number => eventsPerNs * world.duration;
  const realOptions = mergeOptions(protocol, withoutTied(protocol, data.options ?? {}), stated.options);
  const dice = new Dice(new Stream(`${runs.job.seed}/timing`));
  const isMutant = (runs.plan.mutant ?? data.options?.["mutant"] ?? unmutated(protocol)) !== undefined;

  let outcome: Searched | undefined;
  let eventsLeft = BUDGET;
  for (let turn = 0; turn < followUpsAt(positionOf(runs.job)) && outcome?.kind !== "fail"; turn += 1) {
    const { path, usualNs, factor } = dice.pick(shortened);
    const seedRuns = turn === 0 ? runs : runs.under(runs.plan, dice.whole(1, 1_000_000));
    const worldsAt = (scale: number, options: Fields): SlowerWorld[] =>
      slowerWorlds(seedRuns, lead, options, timescaleMs, [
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
    const slowerRun = attempt(seedRuns, world.forms, { mostEvents: MAX_OVERRUN * BUDGET });
    const isScaledFailure = scale !== 1 && slowerRun?.kind === "fail";
    if (isScaledFailure && !passesUnmutated(seedRuns, protocol, slowerRun.failures[0]!)) continue;
    const longFault = { name: path, delayNs: Math.round(scale * usualNs), isOption: true } as const;
    outcome = fold(outcome ?? soFar, slowerRun, { name: NAME, cause: { longFault }, sharesTimers: scale === 1 });
  }
  return outcome;
}

/** Whether the failing scenario passes without the mutant. */
function passesUnmutated(runs: SeedRuns, protocol: Lead["protocol"], { walked }: Failure): boolean {
  const data = readData(walked!) as SwarmData;
  const text = JSON.stringify({ ...data, options: omit(data.options ?? {}, ["mutant"]) });
  const control = loadFor(unmutated(protocol) ?? protocol, text);
  const outcome = attempt(runs, (isQuick) => (isQuick ? undefined : control), { mostEvents: MAX_OVERRUN * BUDGET });
  return outcome?.kind === "pass";
}

/** `forms` generates the scenario with short or full deadlines, and `quick` is the one with short deadlines. */
interface SlowerWorld {
  readonly forms: Forms;
  readonly quick: PlannedScenario;
}

/**
 * One world for each of `changes`, with the lead's cluster and these options. It omits those whose faults are too
 * long.
 */
function slowerWorlds(
  runs: SeedRuns,
  { protocol, stated, data }: Lead,
  options: Fields,
  timescaleMs: number,
  changes: readonly Partial<Generation>[],
): SlowerWorld[] {
  const setup = { ...stated, ...compact({ options, nodes: data["nodes"], roles: data["roles"] }) };
  const limitMs = assumedLimitNs(protocol, readOptions(protocol, options), timescaleMs) / NS_PER_MS;
  return changes.flatMap((change) => {
    const generation = { ...change, stated: setup, defaultOptions: true, hasRealTiming: true };
    const forms = (isQuick: boolean) => ifAllowed(ifValid(() => runs.generate({ ...generation, isQuick })));
    const quick = forms(true);
    return quick === undefined || quick.generated!.faultsUntilMs >= limitMs ? [] : { forms, quick };
  });
}
