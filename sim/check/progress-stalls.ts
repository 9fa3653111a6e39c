/** Stalls that begin after a client, or a kind of operation, has already recovered from the last fault. */
import type { TraceEvent } from "../trace/event.ts";

/** A period in which operations were attempted and none completed. */
export interface Stall {
  readonly fromNs: number;
  /** The first attempt. */
  readonly event: number;
  untilNs: number;
  /** For how much of it an operation was pending. */
  waitedNs: number;
  attempts: number;
  failures: number;
  lastFailureNs: number;
  /** The error of its latest refused update, if any. */
  refusal: string | undefined;
  refusedUpdates: number;
  hasRefusedRead: boolean;
}

interface Track {
  readonly firstNs: number;
  pending: number;
  completions: number;
  failures: number;
  current: Stall | undefined;
  /** The longest stall that has ended, for each number of attempts and each cause. */
  readonly ended: Map<string, Stall>;
}

/**
 * With fewer failures, the time between them does not count towards a stall's length. A stall with this many attempts
 * is never attributed to independent failures.
 */
const MIN_FAILURES = 10;
export const MIN_ATTEMPTS = 3;
/**
 * A stall is significant only if independent failures would give one with as many attempts in less than this share of
 * runs.
 */
export const MAX_FALSE_ALARMS = 0.001;

function lengthOf(stall: Stall | undefined): number {
  if (stall === undefined) return 0;
  return Math.max(stall.waitedNs, stall.failures >= MIN_FAILURES ? stall.lastFailureNs - stall.fromNs : 0);
}

function advance({ current, pending }: Track, nowNs: number): void {
  if (current === undefined) return;
  if (pending > 0) current.waitedNs += nowNs - current.untilNs;
  current.untilNs = nowNs;
}

/** A store that has sold out declines updates, and is correct. One that also refuses to read is out of service. */
const isDeclined = (stall: Stall): boolean => 2 * stall.refusedUpdates > stall.failures && !stall.hasRefusedRead;

/** With one node of five down, a client that picks nodes at random often times out once, and sometimes twice. */
function isLasting(stall: Stall, track: Track, limitNs: number): boolean {
  if (stall.attempts >= MIN_FAILURES) return true;
  const hangs = stall === track.current && stall.failures === 0;
  if (hangs && stall.waitedNs > Math.max(2 * limitNs, stall.fromNs - track.firstNs)) return true;
  const otherFailures = track.failures - stall.failures;
  const others = track.completions + otherFailures;
  let expected = others;
  for (let attempt = 0; attempt < stall.attempts; attempt += 1) expected *= (otherFailures + 1) / (others + 2);
  return stall.attempts >= MIN_ATTEMPTS && expected < MAX_FALSE_ALARMS;
}

/** Takes only the operations that started after the last fault. */
export class Stalls<Key> {
  readonly #tracks = new Map<Key, Track>();
  readonly #isRead: (f: string) => boolean;

  constructor(isRead: (f: string) => boolean) {
    this.#isRead = isRead;
  }

  restart(): void {
    this.#tracks.clear();
  }

  invoke(key: Key, { time, id }: TraceEvent): void {
    let track = this.#tracks.get(key);
    if (track === undefined) {
      track = { firstNs: time, pending: 0, completions: 0, failures: 0, current: undefined, ended: new Map() };
      this.#tracks.set(key, track);
    }
    advance(track, time);
    track.pending += 1;
    if (track.completions === 0) return;
    track.current ??= {
      fromNs: time,
      event: id,
      untilNs: time,
      waitedNs: 0,
      attempts: 0,
      failures: 0,
      lastFailureNs: time,
      refusal: undefined,
      refusedUpdates: 0,
      hasRefusedRead: false,
    };
    track.current.attempts += 1;
  }

  end(key: Key, { time, kind, name, reason }: TraceEvent, isCompleted: boolean, isOutage = false): void {
    const track = this.#tracks.get(key);
    if (track === undefined) return;
    advance(track, time);
    track.pending -= 1;
    if (isCompleted) return this.#complete(track);
    const { current } = track;
    if (current === undefined) return;
    track.failures += 1;
    current.failures += 1;
    current.lastFailureNs = time;
    if (kind !== "fail" || isOutage) return;
    if (this.#isRead(name)) current.hasRefusedRead = true;
    else {
      current.refusal = reason;
      current.refusedUpdates += 1;
    }
  }

  #complete(track: Track): void {
    const { current, ended } = track;
    track.completions += 1;
    track.current = undefined;
    if (current === undefined || (current.attempts -= 1) < MIN_ATTEMPTS) return;
    const sort = `${Math.min(current.attempts, MIN_FAILURES)} ${isDeclined(current)}`;
    if (lengthOf(current) > lengthOf(ended.get(sort))) ended.set(sort, current);
  }

  /** The longest lasting stall that exceeds the limit: among the refusals of updates, or among the others. */
  exceeding(limitNs: number, endNs: number, declined = false): (Stall & { readonly key: Key }) | undefined {
    let worst: (Stall & { key: Key }) | undefined;
    for (const [key, track] of this.#tracks) {
      if (track.pending > 0) advance(track, endNs);
      for (const stall of [...track.ended.values(), track.current]) {
        if (stall === undefined || isDeclined(stall) !== declined || !isLasting(stall, track, limitNs)) continue;
        if (lengthOf(stall) > Math.max(limitNs, lengthOf(worst))) worst = { ...stall, key };
      }
    }
    return worst;
  }
}
