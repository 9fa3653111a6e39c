/** The pins of `timing` that are faults. Any other pin chooses a short delay, which a story shows where it ends. */
import { durationsOf } from "../../campaign/swarm/timescale.ts";
import type { Fields } from "../../campaign/swarm/data.ts";
import { median } from "../../kernel/distribution.ts";
import { withoutConsole } from "../../platform/console.ts";
import { probe } from "../../run/probe.ts";
import { advanceToEnd } from "../../run/rerun.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Pin } from "../../world/timing.ts";
import { OBSERVERS } from "../../observe/index.ts";
import type { RunOptions } from "../../run/options.ts";

/** A delay is a stall if it exceeds the median time of a message and a sync by this factor. */
const STALL = 100;
/** A timer of at most this many median latencies only batches work, and is not a timeout. */
const SHORTEST_TIMEOUT = 4;
/** The number of steps for which the timers are observed. */
const MOST_STEPS = 20_000;

/** Losses, duplicates, stalls, and messages that take longer than one of the protocol's timeouts. */
export function pinnedFaults(scenario: Scenario): Pin[] {
  const { timing = [], network, disk } = scenario.world;
  const latencyNs = median(network.latency);
  const stallNs = STALL * (latencyNs + median(disk.sync));
  const leastNs = SHORTEST_TIMEOUT * latencyNs;
  let timeoutNs: number | undefined;
  const isFault = ({ subject: { kind }, isLost, duplicateNs, value }: Pin): boolean => {
    if (isLost || duplicateNs !== undefined) return true;
    if (kind === "timer" || kind === "choice") return false;
    if (value > stallNs) return true;
    if (kind !== "message" || value <= leastNs) return false;
    timeoutNs ??= Math.min(...timeoutsOf(scenario).filter((ns) => ns > leastNs));
    return value > timeoutNs;
  };
  return timing.filter(isFault);
}

/** The longest delay of each timer, and the durations among the options, which a handler may compare with its clock. */
function timeoutsOf(scenario: Scenario): number[] {
  const delays = new Map<string, number>();
  const timerSet = (name: string, delayNs: number) => void delays.set(name, Math.max(delayNs, delays.get(name) ?? 0));
  const unchecked = { ...scenario, expect: [], promised: undefined, invariants: "off" } as const;
  const options: RunOptions = { purpose: "search", sinks: [{ event() {}, timerSet }] };
  withoutConsole(() => probe(unchecked, OBSERVERS, options, (run) => advanceToEnd(run, MOST_STEPS)));
  const durations = durationsOf(scenario.protocol, (scenario.world.options ?? {}) as Fields);
  return [...delays.values(), ...durations.map(({ delayNs }) => delayNs)];
}
