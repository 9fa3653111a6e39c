/**
 * Runs a world by an explicit schedule, such as "n1's election timer fires; n2 gets n1's RequestVote; n1 crashes".
 *
 * The world passes each message, sync and timer to `hold` instead of its event queue. It waits there until a step
 * selects it. Step number `i` runs at `i` milliseconds, and supplies the results of its handler's random choices, which
 * are called **picks**.
 *
 * A step may be impossible, as when the protocol has changed since the schedule was written. It is then skipped, and
 * `obstacles` says why.
 */
import { copyState } from "../../protocol.ts";
import type { FaultConfig } from "../config.ts";
import { outsiders } from "../endpoints.ts";
import type { WorldEvent } from "../event.ts";
import { contentsOf, type Flight } from "../network/message.ts";
import type { World } from "../world.ts";
import { Finish, type DelayedAction, type FinishWorld } from "./finish.ts";
import { HeldEvents, type EventFilter, type HeldFlight } from "./held-events.ts";
import type { FailedAssertion, StepObstacle } from "./obstacle.ts";
import { mismatchOf, type FieldPattern } from "./pattern.ts";
import { PickedStreams, type Picks } from "./picks.ts";
import { askTimers, MOST_SUBSTEPS, STEP_NS, SUBSTEP_NS, type ScheduleStep } from "./step.ts";

export type StepperWorld = FinishWorld &
  Pick<World, "clientAt" | "config" | "endpoint" | "post" | "processOf" | "scheduleAt" | "schedules" | "simulated">;

type StepOf<Type> = ScheduleStep & { readonly type: Type };

/** A step of one node or client. */
type SingleStep = Exclude<ScheduleStep, { readonly type: "finish" | "stabilize" | "dropAll" | "assert" | "advance" }>;

type TimerName = Pick<StepOf<"timer">, "name" | "key">;

/** A schedule's crashes and drops belong to no fault. */
const NO_FAULT = -1;

export class Stepper {
  readonly streams: PickedStreams;
  /** By position, from 0: the steps that were not possible. */
  readonly obstacles = new Map<number, StepObstacle>();
  readonly failedAssertions: FailedAssertion[] = [];
  checkedAssertions = 0;
  readonly #world: StepperWorld;
  readonly #steps: readonly ScheduleStep[];
  readonly #picks: Picks = new Map();
  readonly #held = new HeldEvents();
  readonly #finish: Finish;

  constructor(world: StepperWorld, steps: readonly ScheduleStep[]) {
    this.#world = world;
    this.#steps = steps;
    this.#finish = new Finish(world);
    this.streams = new PickedStreams(world.config.seed, this.#picks, world.config.nodes.length);

    // Nodes boot before the first step, so a `boot` step only supplies the picks for that.
    for (const step of steps) {
      if (step.type === "boot") this.#picks.set(step.node, [...step.picks]);
    }
  }

  get skipped(): number[] {
    return [...this.obstacles.keys()];
  }

  /** The messages that no step has delivered or dropped. */
  get flights(): Flight[] {
    return this.#held.flights.map(({ flight }) => flight);
  }

  get joiningClients(): string[] {
    const { topology } = this.#world;
    const joins = this.#steps.filter((step) => step.type === "join");
    const joining = joins.flatMap(({ fault }) => fault.params.value as readonly string[]);
    return joining.filter((name) => topology.isClient(topology.endpoint(name)));
  }

  /** Takes an event that the kernel would otherwise run. Returns its handle. */
  hold(event: WorldEvent): number {
    return this.#held.add(event);
  }

  cancel(handle: number): void {
    this.#held.remove(handle);
  }

  begin(): void {
    for (let index = 0; index < this.#length; index += 1) {
      this.#world.scheduleAt((index + 1) * STEP_NS, { type: "step", index });
    }
  }

  /** A `finish` takes one position for each of its steps, and one for its check. */
  get #length(): number {
    const last = this.#steps.at(-1);
    return this.#steps.length + (last?.type === "finish" ? last.steps : 0);
  }

