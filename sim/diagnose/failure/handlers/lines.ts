/**
 * Finds the source line of each of a call's writes and outputs, such as `paxos.ts:71`. Stacks are too costly to take
 * for every recorded call. So a call that an explanation shows is repeated, and a stack is taken whenever the handler
 * changes its state or makes an output. A stack is kept as an `Error`.
 */
import type { SourceFrame, SourceLine } from "../../../explain/steps/index.ts";
import { copyState, equal } from "../../../protocol.ts";
import { repeatCall, type Repeated } from "../../calls/repeat.ts";
import { stackHere } from "../../calls/recorder.ts";
import { isInOwnScript } from "../../../run/places.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { placeOfThrow } from "../../../runtime/thrown.ts";
import { outputsOf, type Call, type HandlerEffect } from "./calls.ts";
import type { Need } from "./slice.ts";
import { type Write } from "./writes.ts";
import { entryAt } from "./entries.ts";

/** The frames of the protocol's own code, from the handler inwards. */
export type FramesOf = (error: Error) => readonly SourceFrame[];

interface Location {
  readonly stack: readonly SourceLine[];
  /** The innermost frame, as in `paxos.ts:71`. */
  readonly place: string | undefined;
  /** The user's own line that acted, if there is one. */
  readonly userPlace: string | undefined;
}

/** Stacks are costly, and a handler may loop. */
const MAX_STACKS = 16;
const MAX_STACKS_OF_WRITES = 200;

/** Repeats each call once, when its lines are first needed. */
export class Lines {
  readonly #framesOf: FramesOf | undefined;
  readonly #byCall = new Map<Call, CallLines>();

  constructor(framesOf: FramesOf | undefined) {
    this.#framesOf = framesOf;
  }

  of(call: Call): CallLines {
    if (!this.#byCall.has(call)) this.#byCall.set(call, new CallLines(call, this.#framesOf));
    return this.#byCall.get(call)!;
  }
}

class CallLines {
  readonly #call: Call;
  readonly #framesOf: FramesOf | undefined;
  /** How many frames at the bottom of each stack belong to our callers. */
  readonly #callerFrames = countFrames(stackHere(Infinity));
  readonly #stacks = new Map<Write | HandlerEffect, Error>();
  readonly #locations = new Map<Error, Location>();
  /** For a call without writes and outputs: where it last used its state or `ctx`. */
  #lastUse: Error | undefined;

  constructor(call: Call, framesOf: FramesOf | undefined) {
    this.#call = call;
    this.#framesOf = framesOf;
    if (call.thrown === undefined) this.#repeat();
  }

  /** For a write, this is the last line that changed its entry. */
  placeOf(made: Write | HandlerEffect): string | undefined {
    return this.#locate(this.#stacks.get(made)).place;
  }

  /** The user's line for the first of these that has a stack. Without any, where the call last read its state. */
  userPlaceOf(candidates: readonly (Write | HandlerEffect)[]): string | undefined {
    const best = candidates.find((made) => this.#stacks.has(made));
    return this.#locate(best === undefined ? this.#lastUse : this.#stacks.get(best)).userPlace;
  }

  /** Where the call made the write or the output that the failure needs. Without any, where it last read its state. */
  main(need: Need): Location {
    const call = this.#call;
    // A repeat may be cut short inside a long loop, so only the recorded error has the line that threw.
    if (call.thrown !== undefined) return this.#locate(call.stacks.at(-1), 0);

    const neededWrites = call.writes.filter((write) => need.writes.has(write));
    const byRelevance = [...neededWrites, ...call.writes, ...need.effects, ...outputsOf(call)];
    const best = byRelevance.find((made) => this.#stacks.has(made));
    return this.#locate(best === undefined ? this.#lastUse : this.#stacks.get(best));
  }

  #locate(error: Error | undefined, callerFrames = this.#callerFrames): Location {
    if (error === undefined) return { stack: [], place: undefined, userPlace: undefined };

    if (!this.#locations.has(error)) {
      if (callerFrames > 0) dropCallerFrames(error, callerFrames);
      const frames = this.#framesOf?.(error) ?? [];
      const place = placeOf(frames.at(-1), error);
      const userPlace = frames.length === 0 ? place : placeOf(actingUserFrame(frames), undefined);
      this.#locations.set(error, { stack: frames.map(({ file, line }) => ({ file, line })), place, userPlace });
    }
    return this.#locations.get(error)!;
  }

  #repeat(): void {
    repeatCall(this.#call, this.#call.booted, { onUse: this.#outputWatcher(), onWrite: this.#writeWatcher() });
  }

  /** The returned function is called whenever the handler uses its state or a method of `ctx`. */
  #outputWatcher(): (name: string) => void {
    const call = this.#call;
    const outputs = new Set(outputsOf(call).slice(0, MAX_STACKS));
    const isIdle = call.writes.length === 0 && outputs.size === 0;
    let nextEffect = 0;
    let uses = 0;

    return (name) => {
      // The repeated call makes the recorded effects, in the same order.
      if (name.startsWith("ctx.")) {
        const effect = call.effects[nextEffect];
        nextEffect += 1;
        if (effect !== undefined && outputs.has(effect)) this.#stacks.set(effect, stackHere(Infinity));
      }

      uses += 1;
      if (isIdle && uses <= MAX_STACKS) this.#lastUse = stackHere(Infinity);
    };
  }

