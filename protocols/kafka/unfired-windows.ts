/**
 * Reports the event-time windows that have ended but not fired when the run ends. A window fires when the watermark,
 * the lowest among a consumer's active partitions, reaches its end. A long-delayed window is "overdue" if one partition
 * holds it back, and otherwise "waiting" for later records. `quietFor` is how long a partition has had no records.
 */
import { seconds, type Observation, type Observer } from "../../sim/protocol.ts";

interface Input {
  readonly partition: string;
  readonly watermark: number;
  readonly quietFor: number;
}

interface OpenWindow {
  readonly length: number;
  /** When it ends, in virtual time. */
  readonly endNs: number;
}

interface Stream {
  /** By start, in event time. */
  readonly windows: Map<number, OpenWindow>;
  /** The partitions that are not idle, or all if every one is. */
  active: readonly Input[];
  inputs: readonly Input[];
}

interface Memory {
  /** By consumer. */
  readonly streams: Map<number, Stream>;
  longestDelay: number;
}

/** A healthy stream's slowest partition also holds each window for a moment. */
const MIN_OVERDUE = seconds(1);

function streamOf({ streams }: Memory, { source }: Observation): Stream {
  if (!streams.has(source)) streams.set(source, { windows: new Map(), active: [], inputs: [] });
  return streams.get(source)!;
}

/** The partition that holds a window back although another has passed its end. */
function holderOf({ inputs, active }: Stream, start: number, { length }: OpenWindow): string | undefined {
  const slowest = active.toSorted((a, b) => a.watermark - b.watermark)[0];
  const highest = Math.max(...inputs.map(({ watermark }) => watermark));
  if (slowest === undefined || highest < start + length) return undefined;
  // When all input ends at about the same time, the partitions' last records may fall on both sides of a window's end.
  const quietFor = Math.min(...inputs.map((input) => input.quietFor));
  return highest - slowest.watermark < Math.min(length, quietFor) ? undefined : slowest.partition;
}

function report({ streams, longestDelay }: Memory, at: Observation): void {
  for (const [consumer, stream] of streams) {
    for (const [start, window] of stream.windows) {
      const delay = at.timeNs - window.endNs;
      if (delay <= 0) continue;
      const partition = holderOf(stream, start, window);
      if (partition !== undefined) at.emit("window.held", { window: `${consumer} ${start}`, delay });
      if (delay <= Math.max(MIN_OVERDUE, 2 * longestDelay)) continue;
      at.emit(partition === undefined ? "window.waiting" : "window.overdue", { partition });
    }
  }
}

export const unfiredWindows: Observer<Memory> = {
  begin: () => ({ streams: new Map(), longestDelay: 0 }),
  onEvent: {
    "window.opened"(memory, { start, length, endsIn }, at) {
      streamOf(memory, at).windows.set(start, { length, endNs: at.timeNs + endsIn });
    },
    "window.fired"(memory, { start, delay }, at) {
      streamOf(memory, at).windows.delete(start);
      memory.longestDelay = Math.max(memory.longestDelay, delay);
    },
    "watermark.checked"(memory, { inputs, idleTimeout }: { inputs: readonly Input[]; idleTimeout: number }, at) {
      const active = inputs.filter(({ quietFor }) => quietFor < idleTimeout);
      Object.assign(streamOf(memory, at), { inputs, active: active.length > 0 ? active : inputs });
    },
  },
  onCrash: ({ streams }, { source }) => void streams.delete(source),
  onEnd: report,
};
