/**
 * Histories that clients wrote down each for itself, and somebody put one after another: what happened first is not what stands
 * first. Where the times go back, though those of each process do not, they tell the order.
 */
import type { HistoryEvent } from "../history.ts";

/** Of a process: its last time, and which of the files that were put together it came from, as far as that can be told. */
interface Place {
  time: number;
  readonly file: number;
  /** The positions of its first and its last event. */
  readonly first: number;
  last: number;
}

/** Follows the times of a history's events. */
export class Timeline {
  readonly #places = new Map<number, Place>();
  #latest = -Infinity;
  #goesBack = false;
  #hasGaps = false;
  #file = 0;
  #comesAgain = false;
  #position = 0;
  #advances = false;
  #lastCompletion = NaN;
  /** Whether an invocation follows a completion of the same time. The order of other ties means nothing. */
  #hasTies = false;

  /** Whether an event is not earlier than the one before it of the same process, as far as it is timed. */
  goesOn({ process, time, type }: Pick<HistoryEvent, "process" | "time" | "type">, isTimed: boolean): boolean {
    if (!isTimed) {
      this.#hasGaps = true;
      return true;
    }
    const place = this.#places.get(process);
    this.#position++;
    this.#advances ||= this.#position > 1 && time > this.#latest;
    if (type === "invoke") this.#hasTies ||= time === this.#lastCompletion;
    else this.#lastCompletion = time;
    const isBack = time < this.#latest;
    this.#goesBack ||= isBack;
    if (place === undefined) this.#begin(process, time, isBack);
    else if (place.file !== this.#file) this.#comesAgain = true;
    if (!isBack) this.#latest = time;
    if (place === undefined) return true;
    const isLater = time >= place.time;
    place.time = time;
    place.last = this.#position;
    return isLater;
  }

  #begin(process: number, time: number, isBack: boolean): void {
    if (isBack) {
      this.#file++;
      this.#latest = time;
    }
    this.#places.set(process, { time, file: this.#file, first: this.#position, last: this.#position });
  }

  /**
   * Files that follow each other in time can be joined without the time going back, and their ties must count as they
   * do in any other order of the files. The sign is a line at which all earlier processes have had their last event.
   * A time that never advances is no clock's.
   */
  get #mayBeJoinedWithTies(): boolean {
    if (this.#goesBack || !this.#hasTies || !this.#advances) return false;

    let lastOfEarlier = 0;
    for (const { first, last } of this.#places.values()) {
      if (lastOfEarlier > 0 && first > lastOfEarlier) return true;
      lastOfEarlier = Math.max(lastOfEarlier, last);
    }
    return false;
  }

  /** Whether the events are to be put in order. */
  get isMixed(): boolean {
    return (this.#goesBack || this.#mayBeJoinedWithTies) && !this.#hasGaps;
  }

  /**
   * The same where times go back a little all the time, because events are written down later than they are timed: only whole files
   * one after another are to be put in order. There the time goes back where a process begins, and none from before it comes again.
   */
  get isJoined(): boolean {
    return ((this.#file > 0 && !this.#comesAgain) || this.#mayBeJoinedWithTies) && !this.#hasGaps;
  }
}
