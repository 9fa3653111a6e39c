/**
 * Finds the calls that a failure can do without, by replaying the others. The replay is strict: a call runs only if its
 * recorded input was produced again, with the same values. It only selects calls, and none of its states is shown.
 * It saves only about 4% of the steps of long explanations, because it cannot omit a call that advances a counter which
 * later messages carry, such as the id of a Kafka fetch.
 */
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { repeatCall, type Repeated } from "../../calls/repeat.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { codeOf, isRestart, outputsOf, type Call, type HandlerEffect } from "./calls.ts";
import { satisfies, type Slice } from "./slice.ts";
import { entryAt } from "./entries.ts";

/** The search stops after so many replayed calls, and keeps the calls that it has not examined. */
const MOST_REPLAYED = 5_000;
/** A longer recording would spend them all on its last calls. */
const MOST_CALLS = 2_000;

type Outcome = Repeated & { readonly before: State };
type Schedule = ReadonlyMap<Call, Outcome>;

/** The calls without which the `pinned` ones still do what the failure needs. Later calls are tried first. */
export function dispensable(calls: readonly Call[], slice: Slice, pinned: ReadonlySet<Call>, protocol: AnyProtocol) {
  if (calls.length > MOST_CALLS) return [];
  const replay = new Replay(calls, slice, pinned, protocol);
  replay.tryWithout((call) => !slice.needs.has(call) && !isRestart(call));
  for (const call of calls.toReversed())
    if (replay.schedule.has(call) && !pinned.has(call) && !isRestart(call)) replay.tryWithout((one) => one === call);
  return calls.filter((call) => !replay.schedule.has(call));
}

class Replay {
  schedule: Schedule;
  #replayed = 0;
  readonly #slice: Slice;
  readonly #pinned: ReadonlySet<Call>;
  readonly #protocol: AnyProtocol;
  readonly #initial: ReadonlyMap<string, State>;
  readonly #origins: ReadonlyMap<Call, ReturnType<Slice["originOf"]>>;

  constructor(calls: readonly Call[], slice: Slice, pinned: ReadonlySet<Call>, protocol: AnyProtocol) {
    [this.#slice, this.#pinned, this.#protocol] = [slice, pinned, protocol];
    this.schedule = new Map(calls.map((call) => [call, call]));
    this.#initial = new Map(calls.toReversed().map(({ owner, before }) => [owner, before]));
    this.#origins = new Map(calls.map((call) => [call, slice.originOf(call)]));
  }

  tryWithout(isRemoved: (call: Call) => boolean): void {
    if (this.#replayed > MOST_REPLAYED) return;
    const states = new Map(this.#initial);
    const done = new Map<Call, Outcome>();
    const diverged = new Set<string>();
    for (const [call, known] of this.schedule) {
      const state = states.get(call.owner)!;
      if (isRemoved(call) || !this.#hasInput(call, done)) {
        if (this.#pinned.has(call)) return;
        diverged.add(call.owner);
        continue;
      }
      if (diverged.has(call.owner) && equal(state, known.before)) diverged.delete(call.owner);
      const outcome = diverged.has(call.owner) ? this.#repeat(call, state) : known;
      if (outcome === undefined) return;
      done.set(call, outcome);
      states.set(call.owner, outcome.after);
    }
    this.schedule = done;
  }

  #hasInput(call: Call, done: Schedule): boolean {
    const origin = this.#origins.get(call);
    if (origin === undefined || (call.hook === "onTimer" && origin.call.name === call.name)) return true;
    const made = done.get(origin.call)?.effects;
    const isMade = ({ method, args }: HandlerEffect) =>
      made!.some((one) => one.method === method && equal(one.args, args));
    return made !== undefined && (origin.effect ? [origin.effect] : outputsOf(origin.call)).every(isMade);
  }

  /** Undefined if the failure may be lost. */
  #repeat(call: Call, before: State): Outcome | undefined {
    this.#replayed += 1;
    const need = this.#slice.needs.get(call);
    const overwritesSame = (): boolean =>
      [...(need?.isWhole ? call.writes : (need?.writes ?? []))].every((one) => equal(entryAt(before, one), one.before));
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
