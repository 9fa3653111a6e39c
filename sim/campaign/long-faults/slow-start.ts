/**
 * Detects a protocol that serves its first request only after a long timer, such as an election timeout of 30 s.
 * The faults of a usual run would be over by then, so it needs runs on that timescale.
 *
 * If the seed's run served nothing, or served late, a "probe" runs the same cluster without faults until its first
 * success. The time of that success becomes the timescale (`scaledToMs`): the unit of a generated run's times.
 */
import { NS_PER_MS } from "../../kernel/time.ts";
import { driveNow } from "../../run/drive.ts";
import { loadFor } from "../../scenario/load.ts";
import type { SeedContext } from "../jobs/outcome.ts";
import { omit, time, type Fields } from "../swarm/data.ts";
import { Traffic } from "../swarm/faults/traffic.ts";
import type { Generation } from "../swarm/generate.ts";
import { WARM_UP } from "../swarm/outline.ts";
import { rolesIn, targetsAmong } from "../swarm/profile.ts";
import { ifValid, setupOf } from "./scenarios.ts";
import { TimerWatch, type Watched } from "./timers.ts";
import { LONG_TIMER } from "../../scenario/contract/assumptions.ts";
import { NO_GUARANTEES } from "../../scenario/protocol/added-guarantees.ts";
import { OBSERVERS } from "../../observe/index.ts";
import type { RunOptions } from "../../run/options.ts";

/** The probe lasts so many times the longest timer. */
const PROBE_LENGTH = 10;
const PROBE_OPERATIONS = 100;
const MAX_STEPS = 200_000;
const STEPS_PER_CHECK = 200;

/**
 * The change to the generator's input that puts a run on the slow timescale. Undefined unless the seed's run served
 * nothing in time, and one without faults first waits for a long timer.
 */
export function slowStartOf(seed: SeedContext, watched: Watched): Partial<Generation> | undefined {
  const {
    scenario: { generated, world },
    timers,
    hasServed,
    startupNs,
  } = watched;
  if (generated === undefined) return undefined;
  // With a long deadline for `progress`, a run may last until the protocol serves, long after its faults.
  const isLate = startupNs / NS_PER_MS > Math.max(LONG_TIMER * generated.timescaleMs, generated.faultsUntilMs);
  if (hasServed && !isLate) return undefined;
  const warmUpMs = WARM_UP * generated.timescaleMs;
  const longestMs = Math.max(0, ...timers.map(({ delayNs, isOption }) => (isOption ? 0 : delayNs / NS_PER_MS)));
  if (longestMs <= warmUpMs) return undefined;
  const durationMs = PROBE_LENGTH * longestMs;
  const hasClients = world.workload.clients > 0;
  const workloadFor = (lengthMs: number): Fields =>
    hasClients ? { think: time(lengthMs / PROBE_OPERATIONS) } : { clients: 0 };
  // The long probe's clients pause for so long that an unrelated timer may fire before their first success.
  const seedRunMs = Math.ceil(world.duration / NS_PER_MS);
  const shortProbe =
    hasClients && seedRunMs < durationMs ? probe(seed, watched, seedRunMs, workloadFor(seedRunMs)) : undefined;
  const start = shortProbe ?? probe(seed, watched, durationMs, workloadFor(durationMs));
  return (start?.scaledToMs ?? 0) > warmUpMs ? start : undefined;
}

/** Runs without faults up to the first success. Returns its time and the roles and messages seen, or undefined. */
function probe(
  { plan, protocols, guard }: SeedContext,
  watched: Watched,
  durationMs: number,
  workload: Fields,
): Partial<Generation> | undefined {
  const protocol = protocols[watched.scenario.protocolName]!;
  const data = {
    ...omit(setupOf(plan, watched), ["expect"]),
    duration: time(durationMs),
    workload,
    expect: { invariants: true },
    ...NO_GUARANTEES,
  };
  const scenario = ifValid(() => loadFor(protocol, data));
  if (scenario === undefined) return undefined;
  const watch = new TimerWatch(plan, scenario);
  const traffic = new Traffic();
  const cutoff = { everySteps: STEPS_PER_CHECK, isReached: () => watch.hasServed };
  const options: RunOptions = { purpose: "search", sinks: [watch, traffic] };
  const { run } = driveNow(scenario, OBSERVERS, options, { mostSteps: MAX_STEPS, guard, cutoff });
  const seen = { ...targetsAmong(protocol, rolesIn(run)), routes: traffic.routes(run.world) };
  run.world.supervisor.finish();
  const scaledToMs = Math.ceil(watch.watched().startupNs / NS_PER_MS);
  const profile = { ...plan.swarm!.profile, ...seen };
  return watch.hasServed ? { scaledToMs, profile } : undefined;
}
