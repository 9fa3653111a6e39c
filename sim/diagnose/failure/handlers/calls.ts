/**
 * Reruns a scenario, and records its calls. A call is one execution of one of the protocol's handlers. It has:
 *
 * - its input, and its node's state before and after;
 * - the fields that it read, and its writes: the entries of the state that it changed (`writes.ts`);
 * - its effects: what it did through `ctx`, such as `{ method: "send", args: ["n2", message] }`.
 */
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { HandlerRecorder, type HandlerCall, type RecordOptions } from "../../calls/recorder.ts";
import type { RunOptions } from "../../../run/options.ts";
import { rerun, type Run } from "../../../run/run.ts";
import type { State } from "../../../runtime/snapshot.ts";
import type { RunResult } from "../../../result/result.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { SimulatedNode } from "../../../world/node/simulated-node.ts";
import { writesBetween, type Write } from "./writes.ts";
import { OBSERVERS } from "../../../observe/index.ts";

/** A restart is one call of `onStart`. Its `before` is the state at the crash, so its writes show what the crash lost. */
export interface Call extends HandlerCall {
  /** Its position in the recording. */
  readonly index: number;
  /** Its node and the part of the protocol, as in `n1/config`. Calls with the same owner share a state. */
  readonly owner: string;
  readonly writes: readonly Write[];
  /** The state that the handler got. It differs from `before` only in a restart. */
  readonly booted: State;
}

export type HandlerEffect = HandlerCall["effects"][number];

export interface NodeTimer {
  readonly node: string;
  /** With its part. */
  readonly name: string;
  readonly key: string;
}

export interface Recording {
  readonly calls: readonly Call[];
  readonly result: RunResult;
  readonly world: Run["world"];
  /** The timers that were set before the first recorded call, as when the nodes booted. */
  readonly earlierTimers: readonly NodeTimer[];
  /** False if it reached `maxSteps`. */
  readonly isComplete: boolean;
}

export interface RecordingOptions extends RecordOptions {
  readonly run?: RunOptions;
  /** A limit on the steps of the simulator's queue. One step may produce several events. */
  readonly maxSteps: number;
  /** The recording starts at this event. */
  readonly from?: number;
  /** The run ends soon after this event. */
  readonly until?: number;
  readonly guard?: Guard | undefined;
}

/** Calls `act`, and throws if a handler never returns. */
export type Guard = <Result>(act: () => Result) => Result;

const RESTART = "restart";
/** Each call of the guard starts a thread, so one call covers many steps. */
const STEPS_PER_GUARD = 2_000;

export function record(scenario: Scenario, options: RecordingOptions): Recording {
  const { from = 0, until = Infinity, maxSteps, guard = (act) => act() } = options;
  const recorder = new HandlerRecorder(withOnStart(scenario.protocol));

  const recordRun = (run: Run) => {
    const { world } = run;
    const advancer = new Advancer(run, maxSteps, guard);
    advancer.advanceTo(from);
    const earlierTimers = timersIn(world);
    const { calls } = recorder.record(world, () => advancer.advanceTo(until), { hasStacks: false, ...options });
    return { calls, world, earlierTimers, isComplete: advancer.hasReached(until) };
  };

  const { seen, result } = rerun({ ...scenario, protocol: recorder.protocol }, OBSERVERS, options.run ?? {}, recordRun);
  return { ...seen, calls: withWrites(seen.calls, scenario), result };
}

function timersIn(world: Run["world"]): NodeTimer[] {
  return world.nodes.flatMap((_, position) => {
    const node = world.processOf(position);
    return node instanceof SimulatedNode ? node.timers.map(({ name, key }) => ({ node: node.id, name, key })) : [];
  });
}

/** Advances a run to a given event, under the guard and the limit on steps. */
class Advancer {
  readonly #run: Run;
  readonly #maxSteps: number;
  readonly #guard: Guard;
  #hasEnded = false;

  constructor(run: Run, maxSteps: number, guard: Guard) {
    this.#run = run;
    this.#maxSteps = maxSteps;
    this.#guard = guard;
  }

  /** Also true if the run ended before that event. */
  hasReached(event: number): boolean {
    const isAhead = this.#run.events < event;
    return this.#hasEnded || !isAhead;
  }

  advanceTo(event: number): void {
    while (this.#mayAdvanceTo(event)) this.#guard(() => this.#advanceSlice(event));
  }

  #advanceSlice(event: number): void {
    let stepsLeft = STEPS_PER_GUARD;
    while (stepsLeft > 0 && this.#mayAdvanceTo(event)) {
      // The batches get ever smaller near the event.
      const towardsEvent = Math.ceil((event - this.#run.events) / 20);
      const steps = Math.min(stepsLeft, this.#maxSteps - this.#run.world.steps(), towardsEvent);
      this.#hasEnded = !this.#run.advance(steps);
      stepsLeft -= steps;
    }
  }

  #mayAdvanceTo(event: number): boolean {
    return !this.hasReached(event) && this.#run.world.steps() < this.#maxSteps;
  }
}

/** Gives the protocol and its parts an `onStart` if they lack one, because a restart is recorded through it. */
function withOnStart(protocol: AnyProtocol): AnyProtocol {
  const parts = Object.entries(protocol.parts ?? {}).map(([name, part]) => [name, withOnStart(part)]);
  const onStart = protocol.onStart ?? ((): void => {});
  return { ...protocol, onStart, ...(protocol.parts && { parts: Object.fromEntries(parts) }) };
}

function withWrites(calls: readonly HandlerCall[], { world }: Scenario): Call[] {
  const scriptKeys = (world.workload.script ?? []).map(({ key }) => key);
  const knownKeys = new Set<string>([...world.nodes, ...scriptKeys]);
  const latestStates = new Map<string, State>();

  return calls.map((call, index) => {
    const owner = `${call.node}/${call.part ?? ""}`;
    // An `onStart` of an owner that has had a state before is a restart.
    const stateAtCrash = call.hook === "onStart" ? latestStates.get(owner) : undefined;
    const before = stateAtCrash ?? call.before;
    const name = stateAtCrash === undefined ? call.name : call.name.replace("onStart", RESTART);
    latestStates.set(owner, call.after);

    const writes = writesBetween(before, call.after, knownKeys);
    return { ...call, index, owner, name, before, booted: call.before, writes };
  });
}

export const isRestart = ({ hook, name }: Call): boolean => hook === "onStart" && name.includes(RESTART);

/** Whether a write is data that a crash took, and that `onStart` did not restore. */
export function isLost({ field, direction }: Write, call: Call): boolean {
  if (!isRestart(call)) return false;

  const isGain = direction === "sets" || direction === "raises" || direction === "extends";
  return equal(call.booted[field], call.after[field]) && !isGain;
}

/** The arguments of each of a call's effects with this method. */
export function effectsOf({ effects }: Pick<Call, "effects">, method: string): (readonly any[])[] {
  return effects.filter((effect) => effect.method === method).map(({ args }) => args);
}

const OUTPUT_METHODS = new Set(
  "send sendAs reply complete invoke forward ask emit persist disk.append disk.truncate disk.sync".split(" "),
);

/** A call's outputs are its effects other than timers, log lines and queries. */
export function outputsOf({ effects }: Pick<Call, "effects">): HandlerEffect[] {
  return effects.filter(({ method }) => OUTPUT_METHODS.has(method));
}

/** The part of the protocol that has the call's handler, or else the protocol itself. */
export const codeOf = (protocol: AnyProtocol, { part }: Call): AnyProtocol => protocol.parts?.[part ?? ""] ?? protocol;
