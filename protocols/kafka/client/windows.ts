/**
 * Counts records in tumbling event-time windows, with Flink's rules for watermarks and lateness. The watermark is the
 * event time up to which the consumer assumes that it has seen all records. A window fires when the watermark reaches
 * its end, and closes `allowedLateness` later. `windows` has the count of each window that is not closed, by its start.
 */
import type { KafkaRecord } from "../batch.ts";
import { NO_WATERMARK, type Client, type Consumer, type Windows } from "./state.ts";

/** A record is dropped if the watermark has passed the end of its window by the allowed lateness. */
export function addToWindow(state: Consumer, partition: string, record: KafkaRecord, ctx: Client): void {
  const { timestamp } = record;
  const { window, allowedLateness } = ctx.options;
  const start = Math.floor(timestamp / window) * window;
  state.seen += 1;
  state.activeAt[partition] = ctx.now;
  state.eventTimes[partition] = Math.max(timestamp, state.eventTimes[partition] ?? timestamp);
  if (start + window + allowedLateness <= state.watermark) return ctx.rules.dropLate(state, partition, record, ctx);

  const count = (state.windows[start] ?? 0) + 1;
  state.windows[start] = count;
  if (start + window <= state.watermark) ctx.emit("window.updated", { start, count });
  else if (count === 1) ctx.emit("window.opened", { start, length: window, endsIn: start + window - ctx.now });
}

export function dropLate(state: Windows, partition: string, { key, timestamp }: KafkaRecord, ctx: Client): void {
  state.late += 1;
  ctx.emit("record.late", { partition, key, timestamp, behind: state.watermark - timestamp });
}

/** A partition with records waiting is not idle, however long the consumer has been busy with others. */
export function isIdle(state: Consumer, partition: string, ctx: Client): boolean {
  const { idleTimeout } = ctx.options;
  if (idleTimeout === 0 || ctx.now - state.activeAt[partition]! < idleTimeout) return false;
  return !hasBacklog(state, partition);
}

export const hasBacklog = (state: Consumer, partition: string): boolean =>
  (state.positions[partition] ?? 0) < (state.readable[partition] ?? 0);

/** The lowest watermark of the active partitions. Without any, the watermark stays where it is. */
export const combineWatermarks = (watermarks: readonly number[]): number =>
  watermarks.length === 0 ? NO_WATERMARK : Math.min(...watermarks);

export function onWatermarkTimer(state: Consumer, ctx: Client): void {
  const { watermarkInterval, outOfOrderness, idleTimeout } = ctx.options;
  ctx.setTimer("watermark", watermarkInterval);
  const watermarkOf = (partition: string): number =>
    partition in state.eventTimes ? state.eventTimes[partition]! - outOfOrderness : NO_WATERMARK;
  const active = state.owned.filter((partition) => !ctx.rules.isIdle(state, partition, ctx));
  const watermark = ctx.rules.combineWatermarks(active.map(watermarkOf));
  if (watermark > state.watermark) advanceWatermark(state, watermark, ctx);

  const inputs = state.owned.map((partition) => ({
    partition,
    watermark: watermarkOf(partition),
    quietFor: hasBacklog(state, partition) ? 0 : ctx.now - state.activeAt[partition]!,
  }));
  const lag = state.watermark === NO_WATERMARK ? null : Math.max(0, ctx.now - state.watermark);
  ctx.emit("watermark.checked", { watermark: state.watermark, lag, inputs, idleTimeout });
}

function advanceWatermark(state: Windows, watermark: number, ctx: Client): void {
  const { window, allowedLateness } = ctx.options;
  for (const [key, count] of Object.entries(state.windows)) {
    const start = Number(key);
    const end = start + window;
    if (end > state.watermark && end <= watermark) {
      ctx.emit("window.fired", { start, count, delay: Math.max(0, ctx.now - end) });
    }
    if (end + allowedLateness > watermark) continue;
    delete state.windows[key];
    state.closed += count;
  }
  state.watermark = watermark;
}
