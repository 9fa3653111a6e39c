/**
 * Converts a timed walk (a random schedule with a clock) into the samples that make the simulator repeat it. A
 * sample is the result of one random choice: a message's latency, a sync's length, a timer's delay or a handler's
 * pick. The scenario then pins those results.
 *
 * The walk's transcript has a "wait" entry when an input is created, and a "take" or "duplicate" entry when it is
 * handled. The time between them is the sample.
 */
import type { Topology } from "../runtime/topology.ts";
import { choiceOf, timerOf } from "../world/pinned-streams.ts";
import type { Sample, SampleListener } from "../world/timing.ts";
import type { Pending } from "./agenda.ts";
import type { Transcript } from "./moves.ts";

/**
 * Passes each sample to `listener`. An input that is still pending at `endNs` is delayed past it, or lost if
 * `mayLose` allows that.
 */
export function reportSamples(
  transcript: Transcript,
  topology: Topology,
  { endNs, mayLose }: { readonly endNs: number; readonly mayLose: (message: Pending) => boolean },
  listener: SampleListener,
): void {
  // By input: its delay, and for a duplicated message, that of the second delivery.
  const delays = new Map<Pending, number[]>();
  for (const entry of transcript) {
    if (entry.type === "take" || entry.type === "duplicate") {
      delays.set(entry.pending, [...(delays.get(entry.pending) ?? []), entry.timeNs - entry.pending.sinceNs]);
    }
  }
  for (const entry of transcript) {
    if (entry.type === "pick") {
      // A pick among `of` choices is pinned as a number from 0 to 1, in the middle of that choice's interval.
      listener(choiceOf(entry.stream)!, entry.timeNs, { value: (entry.pick + 0.5) / entry.of });
    }
    if (entry.type !== "wait") continue;
    const { pending } = entry;
    const { kind, from, to, sinceNs, dueNs, range } = pending;
    const [delayNs, duplicateNs] = delays.get(pending) ?? [];
    const value = delayNs ?? (kind === "timer" ? dueNs : endNs + 1) - sinceNs;
    const node = topology.nameOf(from);
    if (kind === "sync") listener({ kind, node }, sinceNs, { value });
    if (range !== undefined) listener(timerOf(range.stream, range.timer), sinceNs, { value });
    if (kind !== "message" || from === to) continue;
    const sample: Sample = { value, duplicateNs, isLost: delayNs === undefined && mayLose(pending) };
    listener({ kind, node, to: topology.nameOf(to), name: pinnedName(pending) }, sinceNs, sample);
  }
}

/** The name by which a pin refers to a message, without the prefix of its part. */
function pinnedName({ body }: Pending): string {
  if (body.type === "message") return body.message.type;
  return body.type === "request" ? body.request.f : "reply";
}
