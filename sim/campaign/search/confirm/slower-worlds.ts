/**
 * Follows a lead (`real-timing.ts`) in *slower worlds*: runs with the protocol's real durations, whose faults are sized to
 * a duration that the lead had shortened. `factor` is its length in the lead divided by its usual length.
 *
 * If a slower world costs too much, the long durations are scaled down until it is affordable. That changes the design,
 * because the constants in its code are not scaled. So it is done only for a mutant, and a failure counts only if the
 * unmutated protocol passes the same scenario.
 */
import { Stream } from "../../../kernel/stream.ts";
import { NS_PER_MS } from "../../../kernel/time.ts";
import { unmutated } from "../../../protocol/variants/unmutated.ts";
import { loadFor } from "../../../scenario/load.ts";
import { Dice } from "../../../scenario/random/dice.ts";
import type { Failure } from "../../jobs/job.ts";
import { assumedLimitNs } from "../../../scenario/contract/assumptions.ts";
import { readData } from "../../shrink/data.ts";
import { compact, omit, type Fields, type SwarmData } from "../../swarm/data.ts";
import type { Generation } from "../../swarm/generate.ts";
import { mergeOptions, readOptions } from "../../swarm/written-options.ts";
import type { PlannedScenario } from "../../swarm/plan.ts";
import { scaledTogether } from "../../timing/affordable.ts";
import { factorsOf, tiedIn, withoutTied } from "../../timing/durations.ts";
import { slowerWorldsOf } from "../budget/long-faults.ts";
import { fold, type SeedOutcome } from "../fold.ts";
import type { Proposal } from "../proposer.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { runProposal } from "../run-proposal.ts";
import { generatedWith } from "../ranges/range.ts";
import type { Lead } from "./real-timing.ts";

export const REAL_TIMING = "realTiming";
/** The limit on the estimated events of all slower worlds of one lead. */
const BUDGET = 150_000;
/** The estimated events that a scaled-down world aims for. It is small, because shrinking repeats it many times. */
const AFFORDABLE = BUDGET / 10;
/** A run is aborted when it has this many times the events of `BUDGET`. */
const MAX_OVERRUN = 4;
/** The length of an outage, in multiples of the duration that it outlasts. */
const OUTAGE = 1.25;

/** The durations that the lead shortened to less than half of their usual length. */
export const shortenedIn = ({ protocol, data, stated }: Lead) =>
  factorsOf(protocol, tiedIn(protocol), data.options ?? {}, stated.options).filter(({ factor }) => factor < 0.5);

interface SlowerWorld extends Proposal {
  readonly quick: PlannedScenario;
}

/** What all slower worlds of one lead share. */
interface Setting {
  readonly lead: Lead;
  /** The lead's options, with the usual value of each duration. */
  readonly realOptions: Fields;
  readonly timescaleMs: number;
  /** Estimated from the seed's run with the real timing. */
  eventsOf(world: SlowerWorld): number;
}

type Shortened = ReturnType<typeof shortenedIn>[number];

/** Returns `real` with the runs of a few slower worlds, or undefined if there was none. The first has the lead's seed. */
export function inSlowerWorlds(seed: SeedContext, lead: Lead, real: SeedOutcome): SeedOutcome | undefined {
  const shortened = shortenedIn(lead);
  const setting = settingOf(lead, real);
  if (shortened.length === 0 || setting === undefined || seed.job.recorded) return undefined;

  const dice = new Dice(new Stream(`${seed.job.seed}/timing`));
  let outcome: SeedOutcome | undefined;
  let eventsLeft = BUDGET;
  for (let turn = 0; turn < slowerWorldsOf(seed.job) && outcome?.kind !== "fail"; turn += 1) {
    const duration = dice.pick(shortened);
    const worldSeed = turn === 0 ? seed : { ...seed, job: { ...seed.job, seed: dice.whole(1, 1_000_000) } };
    const { worlds, scale } = affordableWorlds(worldSeed, setting, duration);

    const world = worlds.find((candidate) => setting.eventsOf(candidate) <= eventsLeft);
    if (world === undefined) continue;
    eventsLeft -= setting.eventsOf(world);

    const run = runProposal(worldSeed, { ...world, mostEvents: MAX_OVERRUN * BUDGET });
    const isScaledFailure = scale !== 1 && run?.kind === "fail";
    if (isScaledFailure && !passesUnmutated(worldSeed, lead.protocol, run.failures[0]!)) continue;

    const longFault = { name: duration.path, delayNs: Math.round(scale * duration.usualNs), isOption: true } as const;
    outcome = fold(outcome ?? real, run, { name: REAL_TIMING, cause: { longFault }, sharesTimers: scale === 1 });
  }
  return outcome;
}

