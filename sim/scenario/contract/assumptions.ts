/**
 * What a protocol assumes never to happen: the features in `swarm.without`, and anything beyond its bounds on time.
 * Every search asks here before it generates a fault or a workload. A written scenario runs as written, and its report
 * names the assumptions that it exceeds (`observe/warnings/exceeded.ts`).
 */
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { parseDuration } from "../values/quantities.ts";
import { featuresOfFault } from "./features.ts";

type Fields = { readonly [key: string]: unknown };
type Declaring = Pick<AnyProtocol, "swarm">;

export const excludedFeatures = ({ swarm }: Declaring): readonly string[] => swarm?.without ?? [];

export const excludes = (protocol: Declaring, feature: string): boolean => excludedFeatures(protocol).includes(feature);

/** An action's faults belong together, so it is left out whole if the protocol excludes one of them. */
export function unlessExcluded<Fault extends Fields>(
  protocol: Declaring,
  faults: readonly Fault[] = [],
): readonly Fault[] {
  const isExcluded = faults.flatMap(featuresOfFault).some((feature) => excludes(protocol, feature));
  return isExcluded ? [] : faults;
}

/** No hunt loses a disk unless the protocol has an action for it, so only that action claims to survive the loss. */
export const survivesDiskLoss = (protocol: Declaring): boolean =>
  Boolean(protocol.swarm?.actions?.["diskLoss"]) && !excludes(protocol, "diskLoss");

/** As they are written, such as `{ clockError: "20ms", outage: "28s" }`. */
export const declaredBounds = ({ swarm }: Declaring) => swarm?.assumes;

/** What a protocol declares to a hunt, for comparing it with an earlier version. JSON would omit the actions' names. */
export const declaredToHunts = ({ swarm, copes }: AnyProtocol) => [swarm, Object.keys(swarm?.actions ?? {}), copes];

/** Each is Infinity unless it is declared. */
export interface AssumedBounds {
  /** How far a clock may be from the true time, in either direction. */
  readonly clockErrorMs: number;
  /** How long a node may be down, paused or partitioned, and how long a message may be held. */
  readonly outageMs: number;
}

export function assumedBounds(protocol: Declaring): AssumedBounds {
  const { clockError, outage } = declaredBounds(protocol) ?? {};
  const boundMs = (text: string | undefined) => (text === undefined ? Infinity : parseDuration(text) / NS_PER_MS);
  return { clockErrorMs: boundMs(clockError), outageMs: boundMs(outage) };
}

export const boundsClockError = (protocol: Declaring): boolean => assumedBounds(protocol).clockErrorMs !== Infinity;

/** In timescales. The usual runs have outages that are longer than this. */
export const LONG_TIMER = 4;

/** A duration, or the end of a range of durations. 0 if it is not set. */
export function upperBoundOf(time: unknown): number {
  if (Array.isArray(time)) return Number(time.at(-1));
  return typeof time === "number" ? time : 0;
}

/** A long duration that is declared with `weakens`. The outages of all nodes together must stay below it. */
export interface OutageOption {
  /** Its path, such as `store.grace`. */
  readonly option: string;
  readonly limitNs: number;
}

export function outageOptions(shapes: object = {}, options: object, timescaleMs: number): OutageOption[] {
  return Object.entries(shapes as Record<string, Shape>).flatMap(([option, shape]) => {
    const value = Reflect.get(options, option);
    if (shape.type === "fields") {
      const nested = outageOptions(shape.fields, value ?? {}, timescaleMs);
      return nested.map((bound) => ({ ...bound, option: `${option}.${bound.option}` }));
    }

    const isDuration = shape.type === "duration" || shape.type === "durationRange";
    const weakens = isDuration && "weakens" in shape && shape.weakens === true;
    const limitNs = upperBoundOf(value);
    return weakens && limitNs > ms(Math.ceil(LONG_TIMER * timescaleMs)) ? { option, limitNs } : [];
  });
}

/** The length that the protocol assumes no outage to reach. Infinity if it has none. */
export function assumedLimitNs(protocol: AnyProtocol, options: object, timescaleMs: number): number {
  const limitsNs = outageOptions(protocol.options, options, timescaleMs).map(({ limitNs }) => limitNs);
  return Math.min(assumedBounds(protocol).outageMs * NS_PER_MS, ...limitsNs);
}
