/**
 * Shortens the explanation of a failure, by finding handler calls that the failure does not need. A *call* is one
 * recorded execution of a handler, with the state before and after it. The search removes a call, replays the others,
 * and keeps the removal if the *pinned* calls, which must stay, still do what led to the failure.
 *
 * - The `Slice` has the calls that the failure depends on. `needs` says which writes and outputs of each one matter.
 * - A call's `owner` is the node, or the part of a node, whose state it changes.
 * - A call's *origin* is the call that sent its message or set its timer.
 *
 * The replay is strict: a call runs only if its recorded input was produced again, with the same values. So it cannot
 * omit a call that advances a counter which later messages carry, such as the id of a Kafka fetch, and it saves only
 * about 4% of the steps of long explanations. The replayed states are never shown.
 */
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { repeatCall, type Repeated } from "../../calls/repeat.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { codeOf, isRestart, outputsOf, type Call, type HandlerEffect } from "./calls.ts";
import { satisfies, type Slice } from "./slice.ts";
import { entryAt } from "./entries.ts";

/** The search stops after so many replayed calls, and keeps the calls that it has not examined. */
const MOST_REPLAYED = 5_000;
/** A longer recording is not searched, because its last calls would use up the replays. */
const MOST_CALLS = 2_000;

type ReplayedCall = Repeated & { readonly before: State };
/** The calls that are kept, in order, each with what it does now. */
type Schedule = ReadonlyMap<Call, ReplayedCall>;

/**
 * Returns the calls that can be removed. It tries all calls outside the slice at once, then each call, latest first.
 */
export function dispensable(calls: readonly Call[], slice: Slice, pinned: ReadonlySet<Call>, protocol: AnyProtocol) {
  if (calls.length > MOST_CALLS) return [];
  const replay = new Replay(calls, slice, pinned, protocol);
  replay.tryWithout((call) => !slice.needs.has(call) && !isRestart(call));

  for (const call of calls.toReversed()) {
    const isRemovable = replay.schedule.has(call) && !pinned.has(call) && !isRestart(call);
    if (isRemovable) replay.tryWithout((other) => other === call);
  }
  return calls.filter((call) => !replay.schedule.has(call));
}

class Replay {
  schedule: Schedule;
  #replayed = 0;
  readonly #slice: Slice;
  readonly #pinned: ReadonlySet<Call>;
  readonly #protocol: AnyProtocol;
  /** Each owner's state before its first call. */
  readonly #initial: ReadonlyMap<string, State>;
  readonly #origins: ReadonlyMap<Call, ReturnType<Slice["originOf"]>>;

  constructor(calls: readonly Call[], slice: Slice, pinned: ReadonlySet<Call>, protocol: AnyProtocol) {
    this.#slice = slice;
    this.#pinned = pinned;
    this.#protocol = protocol;
    this.schedule = new Map(calls.map((call) => [call, call]));
    // In a Map the last entry for a key wins, so reversing keeps each owner's first call.
    this.#initial = new Map(calls.toReversed().map(({ owner, before }) => [owner, before]));
    this.#origins = new Map(calls.map((call) => [call, slice.originOf(call)]));
  }

  /**
   * Removes these calls, and those that then lack their input. The schedule changes only if every pinned call still
   * runs, and does what the failure needs.
   */
  tryWithout(isRemoved: (call: Call) => boolean): void {
    if (this.#replayed > MOST_REPLAYED) return;

    const states = new Map(this.#initial);
    const replayed = new Map<Call, ReplayedCall>();
    // The owners whose state may differ from the schedule's. Only their calls need to run again.
    const diverged = new Set<string>();
    for (const [call, scheduled] of this.schedule) {
      const stateBefore = states.get(call.owner)!;
      if (isRemoved(call) || !this.#hasInput(call, replayed)) {
        if (this.#pinned.has(call)) return;
        diverged.add(call.owner);
        continue;
      }

      if (diverged.has(call.owner) && equal(stateBefore, scheduled.before)) diverged.delete(call.owner);
      const outcome = diverged.has(call.owner) ? this.#repeat(call, stateBefore) : scheduled;
      if (outcome === undefined) return;
      replayed.set(call, outcome);
      states.set(call.owner, outcome.after);
    }
    this.schedule = replayed;
  }

  /** Whether the replayed calls have produced the message or the timer that triggers this call. */
  #hasInput(call: Call, replayed: Schedule): boolean {
    const origin = this.#origins.get(call);
    if (origin === undefined) return true;
    // A timer that set itself again counts as present, so that one tick can be removed without all later ones.
    const isRecurringTimer = call.hook === "onTimer" && origin.call.name === call.name;
    if (isRecurringTimer) return true;

    const produced = replayed.get(origin.call)?.effects;
    if (produced === undefined) return false;
    const required = origin.effect ? [origin.effect] : outputsOf(origin.call);
    return required.every(({ method, args }: HandlerEffect) =>
      produced.some((effect) => effect.method === method && equal(effect.args, args)),
    );
  }

  /** Runs a call from another state. Undefined if the failure may then no longer occur. */
  #repeat(call: Call, before: State): ReplayedCall | undefined {
    this.#replayed += 1;
    const need = this.#slice.needs.get(call);
    const neededWrites = need?.isWhole ? call.writes : need?.writes;
    // Whether each value that the call must overwrite is still what it was in the recording.
    const overwritesSame = (): boolean =>
      [...(neededWrites ?? [])].every((write) => equal(entryAt(before, write), write.before));
    if (isRestart(call)) return overwritesSame() && this.#recoversSame(call, before) ? { ...call, before } : undefined;

    const again = repeatCall(call, before);
    const isValid = this.#pinned.has(call)
      ? overwritesSame() && satisfies(again, before, call, need!)
      : again.error === undefined;
    return isValid ? { ...again, before } : undefined;
  }

  /** The disk is not replayed, so the fields that are durable or that survived must have their recorded values. */
  #recoversSame(restart: Call, state: State): boolean {
    const { before, after } = restart;
    const { durable = [] } = codeOf(this.#protocol, restart);
    return Object.keys(before)
      .filter((field) => durable.includes(field) || equal(before[field], after[field]))
      .every((field) => equal(state[field], before[field]));
  }
}
