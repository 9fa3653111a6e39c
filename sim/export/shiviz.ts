/** A log with vector clocks for ShiViz. Its first two lines are the parser and the delimiter that ShiViz's upload reads. */
import { increment } from "../data/maps.ts";
import { describeEvent } from "../explain/index.ts";
import type { Trace } from "../trace/decode.ts";
import type { EventKind, TraceEvent } from "../trace/event.ts";
import { InFlight } from "./recent.ts";
import { Lines, oneLine, streamLines, wallClock, type Chunks, type ExportOptions } from "./stream.ts";

const PARSER = String.raw`(?<timestamp>\S+) (?<event>.*)\n(?<host>\S+) (?<clock>{.*})`;

/** What happens in the network or on a disk is not a step of a process. */
const SKIPPED = new Set<EventKind>([
  "drop",
  "packetLoss",
  "corrupt",
  "arrive",
  "wait",
  "persist",
  "write",
  "synced",
  "damage",
]);

export function* shiviz(trace: Trace, { startMs }: ExportOptions): Chunks {
  const { header } = trace;
  const hosts = [...header.nodes, ...header.clients].map((name) => name.replace(/[\s%]/g, encodeURIComponent));
  const labels = hosts.map((host) => JSON.stringify(host));
  const clocks = hosts.map(() => new Map<number, number>());
  const flights = new InFlight<ReadonlyMap<number, number>>();
  const lines = new Lines();
  const onEvent = (event: TraceEvent): void => {
    const { kind, node } = event;
    if (kind === "duplicate") return flights.duplicated(event);
    const sent = kind === "deliver" || kind === "drop" ? flights.take(event.message) : undefined;
    const clock = clocks[node];
    if (clock === undefined || SKIPPED.has(kind)) return;
    for (const [host, time] of sent ?? []) clock.set(host, Math.max(time, clock.get(host) ?? 0));
    increment(clock, node);
    if (kind === "send") flights.sent(event, new Map(clock));
    const entries = Array.from(clock, ([host, time]) => `${labels[host]}:${time}`);
    const text = oneLine(describeEvent(event, header));
    lines.add(`${wallClock(startMs, event.time)} ${text}\n${hosts[node]} {${entries.join(",")}}`);
  };
  yield `${PARSER}\n\n`;
  yield* streamLines(trace, { event: onEvent }, lines);
  return { event: lines.count };
}
