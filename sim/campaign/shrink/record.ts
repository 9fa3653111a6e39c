/** Turns the samples of a run into pins, so that a run with fewer operations or faults keeps the timing of the rest. */
import { getOrAdd } from "../../data/maps.ts";
import { subjectKey, type Sample, type SampleListener, type SampleSubject } from "../../world/timing.ts";
import { timeText, type Fields } from "./data.ts";

/** How far a pin reaches from its sample, at most. Within that, it reaches halfway to the subject's next sample. */
const REACH_NS = 100_000_000;

/** The samples of one subject at one time. */
interface Instant {
  readonly timeNs: number;
  readonly samples: Sample[];
  /** Earlier than `timeNs` if it stands for earlier samples too. */
  fromNs: number;
}

export interface Loss {
  readonly node: string;
  readonly name: string;
  readonly to: string;
  /** When the message was sent. */
  readonly timeNs: number;
}

export class Recording {
  readonly #tracks = new Map<string, { readonly subject: SampleSubject; readonly instants: Instant[] }>();

  readonly listener: SampleListener = (subject, timeNs, sample) => {
    const track = getOrAdd(this.#tracks, subjectKey(subject), () => ({ subject, instants: [] }));
    const last = track.instants.at(-1);
    if (last?.timeNs === timeNs) last.samples.push(sample);
    else track.instants.push({ timeNs, fromNs: timeNs, samples: [sample] });
  };

  /** The median latency of all messages, in nanoseconds. */
  get usualLatencyNs(): number {
    const latencies = [...this.#tracks.values()]
      .filter(({ subject }) => subject.kind === "message")
      .flatMap(({ instants }) => instants.map(({ samples }) => samples[0]?.value ?? 0));
    return latencies.sort((a, b) => a - b)[latencies.length >> 1] ?? 0;
  }

  /** Those of one message type on one link are in order of time. */
  losses(): Loss[] {
    return [...this.#tracks.values()].flatMap(({ subject, instants }) =>
      instants.flatMap(({ timeNs, samples }) =>
        subject.kind === "message" && samples.some(({ isLost }) => isLost) ? { ...subject, timeNs } : [],
      ),
    );
  }

  /** In order of time. Without `mergesResets` they reproduce the run exactly. */
  pins(mergesResets: boolean): Fields[] {
    const timed = [...this.#tracks.values()].flatMap(({ subject, instants: recorded }) => {
      const instants = mergesResets && subject.kind === "timer" ? withResetsMerged(recorded) : recorded;
      return instants.flatMap(({ timeNs, fromNs, samples }, at) => {
        const [previousNs = -Infinity, nextNs = Infinity] = [instants[at - 1]?.timeNs, instants[at + 1]?.fromNs];
        const startNs = Math.max(0, fromNs - REACH_NS, Math.floor((previousNs + fromNs) / 2) + 1);
        const endNs = Math.min(timeNs + REACH_NS, Math.floor((timeNs + nextNs) / 2));
        const window = { at: timeText(startNs), for: timeText(endNs - startNs) };
        return samples.map((sample) => ({ timeNs, pin: { ...window, ...fieldsOf(subject, sample) } }));
      });
    });
    return timed.sort((a, b) => a.timeNs - b.timeNs).map(({ pin }) => pin);
  }
}

/**
 * A timeout is reset by every message, and only its last setting expires. With fewer messages an earlier setting is the
 * last one, so each setting gets the delay of the next, as long as that delay would not have expired in between.
 */
function withResetsMerged(instants: readonly Instant[]): Instant[] {
  const delayOf = ({ samples }: Instant): number => samples.at(-1)?.value ?? 0;
  const merged: Instant[] = [];
  for (const instant of instants.toReversed()) {
    const next = merged.at(-1);
    const isReset = next !== undefined && next.fromNs - instant.timeNs < Math.min(delayOf(instant), delayOf(next));
    if (isReset) next.fromNs = instant.timeNs;
    else merged.push({ ...instant, samples: instant.samples.slice(-1) });
  }
  return merged.reverse();
}

function fieldsOf(subject: SampleSubject, { value, isLost, duplicateNs }: Sample): Fields {
  const { node } = subject;
  switch (subject.kind) {
    case "message":
      return {
        node,
        message: subject.name,
        to: subject.to,
        takes: timeText(value),
        ...(isLost === true && { lost: true }),
        ...(duplicateNs !== undefined && { duplicate: timeText(duplicateNs) }),
      };
    case "choice":
      return { node, choice: subject.name, value };
    case "timer":
      return { node, timer: subject.name, takes: timeText(value) };
    default:
      return { node, work: subject.kind, takes: timeText(value) };
  }
}
