/** Runs a world by an explicit schedule: messages, timers and syncs wait until a step selects them. */
import type { WorldEvent } from "../event.ts";
import type { Flight } from "../network/message.ts";
import type { World } from "../world.ts";
import { Finish, type Delayed, type FinishWorld } from "./finish.ts";
import { PickedStreams, type Picks } from "./picks.ts";
import { askTimers, STEP_NS, type ScheduleStep } from "./step.ts";

export type StepperWorld = FinishWorld &
  Pick<World, "clientAt" | "config" | "endpoint" | "post" | "processOf" | "scheduleAt" | "simulated">;

type StepOf<Type> = ScheduleStep & { readonly type: Type };

/** Stands for the fault of a crash that no fault caused. */
const NO_FAULT = -1;

export class Stepper {
  readonly streams: PickedStreams;
  /** The positions, from 0, of the steps that were not possible. */
  readonly skipped: number[] = [];
  readonly #world: StepperWorld;
  readonly #steps: readonly ScheduleStep[];
  readonly #picks: Picks = new Map();
  /** By handle, oldest first. */
  readonly #waiting = new Map<number, WorldEvent>();
  readonly #finish: Finish;
  #nextHandle = 1;

  constructor(world: StepperWorld, steps: readonly ScheduleStep[]) {
    this.#world = world;
    this.#steps = steps;
    this.#finish = new Finish(world);
    this.streams = new PickedStreams(world.config.seed, this.#picks, world.config.nodes.length);
    for (const step of steps) if (step.type === "boot") this.#picks.set(step.node, [...step.picks]);
  }

  begin(): void {
    for (let index = 0; index < this.#length; index += 1)
      this.#world.scheduleAt((index + 1) * STEP_NS, { type: "step", index });
  }

  /** A `finish` takes one position for each of its steps, and one for its check. */
  get #length(): number {
    const last = this.#steps.at(-1);
    return this.#steps.length + (last?.type === "finish" ? last.steps : 0);
  }

  /** Takes an event that the kernel would otherwise run. Returns its handle. */
  hold(event: WorldEvent): number {
    this.#waiting.set(this.#nextHandle, event);
    return this.#nextHandle++;
  }

  cancel(handle: number): void {
    this.#waiting.delete(handle);
  }

  run(index: number): void {
    this.#picks.clear();
    const step = this.#steps[index];
    if (step === undefined || step.type === "finish")
      return this.#finish.step(index === this.#length - 1, () => this.#takeOldest(), this.#askTimers());
    const actor = "node" in step ? step.node : "client" in step ? step.client : step.to;
    const endpoint = this.#world.endpoint(actor);
    this.#picks.set(actor, step.type === "crash" && step.keeps > 0 ? [step.keeps, ...step.picks] : [...step.picks]);
    if (!this.#perform(step, endpoint)) this.skipped.push(index);
    for (let left = step.syncs; left > 0 && this.#sync(endpoint);) left -= 1;
  }

  /** Delivers the message, or completes the sync, that has waited longest. */
  #takeOldest(): boolean {
    const event = this.#take(({ type }) => type === "deliver" || type === "synced");
    if (event?.type === "deliver") this.#world.post.deliver(event);
    if (event?.type === "synced") this.#world.simulated(event.node).onDiskSynced(event.cause);
    return event !== undefined;
  }

  #askTimers(): Delayed[] {
    return [...this.#waiting.values()].flatMap((event): Delayed[] => {
      if (event.type !== "impatience" && event.type !== "retry") return [];
      if (this.#world.processOf(event.client)?.isUp !== true) return [];
      const [name, key] = [askTimers[event.type], String(event.operation)];
      return [[`${event.client} ${name} ${key}`, () => this.#fire(event.client, { name, key })]];
    });
  }

  /** False if the step is not possible, as happens when the protocol has changed since the schedule was written. */
  #perform(step: Exclude<ScheduleStep, { readonly type: "finish" }>, endpoint: number): boolean {
    if (this.#world.processOf(endpoint)?.isUp === false) return false;
    switch (step.type) {
      case "boot":
        return true;
      case "sync":
        return this.#sync(endpoint);
      case "timer":
        return this.#fire(endpoint, step);
      case "crash":
        return this.#crash(endpoint, step.keeps);
      case "down":
        this.#world.simulated(endpoint).holdDown(NO_FAULT, "unsynced", "");
        return true;
      case "invoke":
        this.#world.clientAt(endpoint).invokeNow(step, step.to === undefined ? -1 : this.#world.endpoint(step.to));
        return true;
      case "retry":
        return this.#world.clientAt(endpoint).retryNow(this.#world.endpoint(step.to));
      default:
        return this.#move(step);
    }
  }

  #sync(node: number): boolean {
    const sync = this.#take((event) => event.type === "synced" && event.node === node);
    if (sync?.type === "synced") this.#world.simulated(node).onDiskSynced(sync.cause);
    return sync !== undefined;
  }

  #fire(node: number, { name, key }: Pick<StepOf<"timer">, "name" | "key">): boolean {
    const asked = this.#take(
      (event) =>
        "client" in event &&
        "operation" in event &&
        event.type !== "timeout" &&
        event.client === node &&
        askTimers[event.type] === name &&
        String(event.operation) === key,
    );
    if (asked?.type !== "impatience" && asked?.type !== "retry") return this.#world.simulated(node).fireNow(name, key);
    this.#world.simulated(node).onRequestTimer(asked);
    return true;
  }

  #crash(index: number, keeps: number): boolean {
    const node = this.#world.simulated(index);
    node.holdDown(NO_FAULT, keeps > 0 ? "torn" : "unsynced", "");
    // As in any run, the messages that the node has sent to itself arrive while it is down.
    for (const [handle, event] of [...this.#waiting])
      if (event.type === "deliver" && event.from === index && event.to === index) {
        this.#waiting.delete(handle);
        this.#world.post.deliver(event);
      }
    node.releaseDown(NO_FAULT);
    return true;
  }

  #move(step: StepOf<"deliver" | "duplicate" | "drop">): boolean {
    const [from, to] = [this.#world.endpoint(step.from), this.#world.endpoint(step.to)];
    const find = (): [number, WorldEvent] | undefined =>
      [...this.#waiting].filter(
        ([, event]) => event.type === "deliver" && event.from === from && event.to === to && event.name === step.name,
      )[step.nth - 1];
    // The message may still wait for a sync that the schedule does not have, such as one that a fix has added.
    while (find() === undefined && this.#sync(from));
    const [handle, flight] = (find() ?? []) as [number?, Flight?];
    if (handle === undefined || flight === undefined) return false;
    const { post } = this.#world;
    if (step.type !== "duplicate") this.#waiting.delete(handle);
    if (step.type === "drop") post.drop(flight, "loss", NO_FAULT);
    else post.deliver(step.type === "duplicate" ? post.duplicate(flight, NO_FAULT) : flight);
    return true;
  }

  #take(fits: (event: WorldEvent) => boolean): WorldEvent | undefined {
    const [handle, event] = [...this.#waiting].find(([, one]) => fits(one)) ?? [];
    if (handle !== undefined) this.#waiting.delete(handle);
    return event;
  }
}
