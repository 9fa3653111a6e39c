/**
 * Repeats a scenario's run up to any event, and records the handlers that the event called, with details that a trace
 * lacks. Moving forwards continues the same simulation, and moving backwards resumes from a checkpoint.
 */
import type { Luck } from "../../scenario/cluster/luck.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { World } from "../../world/world.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { HandlerRecorder, type Recorded, type RecordOptions } from "./recorder.ts";

interface Position {
  readonly world: World;
  /** The changes of seed that are still to come. */
  readonly reseeds: Luck[];
}

/** Stepping backwards resumes from a copy of the world. */
const CHECKPOINTS = { everyEvents: 4000, most: 8 };

export class HandlerRerun {
  readonly #scenario: Scenario;
  readonly #recorder: HandlerRecorder;
  #checkpoints: Position[] = [];
  #position: Position;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#recorder = new HandlerRecorder(scenario.protocol);
    this.#position = this.#resume(undefined);
  }

  /** Undefined if `maxSteps` did not reach the event; the next call continues. The first boots are not recorded. */
  find(event: number, maxSteps = Infinity, more: Pick<RecordOptions, "onUse"> = {}): Recorded | undefined {
    if (this.#position.world.events > event) {
      this.#checkpoints = this.#checkpoints.filter(({ world }) => world.events <= event);
      this.#position = this.#resume(this.#checkpoints.at(-1));
    }
    const { world, reseeds } = this.#position;
    const options = { ...more, wants: (id: number) => id === event };
    return withoutMachine(() => {
      let recorded: Recorded = { events: [], calls: [] };
      for (let steps = 0; world.events <= event && world.nextEventAt <= world.endNs; steps += 1) {
        if (steps === maxSteps) return undefined;
        this.#checkpointBefore(event);
        while (reseeds.length > 0 && reseeds[0]!.fromNs < world.nextEventAt) world.streams.renew(reseeds.shift()!.seed);
        recorded = this.#recorder.record(world, () => world.step(), options);
      }
      return recorded;
    });
  }

  /** Saves a copy of the world every `everyEvents` events, once it is near the wanted event. Not for a schedule. */
  #checkpointBefore(event: number): void {
    const { events, stepper } = this.#position.world;
    const { everyEvents, most } = CHECKPOINTS;
    if (stepper !== undefined || event - events > everyEvents * most) return;
    if (events >= (this.#checkpoints.at(-1)?.world.events ?? 0) + everyEvents) {
      this.#checkpoints = [...this.#checkpoints, this.#resume(this.#position)].slice(-most);
    }
  }

  /** A copy of a position, or the start of the run. The scenario's `luck` lists its changes of seed. */
  #resume(from: Position | undefined): Position {
    const { world: config, luck = [] } = this.#scenario;
    const options = { sinks: [this.#recorder], invariants: false };
    const world = withoutMachine(() => new World(config, this.#recorder.protocol, options, from?.world));
    return { world, reseeds: [...(from?.reseeds ?? luck)] };
  }
}
