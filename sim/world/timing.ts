/**
 * Pinned timing. A scenario's `timing` lists **pins**, each of which replaces one random sample: "a Vote from n1 to n2
 * that is sent at 150 ms takes 3 ms".
 *
 * A random stream hands out its samples in order, so removing one message changes the latency of all later ones. A pin
 * is found by what is sampled and when, so it stays with its message while a failure is shrunk around it.
 * `pinned-streams.ts` applies pins to the samples that handlers and clients take from their streams.
 */

/** What is sampled. `name` is the type of a message, the name of a timer, or the purpose of a choice. */
export type SampleSubject =
  | { readonly kind: "message"; readonly node: string; readonly to: string; readonly name: string }
  | { readonly kind: "timer" | "choice"; readonly node: string; readonly name: string }
  | { readonly kind: "sync" | "cpu"; readonly node: string };

export interface Sample {
  /** Nanoseconds, or for a choice a fraction in [0, 1). */
  readonly value: number;
  readonly isLost?: boolean | undefined;
  /** The latency of a message's duplicate, if it has one. */
  readonly duplicateNs?: number | undefined;
}

/** Applies from `fromNs` up to and including `untilNs`. */
export interface Pin extends Sample {
  readonly subject: SampleSubject;
  readonly fromNs: number;
  readonly untilNs: number;
}

export type SampleListener = (subject: SampleSubject, timeNs: number, sample: Sample) => void;

export function subjectKey(subject: SampleSubject): string {
  const receiver = "to" in subject ? subject.to : "";
  const name = "name" in subject ? subject.name : "";
  return `${subject.kind} ${subject.node} ${receiver} ${name}`;
}

/** The pins of one subject. */
interface SubjectPins {
  /** Sorted by start. */
  readonly pins: Pin[];
  /** The longest window among them, which bounds the search backwards. */
  longestNs: number;
  /** When the subject was last sampled, and how many times at that instant. */
  sampledNs: number;
  samples: number;
}

/** Undefined if there is nothing to pin or to report, as in most runs. `original`: of the world that is being copied. */
export function timingOf(
  { timing: pins = [] }: { readonly timing?: readonly Pin[] | undefined },
  now: () => number,
  listener: SampleListener | undefined,
  original: Timing | undefined,
): Timing | undefined {
  if (pins.length === 0 && listener === undefined) return undefined;

  const timing = new Timing(pins, now, listener);
  if (original !== undefined) timing.continueFrom(original);
  return timing;
}

export class Timing {
  /** The pins that have replaced a sample. */
  readonly used = new Set<Pin>();
  /** By `subjectKey`. */
  readonly #bySubject = new Map<string, SubjectPins>();
  readonly #now: () => number;
  readonly #listener: SampleListener | undefined;

  constructor(pins: readonly Pin[], now: () => number, listener?: SampleListener) {
    this.#now = now;
    this.#listener = listener;

    for (const pin of pins) {
      const key = subjectKey(pin.subject);
      const ofSubject = this.#bySubject.get(key) ?? { pins: [], longestNs: 0, sampledNs: -1, samples: 0 };
      ofSubject.pins.push(pin);
      ofSubject.longestNs = Math.max(ofSubject.longestNs, pin.untilNs - pin.fromNs);
      this.#bySubject.set(key, ofSubject);
    }
    for (const ofSubject of this.#bySubject.values()) ofSubject.pins.sort((a, b) => a.fromNs - b.fromNs);
  }

  continueFrom(original: Timing): void {
    for (const pin of original.used) this.used.add(pin);
    for (const [key, { sampledNs, samples }] of original.#bySubject) {
      Object.assign(this.#bySubject.get(key)!, { sampledNs, samples });
    }
  }

  /** The pinned sample, or else the random one. Streams are sampled either way, so a pin does not shift later samples. */
  sample(subject: SampleSubject, random: Sample, clamp?: (pin: Sample) => Sample): Sample {
    let sample = random;
    const pin = this.#takePin(subject);
    if (pin !== undefined) {
      this.used.add(pin);
      sample = clamp?.(pin) ?? pin;
    }

    this.#listener?.(subject, this.#now(), sample);
    return sample;
  }

  /**
   * The pin that applies now. If pins overlap, the last to start wins. Pins with the same window serve the samples of
   * one instant in order, such as two messages that one handler sends to the same node.
   */
  #takePin(subject: SampleSubject): Pin | undefined {
    const ofSubject = this.#bySubject.get(subjectKey(subject));
    if (ofSubject === undefined) return undefined;

    const now = this.#now();
    const earlierSamples = ofSubject.sampledNs === now ? ofSubject.samples : 0;
    ofSubject.sampledNs = now;
    ofSubject.samples = earlierSamples + 1;

    const { pins } = ofSubject;
    const last = lastCovering(ofSubject, now);
    if (last === undefined) return undefined;

    let first = last;
    while (first > 0 && haveSameWindow(pins[first - 1]!, pins[last]!)) first -= 1;
    if (first + earlierSamples <= last) return pins[first + earlierSamples];

    // The last pin repeats, except for a choice: a handler may pick until it gets something else.
    return subject.kind === "choice" ? undefined : pins[last];
  }
}

const haveSameWindow = (a: Pin, b: Pin): boolean => a.fromNs === b.fromNs && a.untilNs === b.untilNs;

/** The position of the last pin whose window contains `now`. */
function lastCovering({ pins, longestNs }: SubjectPins, now: number): number | undefined {
  for (let position = countStarted(pins, now) - 1; position >= 0; position -= 1) {
    const pin = pins[position]!;
    if (pin.fromNs < now - longestNs) break;
    if (pin.untilNs >= now) return position;
  }
  return undefined;
}

/** A binary search for the number of pins that start at or before `now`. */
function countStarted(pins: readonly Pin[], now: number): number {
  let low = 0;
  let high = pins.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (pins[middle]!.fromNs <= now) low = middle + 1;
    else high = middle;
  }
  return low;
}
