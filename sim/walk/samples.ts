/** Converts a timed walk into the samples that make the simulator repeat it. */
import type { Topology } from "../runtime/topology.ts";
import { choiceOf, timerOf } from "../world/pinned-streams.ts";
import type { Sample, SampleListener } from "../world/timing.ts";
import type { Pending } from "./agenda.ts";
import type { Transcript } from "./moves.ts";

/** An input that is still pending at `endNs` is delayed past it, or lost if `mayLose` allows that. */
export function reportSamples(
  transcript: Transcript,
  topology: Topology,
  { endNs, mayLose }: { readonly endNs: number; readonly mayLose: (message: Pending) => boolean },
  listener: SampleListener,
): void {
  const delays = new Map<Pending, number[]>();
  for (const entry of transcript) {
    if (entry.type === "take" || entry.type === "duplicate") {
      delays.set(entry.pending, [...(delays.get(entry.pending) ?? []), entry.timeNs - entry.pending.sinceNs]);
    }
  }
  for (const entry of transcript) {
    if (entry.type === "pick") {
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
