/** The real durations, with the long ones shortened together until a run that outlasts them is affordable. */
import type { AnyProtocol } from "../../protocol.ts";
import { formatDurationRange } from "../../scenario/values/quantities.ts";
import { LONG_TIMER } from "../../scenario/contract/assumptions.ts";
import type { Fields } from "../swarm/data.ts";
import { optionValues } from "../swarm/written-options.ts";
import { MAX_DELAY_RATIO } from "../swarm/timescale.ts";
import { tiedIn } from "./durations.ts";

interface Scaling {
  /** The real value of the duration that must get shorter. */
  readonly fromNs: number;
  readonly factor: number;
  /** The durations up to this are the protocol's usual timeouts, and keep their values. */
  readonly timescaleNs: number;
}

/**
 * The changed options, by their paths. A duration is scaled too if a scaled one would come near it, so their order
 * stays. Undefined if a long duration would then be no longer than a usual outage.
 */
export function scaledTogether(protocol: AnyProtocol, real: Fields, scaling: Scaling): Fields | undefined {
  const { fromNs, factor, timescaleNs } = scaling;
  const values = optionValues(protocol, real);
  const durations = tiedIn(protocol)
    .map(({ path }) => ({ path, range: [values.get(path) ?? 0].flat() as number[] }))
    .filter(({ range }) => range.at(-1)! > timescaleNs)
    .sort((a, b) => b.range.at(-1)! - a.range.at(-1)!);
  const scaled: Record<string, string> = {};
  let shortestNs = fromNs;
  for (const { path, range } of durations) {
    const [min = 0, max = min] = range;
    if (MAX_DELAY_RATIO * max < factor * shortestNs) break;
    shortestNs = Math.min(shortestNs, max);
    scaled[path] = formatDurationRange([Math.round(factor * min), Math.round(factor * max)]);
  }
  return factor * shortestNs > LONG_TIMER * timescaleNs ? scaled : undefined;
}