  run(index: number): void {
    this.#picks.clear();
    const step = this.#steps[index];
    if (step === undefined || step.type === "finish") return this.#continueFinish(index);
    if (step.type === "assert") return this.#assert(step, index);
    if (step.type === "stabilize") return this.#stabilize(step, index);
    if (step.type === "dropAll") return this.#dropAll(step);
    if (step.type === "advance") return this.#advanceClocks(step);
    this.#runSingle(step, index);
  }

  // Steps of the whole cluster

  #continueFinish(index: number): void {
    const isLast = index === this.#length - 1;
    this.#finish.step(isLast, () => this.#takeOldest(isMessageOrSync), this.#pendingAskTimers());
  }

  /** The timers of `ctx.ask` that a step can fire. */
  get askTimers(): (TimerName & { readonly node: string })[] {
    return this.#held.events.flatMap((event) => {
      if (event.type !== "impatience" && event.type !== "retry") return [];
      if (this.#world.processOf(event.client)?.isUp !== true) return [];
      return {
        node: this.#world.topology.nameOf(event.client),
        name: askTimers[event.type],
        key: String(event.operation),
      };
    });
  }

  #pendingAskTimers(): DelayedAction[] {
    return this.askTimers.map((timer) => {
      const endpoint = this.#world.endpoint(timer.node);
      return { name: `${endpoint} ${timer.name} ${timer.key}`, perform: () => this.#fire(endpoint, timer) };
    });
  }

  #assert({ nodes, state: expected }: StepOf<"assert">, index: number): void {
    const { watch, recorder, now } = this.#world;
    this.checkedAssertions += 1;

    for (const node of nodes) {
      const host = this.#world.simulated(this.#world.endpoint(node));
      if (host.acting === undefined) {
        this.failedAssertions.push({ index, event: recorder.events - 1, node, mismatch: undefined });
        continue;
      }

      // An assertion can name a field of the state, or one that `inspect` shows.
      const fields = { ...host.acting.state, ...watch.look(host, recorder.events - 1, now) };
      const mismatch = mismatchOf(copyState(fields), expected);
      if (mismatch !== undefined) this.failedAssertions.push({ index, event: recorder.events - 1, node, mismatch });
    }
  }

  /** Takes one message or sync, and schedules itself again until none is left. */
  #stabilize(step: StepOf<"stabilize">, index: number): void {
    const matches = this.#filterOf(step);
    if (!this.#takeOldest(matches)) {
      this.obstacles.set(index, this.#networkObstacle("noMessage"));
      return;
    }
    if (!this.#held.events.some(matches)) return;

    const { now } = this.#world;
    const substepsTaken = (now % STEP_NS) / SUBSTEP_NS + 1;
    if (substepsTaken < MOST_SUBSTEPS) this.#world.scheduleAt(now + SUBSTEP_NS, { type: "step", index });
    else this.obstacles.set(index, this.#networkObstacle("notQuiet"));
  }

  #filterOf({ among, only, where }: StepOf<"stabilize">): EventFilter {
    const { topology } = this.#world;
    const listed = among?.map((name) => topology.endpoint(name));
    const listsClients = listed?.some((endpoint) => topology.isClient(endpoint));

    const takesPart = (endpoint: number): boolean => {
      if (listed === undefined || listed.includes(endpoint)) return true;
      // A list with only nodes includes all clients.
      return !listsClients && topology.isClient(endpoint);
    };

    return (event) => {
      if (event.type === "synced") return takesPart(event.node);
      if (event.type !== "deliver") return false;
      if (only !== undefined && !only.includes(event.name)) return false;
      return takesPart(event.from) && takesPart(event.to) && hasFields(event, where);
    };
  }

  /** Delivers the message, or completes the sync, that has waited longest. False if none matches. */
  #takeOldest(matches: EventFilter): boolean {
    const event = this.#held.take(matches);
    if (event?.type === "deliver") this.#world.post.deliver(event);
    if (event?.type === "synced") this.#world.simulated(event.node).onDiskSynced(event.cause);
    return event !== undefined;
  }

  #dropAll(step: StepOf<"dropAll">): void {
    for (const { handle, flight } of this.#matchingFlights(step)) {
      this.#held.remove(handle);
      this.#world.post.drop(flight, "loss", NO_FAULT);
    }
  }

  #matchingFlights({ from, to, where }: Pick<StepOf<"dropAll">, "from" | "to" | "where">): HeldFlight[] {
    return this.#held.flights.filter(({ flight }) => {
      if (from && flight.from !== this.#world.endpoint(from)) return false;
      if (to && flight.to !== this.#world.endpoint(to)) return false;
      return hasFields(flight, where);
    });
  }

  #advanceClocks({ byNs, node }: StepOf<"advance">): void {
    const { config } = this.#world;
    const names = node === undefined ? [...config.nodes, ...outsiders(config)] : [node];
    for (const name of names) {
      const endpoint = this.#world.endpoint(name);
      const hasClock = this.#world.processOf(endpoint) !== undefined;
      if (hasClock) this.#world.simulated(endpoint).jumpClock(byNs);
    }
  }

  // Steps of one node or client. These methods return false if the step is not possible.

  #runSingle(step: SingleStep, index: number): void {
    const actor = actorOf(step);
    const endpoint = this.#world.endpoint(actor);

    // A torn crash first picks how many of the unsynced writes it keeps.
    const isTornCrash = step.type === "crash" && step.keeps > 0;
    this.#picks.set(actor, isTornCrash ? [step.keeps, ...step.picks] : [...step.picks]);

    const wasPossible = this.#perform(step, endpoint);
    if (!wasPossible) this.obstacles.set(index, this.#obstacleTo(step, endpoint));

    for (let completed = 0; completed < step.syncs; completed += 1) {
      if (!this.#sync(endpoint)) break;
    }
  }

  #perform(step: SingleStep, endpoint: number): boolean {
    if (step.type === "restart") return this.#restart(endpoint);
    if (step.type === "join") return this.#inject(step.fault);
    if (this.#world.processOf(endpoint)?.isUp === false) return false;

    switch (step.type) {
      case "boot":
        return true;
      case "sync":
        return this.#sync(endpoint);
      case "timer":
        return this.#fire(endpoint, step) || this.#fireOnlyTimerNamed(endpoint, step);
      case "crash":
        this.#world.simulated(endpoint).holdDown(NO_FAULT, step.keeps > 0 ? "torn" : "unsynced", "");
        this.#restart(endpoint);
        return true;
      case "down":
        this.#world.simulated(endpoint).holdDown(NO_FAULT, "unsynced", "");
        return true;
      case "invoke":
        this.#world.clientAt(endpoint).invokeNow(step, step.to === undefined ? -1 : this.#world.endpoint(step.to));
        return true;
      case "command":
        return this.#inject(step.command);
      case "retry":
        return this.#world.clientAt(endpoint).retryNow(this.#world.endpoint(step.to));
      default:
        return this.#actOnMessage(step);
    }
  }

  #inject(fault: FaultConfig): boolean {
    const { schedules } = this.#world;
    schedules.inject(fault);
    return schedules.chosen.at(-1)!.did;
  }

  #sync(node: number): boolean {
    return this.#takeOldest((event) => event.type === "synced" && event.node === node);
  }

  /** The timers of `ctx.ask` are held here, and a protocol's own are kept by its node. */
  #fire(node: number, timer: TimerName): boolean {
    const host = this.#world.simulated(node);
    const askTimer = this.#held.take((event) => isAskTimer(event, node, timer));
    if (askTimer?.type !== "impatience" && askTimer?.type !== "retry") return host.fireNow(timer.name, timer.key);

    host.onRequestTimer(askTimer);
    return true;
  }

  /** A step without a key selects the only timer of its name. */
  #fireOnlyTimerNamed(node: number, { name, key }: TimerName): boolean {
    const candidates = this.#world.simulated(node).timers.filter((timer) => timer.name === name);
    if (key !== "" || candidates.length !== 1) return false;
    return this.#fire(node, candidates[0]!);
  }

  #restart(index: number): boolean {
    const node = this.#world.simulated(index);
    if (node.isUp) return false;

    // As in any run, the messages that the node has sent to itself arrive while it is down.
    for (const { handle, flight } of this.#held.flights) {
      if (flight.from !== index || flight.to !== index) continue;
      this.#held.remove(handle);
      this.#world.post.deliver(flight);
    }

    node.releaseDown(NO_FAULT);
    return node.isUp;
  }

  #actOnMessage(step: StepOf<"deliver" | "duplicate" | "drop">): boolean {
    const selected = this.#selectMessage(step);
    if (selected === undefined) return false;

    const { post } = this.#world;
    if (step.type === "duplicate") {
      post.deliver(post.duplicate(selected.flight, NO_FAULT)); // The original stays in flight.
      return true;
    }

    this.#held.remove(selected.handle);
    if (step.type === "drop") post.drop(selected.flight, "loss", NO_FAULT);
    else post.deliver(selected.flight);
    return true;
  }

  #selectMessage(step: StepOf<"deliver" | "duplicate" | "drop">): HeldFlight | undefined {
    const sender = this.#world.endpoint(step.from);
    while (true) {
      const candidates = this.#matchingFlights(step).filter(({ flight }) => flight.name === step.name);
      const selected = candidates[step.nth - 1];
      if (selected !== undefined) return selected;

      // The message may still wait for a sync that the schedule does not have, such as one that a fix has added.
      if (!this.#sync(sender)) return undefined;
    }
  }

  // Why a step was not possible

  #obstacleTo({ type }: SingleStep, endpoint: number): StepObstacle {
    const node = this.#world.topology.nameOf(endpoint);
    if (this.#world.processOf(endpoint)?.isUp === false) return { type: "down", node };
    if (type === "restart" || type === "join") return { type: "up", node };
    if (type === "sync") return { type: "noSync", node };
    if (type === "retry") return { type: "noRequest", node };
    if (type === "command") return { type: "noTarget", node };
    if (type !== "timer") return this.#networkObstacle("noMessage");

    const timers = this.#world.simulated(endpoint).timers.map(({ name, key }) => ({ name, key }));
    return { type: "noTimer", node, timers };
  }

  #networkObstacle(type: "noMessage" | "notQuiet"): StepObstacle {
    const { topology } = this.#world;
    const inFlight = this.#held.flights.map(({ flight }) => ({
      name: flight.name,
      from: topology.nameOf(flight.from),
      to: topology.nameOf(flight.to),
      contents: contentsOf(flight.body),
    }));
    const syncs = this.#held.events.filter((event) => event.type === "synced");
    return { type, inFlight, syncing: syncs.map(({ node }) => topology.nameOf(node)) };
  }
}

/** The node or client whose handler the step calls. For a message, that is its receiver. */
function actorOf(step: SingleStep): string {
  if ("node" in step) return step.node;
  if ("client" in step) return step.client;
  return step.to;
}

const isMessageOrSync: EventFilter = ({ type }) => type === "deliver" || type === "synced";

function isAskTimer(event: WorldEvent, node: number, { name, key }: TimerName): boolean {
  if (event.type !== "impatience" && event.type !== "retry" && event.type !== "hedge") return false;
  return event.client === node && askTimers[event.type] === name && String(event.operation) === key;
}

function hasFields({ body }: Flight, where: FieldPattern | undefined): boolean {
  return where === undefined || mismatchOf(contentsOf(body), where) === undefined;
}