  /** The returned function is called after the handler has changed a field, or one key of it. */
  #writeWatcher(): (state: State, field: string, key?: string) => void {
    const call = this.#call;
    const latestValues = new Map(call.writes.map((write) => [write, entryAt(call.booted, write)]));
    let stacksTaken = 0;

    return (state, field, key) => {
      if (stacksTaken >= MAX_STACKS_OF_WRITES) return;
      const changed = call.writes.filter(
        (write) => mayAffect(field, key, write) && !equal(entryAt(state, write), latestValues.get(write)),
      );
      if (changed.length === 0) return;

      const stack = stackHere(Infinity);
      stacksTaken += 1;
      for (const write of changed) {
        const isWholeField = write.segments.length === 0;
        const snapshot = isWholeField ? copyState({ [field]: state[field] }) : state;
        latestValues.set(write, entryAt(snapshot, write));
        this.#stacks.set(write, stack);
      }
    };
  }
}

/**
 * The innermost frame of the user's code, unless that only passed the call on to a bundled handler. A replaced rule that
 * calls bundled code does count: bundled code called it in turn, and it chose the arguments.
 */
function actingUserFrame(frames: readonly SourceFrame[]): SourceFrame | undefined {
  const innermost = frames.findLastIndex(({ isBundled }) => !isBundled);
  const isWrapper = frames.findIndex(({ isBundled }) => isBundled) === innermost + 1;
  return isWrapper ? undefined : frames[innermost];
}

/** Whether a change of that field, or of that key in it, can concern the write's entry. */
function mayAffect(field: string, key: string | undefined, write: Write): boolean {
  if (write.field !== field) return false;

  const writtenKey = write.segments[0]?.name;
  return key === undefined || writtenKey === undefined || key === writtenKey;
}

/** The file's name and the line: of the frame if there is one, or else of the error's own stack. */
export function placeOf(frame: SourceLine | undefined, error: Error | undefined): string | undefined {
  if (frame) return withoutFolders(`${frame.file}:${frame.line}`);
  if (error !== undefined && isInOwnScript(error)) return undefined;

  const place = placeOfThrow(error);
  return place && withoutFolders(place);
}

const withoutFolders = (path: string): string => path.replace(/^.*[/\\]/, "");

/**
 * Finds the read of an option or a rule at which two versions of a protocol diverge. `otherValues` has the other
 * version's. The call is repeated with only its first such read switched to the other value, then with only its second,
 * and so on, until the result `differs`.
 */
export function stackOfSwitch(
  call: Call,
  table: "options" | "rules",
  otherValues: State,
  differs: (repeated: Repeated) => boolean,
): Error | undefined {
  const values: State = { ...Reflect.get(call.ctx, table) };
  const callerFrames = countFrames(stackHere(Infinity));

  for (let switchedRead = 1; switchedRead <= MAX_STACKS; switchedRead += 1) {
    let reads = 0;
    let stack: Error | undefined;
    const get = (_: State, name: string): unknown => {
      const isDifferent = Object.hasOwn(otherValues, name) && otherValues[name] !== values[name];
      if (!isDifferent) return values[name];

      reads += 1;
      if (reads !== switchedRead) return values[name];
      stack = stackHere(Infinity);
      return otherValues[name];
    };

    const repeated = repeatCall(call, call.booted, { context: { [table]: new Proxy(values, { get }) } });
    if (stack === undefined) return undefined; // The call has no further such read.
    if (differs(repeated)) return dropCallerFrames(stack, callerFrames);
  }
  return undefined;
}

const countFrames = ({ stack }: Error): number => stack?.match(/:\d+\)?$/gm)?.length ?? 0;

/** Changes the error, and returns it. Our caller may be a user's test, which must not pass for the handler's line. */
function dropCallerFrames(error: Error, count: number): Error {
  if (error.stack !== undefined) error.stack = error.stack.trimEnd().split("\n").slice(0, -count).join("\n");
  return error;
}
