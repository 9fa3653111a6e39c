/**
 * Plays a scenario's workload and faults in a live world, until the user takes over. From then on the world holds back
 * the scenario's planned events. A scenario's `luck` lists the times at which its random streams are reseeded.
 */
import { faultsOf, without, type Fields, type ScenarioData } from "../../../sim/campaign/shrink/data.ts";
import { withoutMachine } from "../../../sim/platform/guard.ts";
import { headerOf } from "../../../sim/run/header.ts";
import type { Luck } from "../../../sim/scenario/cluster/luck.ts";
import { InputError } from "../../../sim/scenario/reading/diagnostics.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import { formatDuration } from "../../../sim/scenario/values/quantities.ts";
import { operationsOf } from "../../../sim/scenario/workload/operations.ts";
import { TraceEncoder } from "../../../sim/trace/encode.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import type { WorldEvent } from "../../../sim/world/event.ts";
import { World } from "../../../sim/world/world.ts";
import { LiveError, type Prepared } from "./setup.ts";

/** Rewinding repeats the run, so its length is bounded. */
const MOST_EVENTS = 1_000_000;

/** The events that the scenario plans: operations, faults, and the final reads (`lastLook`). */
const isPlanned = ({ type }: WorldEvent): boolean => type === "arrival" || type === "fault" || type === "lastLook";

export class Playback {
  /** When the scenario stops. The session moves it earlier if the user acts before that. */
  takeoverNs: number;
  readonly #world: World;
  readonly #reseeds: Luck[];

  constructor(world: World, { luck = [] }: Scenario, takeoverNs = Infinity) {
    this.#world = world;
    this.#reseeds = [...luck];
    this.takeoverNs = takeoverNs;
  }

  /** Runs the world up to this time, stopping on the way for each reseeding and for the takeover. */
  advanceTo(time: number): void {
    while ((this.#reseeds[0]?.fromNs ?? Infinity) <= Math.min(time, this.takeoverNs)) {
      const { fromNs, seed } = this.#reseeds.shift()!;
      this.#runUntil(fromNs);
      this.#world.streams.renew(seed);
    }

    if (time >= this.takeoverNs && this.#world.supervisor.holdsBack === undefined) {
      this.#runUntil(this.takeoverNs);
      this.#world.supervisor.holdsBack = isPlanned;
    }
    this.#runUntil(time);
  }

  #runUntil(time: number): void {
    const hasReached = withoutMachine(() => this.#world.runUntil(time, MOST_EVENTS - this.#world.events));
    if (!hasReached) {
      throw new LiveError("the session has reached its limit of a million events; rewind, or start over");
    }
  }
}

/** The scenario keys that describe the whole original run, and so do not apply to a part of it. */
const OF_WHOLE_RUN = ["stop", "slices", "sometimes", "alerts", "slo"];
/** The workload keys that generate operations, which a script replaces. */
const OF_GENERATOR = ["rate", "think", "bursts", "arrivals", "keys", "operations", "txn", "inTurn", "crossShard"];

/** The part of the scenario that has run: the faults that have started, and these operations as a script. */
export function playedData({ data }: Prepared, world: World, invocations: readonly TraceEvent[]): ScenarioData {
  const unstarted = new Set(world.schedules.unstarted.map(({ index }) => index));
  const served = operationsOf(world.protocol);
  // Operations that came from the scenario's own script, by id. All others were generated.
  const stepByOperation = new Map(
    world.clients.flatMap(({ scripted }) => [...scripted].map(([step, id]) => [id, step] as const)),
  );

  const script = invocations
    .filter(({ name }) => served.includes(name))
    .map(({ time, node, name, key, data: input, operation }): Fields => {
      const step = stepByOperation.get(operation);
      const { to, index } = step ?? {};

      // A scripted step keeps its value. A generated one needs its input written out only if the operation takes one.
      const takesValue = name === "transfer" || world.protocol.takes?.[name] !== undefined;
      const value = step === undefined && takesValue ? input : step?.value;
      // A script writes a transaction as a list of steps, such as `r k1`, and any other operation as its key.
      const argument = name === "txn" && Array.isArray(input) ? input.map(([f, stepKey]) => `${f} ${stepKey}`) : key;
      const target = to === undefined ? undefined : world.nameOf(to);
      return { at: formatDuration(time), client: world.nameOf(node), [name]: argument, to: target, value, index };
    });

  const workload = without(data.workload ?? {}, ...OF_GENERATOR, "from", "until", "warmup", "final");
  return {
    ...without(data, ...OF_WHOLE_RUN),
    workload: world.config.workload.clients === 0 ? workload : { ...workload, script },
    faults: faultsOf(data).filter((_, index) => !unstarted.has(index)),
  };
}

/** The digest that `run` would give this scenario, or undefined if the scenario is invalid. */
export function digestOf(data: ScenarioData, prepared: Prepared): string | undefined {
  try {
    // `parseWith` merges these keys into the original scenario, so each original key is first unset.
    const cleared = Object.fromEntries(Object.keys(prepared.data).map((key) => [key, undefined]));
    const scenario = prepared.parseWith({ ...cleared, ...data });
    const encoder = new TraceEncoder(headerOf(scenario));
    const world = withoutMachine(() => new World(scenario.world, scenario.protocol, { sinks: [encoder] }));
    new Playback(world, scenario).advanceTo(world.endNs);
    withoutMachine(() => world.finish("duration"));
    return encoder.digest();
  } catch (error) {
    if (error instanceof InputError || error instanceof LiveError) return undefined;
    throw error;
  }
}