function settingOf(lead: Lead, { watched, events }: SeedOutcome): Setting | undefined {
  const generated = watched?.scenario.generated;
  if (watched === undefined || generated === undefined) return undefined;

  // A longer run has more heartbeats. It has more operations too only if the hunt does not choose their rate.
  const growingEvents = generated.hasOwnPace ? events : watched.backgroundEvents;
  const eventsPerNs = growingEvents / watched.scenario.world.duration;

  const { protocol, data, stated } = lead;
  return {
    lead,
    realOptions: mergeOptions(protocol, withoutTied(protocol, data.options ?? {}), stated.options),
    timescaleMs: generated.timescaleMs,
    eventsOf: ({ quick }) => eventsPerNs * quick.world.duration,
  };
}

/** The worlds for one shortened duration. `scale` is 1, unless the long durations had to be scaled down. */
function affordableWorlds(seed: SeedContext, setting: Setting, duration: Shortened) {
  const { lead, realOptions, timescaleMs, eventsOf } = setting;
  const worlds = worldsAt(seed, setting, duration, 1, realOptions);
  const leastEvents = Math.min(...worlds.map(eventsOf));
  if (worlds.length === 0 || leastEvents <= BUDGET) return { worlds, scale: 1 };

  const { protocol, data } = lead;
  const scale = Number((AFFORDABLE / leastEvents).toPrecision(1));
  const isMutant = (seed.plan.mutant ?? data.options?.["mutant"] ?? unmutated(protocol)) !== undefined;
  // At the lead's own factor, the world would be no slower than the lead.
  if (!isMutant || scale <= duration.factor) return { worlds: [], scale };

  const scaling = { fromNs: duration.usualNs, factor: scale, timescaleNs: timescaleMs * NS_PER_MS };
  const scaled = scaledTogether(protocol, realOptions, scaling);
  if (scaled === undefined) return { worlds: [], scale };

  return { worlds: worldsAt(seed, setting, duration, scale, mergeOptions(protocol, realOptions, scaled)), scale };
}

/** Two worlds with the lead's cluster: one with all faults stretched, and one with a single long outage. */
function worldsAt(seed: SeedContext, setting: Setting, duration: Shortened, scale: number, options: Fields) {
  const { lead, timescaleMs } = setting;
  const { protocol, data, failure } = lead;
  const changes: Partial<Generation>[] = [
    { additional: failure.additional, scaledToMs: Math.ceil((scale * timescaleMs) / duration.factor) },
    { kind: "outlasting", outageMs: Math.ceil((OUTAGE * scale * duration.usualNs) / NS_PER_MS) },
  ];

  const stated = { ...lead.stated, ...compact({ options, nodes: data["nodes"], roles: data["roles"] }) };
  const longestFaultMs = assumedLimitNs(protocol, readOptions(protocol, options), timescaleMs) / NS_PER_MS;
  return changes.flatMap((change): SlowerWorld[] => {
    const { quick, scenario } = generatedWith(seed, { ...change, stated, defaultOptions: true, hasRealTiming: true });
    const isAllowed = quick?.generated?.allowsLongFaults && quick.generated.faultsUntilMs < longestFaultMs;
    return isAllowed ? [{ quick, scenario }] : [];
  });
}

/** Whether the failing scenario passes without the mutant. */
function passesUnmutated(seed: SeedContext, protocol: Lead["protocol"], { walked }: Failure): boolean {
  const data = readData(walked!) as SwarmData;
  const options = omit(data.options ?? {}, ["mutant"]);
  const control = loadFor(unmutated(protocol) ?? protocol, { ...data, options });
  const outcome = runProposal(seed, { scenario: () => control, mostEvents: MAX_OVERRUN * BUDGET });
  return outcome?.kind === "pass";
}
