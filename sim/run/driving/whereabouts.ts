import { countOf, formatDuration } from "../../explain/index.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { lastCall } from "../../runtime/last-call.ts";
import { handlerOf } from "../../runtime/runtime.ts";
import { BusiestInputs } from "./busiest.ts";
import { wallMs } from "../../platform/clock.ts";

/** The input of a run that has had no event. */
const START = "start";

interface Alarm {
  readonly atMs: number;
  /** Reading the clock at every event would slow a fast run. */
  readonly everyEvents: number;
  ring(): void;
}

/** Where a run is, for what is to be said of one that does not come back: as a rule a handler of its protocol loops. */
export class Whereabouts implements TraceSink {
  readonly takesAnnotations = false;
  /** The recorder fills in one event again and again, so that this is always the last. */
  #last: TraceEvent | undefined;
  #events = 0;
  #alarm: Alarm | undefined;
  readonly busiest = new BusiestInputs();

  event(event: TraceEvent): void {
    this.#last = event;
    this.#events += 1;
    this.busiest.event(event);
    const alarm = this.#alarm;
    if (alarm !== undefined && this.#events % alarm.everyEvents === 0 && wallMs() >= alarm.atMs) alarm.ring();
  }

  /** Undefined clears it. */
  setAlarm(alarm: Alarm | undefined): void {
    this.#alarm = alarm;
  }

  /** The input that is being handled, without its node: `timer tick`. */
  get input(): string {
    return this.#last === undefined ? START : `${this.#last.kind} ${this.#last.name}`;
  }

  /** `n1's onTimer.tick, after 36 events, at 50ms of virtual time`. */
  toString(): string {
    if (this.#last === undefined) return "at the start of the run";
    return `${lastHandler()}, ${placeOf(this.#events, this.#last.time)}`;
  }
}

/** Such as `n2's onMessage.Hello`. */
export const lastHandler = (): string => `${lastCall.node}'s ${handlerOf(lastCall.input)}`;

export const placeOf = (events: number, virtualNs: number): string => `after ${countOf(events, "event")}, at ${formatDuration(virtualNs)} of virtual time`;
