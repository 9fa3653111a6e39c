/**
 * Derives a protocol's timescale from its options: the time that it takes to react to a fault. The faults and clients
 * of a generated run are sized to it. An option that is a duration is one of two things:
 *
 * - a delay, such as a heartbeat or an election timeout. The longest delay is the timescale;
 * - a retention period, such as the expiry of sessions, which is too long to elapse in a usual run.
 */
import { NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { declaredParts } from "../../protocol/parts.ts";
import { defaultOf } from "../../scenario/reading/collections.ts";
import type { Fields } from "./data.ts";
import { partOf, shapesOf, weakens } from "./written-options.ts";

export const DEFAULT_TIMESCALE_MS = 300;
/** A protocol may also have timeouts that it checks against its clock, which neither its options nor its timers show. */
export const MIN_TIMESCALE_MS = 150;
/** A duration this many times longer than the shortest would never elapse in a run, so it counts as a retention period. */
export const MAX_DELAY_RATIO = 20;
const SHORTEST_TIMEOUT_MS = 50;
const LONGEST_HEARTBEAT_MS = 1_000;

/** The longest delay among the options and among the timers that the profile saw, or else the default timescale. */
export function timeoutOf(protocol: AnyProtocol, options: Fields, profile: { timeoutMs?: number | undefined }): number {
  return Math.max(timescaleOf(protocol, options) ?? 0, profile.timeoutMs ?? 0) || DEFAULT_TIMESCALE_MS;
}

/** The longest delay among the options of the protocol and its parts, in milliseconds; undefined if there is none. */
export function timescaleOf(protocol: AnyProtocol, options: Fields): number | undefined {
  let longestMs = 0;
  for (const [name, shape] of Object.entries(shapesOf(protocol))) {
    const isDelay = isDuration(shape) && !isRetention(protocol, shape);
    if (isDelay) longestMs = Math.max(longestMs, longest(options[name]) / NS_PER_MS);
  }
  for (const [name, part] of Object.entries(declaredParts(protocol))) {
    longestMs = Math.max(longestMs, timescaleOf(part, (options[name] ?? {}) as Fields) ?? 0);
  }
  return longestMs || undefined;
}

/** The retention periods among the options of the protocol and its parts, in milliseconds. */
export function retentionsOf(protocol: AnyProtocol, options: Fields): number[] {
  const retentionsMs: number[] = [];
  for (const [name, shape] of Object.entries(shapesOf(protocol))) {
    if (isDuration(shape) && isRetention(protocol, shape)) retentionsMs.push(longest(options[name]) / NS_PER_MS);
  }
  for (const [name, part] of Object.entries(declaredParts(protocol))) {
    retentionsMs.push(...retentionsOf(part, (options[name] ?? {}) as Fields));
  }
  return retentionsMs;
}

interface DurationOption {
  /** Its path, such as `config.electionTimeout`. */
  readonly name: string;
  readonly delayNs: number;
  readonly weakens: boolean;
  /** Whether `swarm.options` has values for it. */
  readonly isListed: boolean;
}

/** The durations of either sort among the options of the protocol and its parts. */
export function durationsOf(protocol: AnyProtocol, options: Fields): DurationOption[] {
  const durations: DurationOption[] = [];
  for (const [name, shape] of Object.entries(shapesOf(protocol))) {
    const part = partOf(protocol, name);
    if (part !== undefined) {
      const ofPart = durationsOf(part, (options[name] ?? {}) as Fields);
      durations.push(...ofPart.map((duration) => ({ ...duration, name: `${name}.${duration.name}` })));
    } else if (isDuration(shape)) {
      const isListed = (protocol.swarm?.options?.[name]?.length ?? 0) > 0;
      durations.push({ name, delayNs: longest(options[name]), weakens: weakens(shape), isListed });
    }
  }
  return durations;
}

export const isDuration = ({ type }: Shape): boolean => type === "duration" || type === "durationRange";

/** A duration itself, or the upper end of a range. 0 if it is unset. */
export const longest = (value: unknown): number => Math.max(0, ...([value ?? 0].flat() as number[]));

/** Whether the option is declared as a retention period, or has a default that is far longer than the others. */
export function isRetention(protocol: AnyProtocol, shape: Shape): boolean {
  if ("retention" in shape && shape.retention === true) return true;

  const defaultMsOf = (option: Shape): number => longest(defaultOf(option)) / NS_PER_MS;
  const defaultsMs = Object.values(shapesOf(protocol)).filter(isDuration).map(defaultMsOf);
  return defaultMsOf(shape) > longestDelay(defaultsMs);
}

/** The longest of these durations that is not a retention period. */
export function longestDelay(durationsMs: readonly number[]): number {
  const shortestMs = Math.min(...durationsMs.filter((durationMs) => durationMs > 0), LONGEST_HEARTBEAT_MS);
  // Very short durations are usually batching delays, and would make every timeout look like a retention period.
  const limitMs = MAX_DELAY_RATIO * Math.max(SHORTEST_TIMEOUT_MS, shortestMs);
  return Math.max(0, ...durationsMs.filter((durationMs) => durationMs <= limitMs));
}
